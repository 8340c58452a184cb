package io.fastdp.tests.bench;

import io.fastdp.tests.bench.forwarding.PlainVxlanBaseline;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.IperfReport;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Measures TCP throughput on one path between two pods, in rounds that alternate with those of other paths. */
public final class TcpPath {

    private static final int ROUNDS = 10;
    private static final int SECONDS = 1;
    private static final int PINGS = 50;
    private static final double TICKS_PER_SECOND = 100;

    private final String name;
    private final TestPod from;
    private final TestPod to;
    private final List<Double> bitsPerSecond = new ArrayList<>();
    private double bits;
    private double busyTicks;

    public TcpPath(String name, TestPod from, TestPod to) {
        this.name = name;
        this.from = from;
        this.to = to;
    }

    /** A VXLAN device of the kernel's own between the first two nodes of a cluster. */
    public static TcpPath ofVxlanDevice(Cluster cluster) {
        return new TcpPath(
                "hand-built VXLAN", PlainVxlanBaseline.pod(cluster, 1, 2), PlainVxlanBaseline.pod(cluster, 2, 1));
    }

    /** The underlay between the same nodes, below all overlays. */
    public static TcpPath ofUnderlay(Cluster cluster) {
        return new TcpPath("node to node", onUnderlay(cluster, 1), onUnderlay(cluster, 2));
    }

    private static TestPod onUnderlay(Cluster cluster, int number) {
        Node node = cluster.node(number);
        return TestPod.existing(cluster.lab(), node.name(), node.address() + "/16");
    }

    /** Sends TCP over each of them by turns: on a shared machine the speed changes several times within seconds. */
    public static void measure(TcpPath... paths) throws IOException {
        measure(ROUNDS, paths);
    }

    /** The same with more rounds, for a small difference. */
    public static void measure(int rounds, TcpPath... paths) throws IOException {
        for (TcpPath path : paths) {
            serveIperf(path.to);
        }
        for (int round = 0; round < rounds; round++) {
            for (TcpPath path : paths) {
                path.addRound();
            }
        }
    }

    /** Waits until an iperf3 server listens in a pod; starts one if there is none. */
    public static void serveIperf(TestPod pod) {
        if (!hasIperf(pod)) {
            pod.serveIperf();
            Await.until("iperf3 server in " + pod, Lab.COMMAND_LIMIT, () -> "none listens", () -> hasIperf(pod));
        }
    }

    private static boolean hasIperf(TestPod pod) {
        return !pod.run("ss", "-Hltn", "sport = :5201").orFail().output().isBlank();
    }

    private void addRound() throws IOException {
        double before = allBusyTicks();
        IperfReport report = IperfReport.parse(from.startIperf(to, SECONDS).await(Lab.COMMAND_LIMIT));
        busyTicks += allBusyTicks() - before;
        bits += report.bitsPerSecond() * report.seconds();
        bitsPerSecond.add(report.bitsPerSecond());
    }

    /** Of the best round. */
    double megabits() {
        return Collections.max(bitsPerSecond) / 1e6;
    }

    /** The median of the rounds' ratios, each with the other path's round beside it. */
    double against(TcpPath other) {
        return IntStream.range(0, bitsPerSecond.size())
                .mapToDouble(round -> bitsPerSecond.get(round) / other.bitsPerSecond.get(round))
                .sorted()
                .toArray()[bitsPerSecond.size() / 2];
    }

    public void record() {
        Figures.record(Subject.PATHS, name + ": TCP throughput", megabits(), "Mbit/s");
        recordCost();
    }

    public void record(Goal megabits) {
        Figures.record(Subject.PATHS, name + ": TCP throughput", megabits(), "Mbit/s", megabits);
        recordCost();
    }

    private void recordCost() {
        Figures.record(
                Subject.PATHS, name + ": CPU time per gigabyte", busyTicks / TICKS_PER_SECOND / (bits / 8e9), "s/GB");
        PingReport pings = from.ping(to, PINGS, 0.02);
        Figures.record(Subject.PATHS, name + ": ping round-trip time", pings.medianOfTheRest(), "ms");
    }

    public void recordAgainst(TcpPath other) {
        Figures.record(Subject.PATHS, name + ": TCP throughput relative to " + other.name, 100 * against(other), "%");
    }

    public void recordAgainst(TcpPath other, Goal percent) {
        Figures.record(
                Subject.PATHS, name + ": TCP throughput relative to " + other.name, 100 * against(other), "%", percent);
    }

    /** What all processors did for everybody; the first line's fields but idle and waiting. */
    private static double allBusyTicks() throws IOException {
        String[] words = Files.readAllLines(Path.of("/proc/stat")).get(0).split("\\s+", -1);
        double sum = 0;
        for (int i = 1; i <= 7; i++) {
            sum += i == 4 || i == 5 ? 0 : Double.parseDouble(words[i]);
        }
        return sum;
    }
}
