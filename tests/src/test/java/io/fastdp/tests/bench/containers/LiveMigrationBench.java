package io.fastdp.tests.bench.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.math.Quantiles;
import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Goal;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.guest.LauncherCluster;
import io.fastdp.tests.lab.guest.LauncherCluster.Launcher;
import io.fastdp.tests.lab.guest.QemuProcess;
import io.fastdp.tests.lab.guest.QemuProcess.Pause;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves a real guest back and forth between launcher pods, while a pod on each of three nodes pings it 100 times a second. */
@OnKernel(LabKernel.UML_FULL)
@Needs(Need.GUEST_IMAGE)
class LiveMigrationBench {
    private static final int MIGRATIONS = 10;
    private static final String CIDR = LauncherCluster.ADDRESS + "/12";
    private static final Duration SETTLING = Duration.ofSeconds(2);
    private static final double INTERVAL = 0.01;

    @AutoClose
    private final LauncherCluster cluster = new LauncherCluster();

    private final ListMultimap<String, Double> excess = LinkedListMultimap.create();
    private int lostOutsideTheSwitch;

    LiveMigrationBench() throws IOException {}

    /** An idle guest only answers. A busy one also computes, and sends a steady TCP stream. */
    @ParameterizedTest
    @ValueSource(strings = {"idle", "busy"})
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void outage(String load) throws IOException {
        cluster.start("WEAVE_PASSWORD=only for this benchmark");
        TestPod guest = TestPod.existing(cluster.lab(), "qemu", CIDR);
        TestPod third = cluster.clients().get(2);
        Launcher source = cluster.launch(1);
        QemuProcess qemu = new QemuProcess(cluster.lab(), source.bind(), LauncherCluster.MAC, CIDR, false);
        Await.until("the guest's boot", Duration.ofMinutes(5), cluster::logs, () -> third.reaches(guest));
        List<Double> pauses = new ArrayList<>();
        try (Socket echo = connect(third, 7);
                Socket shell = connect(third, 23)) {
            if (load.equals("busy")) {
                shell.getOutputStream().write("while :; do head -c 20000 /dev/urandom; done\n".getBytes(UTF_8));
            }
            var stream = new FutureTask<>(() -> shell.getInputStream().transferTo(OutputStream.nullOutputStream()));
            new Thread(stream, "guest-stream").start();
            for (int round = 0; round < MIGRATIONS; round++) {
                int from = round % 2;
                List<RunningCommand> pings = cluster.clients().stream()
                        .map(each -> each.start("ping", "ping", "-nD", "-i" + INTERVAL, guest.address()))
                        .toList();
                Launcher target = cluster.launch(2 - from);
                Await.pause(SETTLING);
                QemuProcess next = new QemuProcess(cluster.lab(), target.bind(), LauncherCluster.MAC, CIDR, true);
                Pause pause = qemu.migrateTo(next);
                Await.pause(SETTLING);
                qemu.close();
                source.end();
                Await.pause(SETTLING);
                evaluate("the old node", pings.get(from), pause);
                evaluate("the new node", pings.get(1 - from), pause);
                evaluate("a third node", pings.get(2), pause);
                echo.getOutputStream().write(round);
                assertThat(echo.getInputStream().read()).isEqualTo(round);
                assertThat(stream).isNotDone();
                pauses.add(1e3 * (pause.end() - pause.start()));
                qemu = next;
                source = target;
            }
        }
        String what = "live migration, " + load + " guest: ";
        Figures.record(
                Subject.CHANGES, what + "QEMU's pause", Quantiles.median().compute(pauses), "ms");
        Figures.record(
                Subject.CHANGES,
                what + "pings lost before or after the switch",
                lostOutsideTheSwitch,
                "pings",
                Goal.atMost(0));
        excess.asMap()
                .forEach((node, all) -> Figures.record(
                        Subject.CHANGES,
                        what + "outage beyond the pause, from " + node,
                        Quantiles.median().compute(all),
                        "ms",
                        Goal.atMost(100)));
    }

    private Socket connect(TestPod from, int port) {
        return cluster.lab().inside(from.toString(), () -> new Socket(LauncherCluster.ADDRESS, port));
    }

    /** The outage lasts from the last answered request before a gap until the next one, less one interval. All gaps up to QEMU's last RARP count. */
    private void evaluate(String node, RunningCommand ping, Pause pause) {
        NavigableMap<Integer, Double> answered =
                PingReport.interrupt(ping, Lab.COMMAND_LIMIT).sendTimes();
        assertThat(answered.lastEntry().getValue())
                .as(cluster::logs)
                .isGreaterThan(pause.end() + 1.5 * SETTLING.toSeconds());
        lostOutsideTheSwitch += answered.firstKey() - 1;
        double outage = 0;
        for (var before : answered.headMap(answered.lastKey()).entrySet()) {
            var after = answered.higherEntry(before.getKey());
            int lost = after.getKey() - before.getKey() - 1;
            if (after.getValue() < pause.start() || before.getValue() > pause.end() + 1) {
                lostOutsideTheSwitch += lost;
            } else if (lost > 0) {
                outage += after.getValue() - before.getValue() - INTERVAL;
            }
        }
        excess.put(node, 1e3 * (outage - (pause.end() - pause.start())));
    }
}
