package io.fastdp.diagnostics.drops;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Lists;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.loss.CounterWatch;
import io.fastdp.diagnostics.loss.Loss;
import io.fastdp.netlink.NetlinkKernel;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Watches a container's traffic on its node with all sources: counters, firewall rules and the datapath. For one thread. */
final class NodeWatch implements Closeable {
    /** Polling wakes the thread far less often than waiting for each event would. */
    private static final long POLL_MILLIS = 200;

    /** Where the kernel's default range of ephemeral ports begins. */
    private static final int FIRST_CLIENT_PORT = 32_768;

    private final String node;
    private final List<WatchedTraffic> ends;
    private final CounterWatch counters;
    private final DatapathWatch datapath;
    private final List<Firewall> firewalls = new ArrayList<>();
    private DropReport report = DropReport.EMPTY;

    /** @param container empty for the node's own firewall */
    private record Firewall(String place, Optional<ContainerDevice> container, RuleWatch rules) {}

    private interface Source<T> {
        T read() throws IOException;
    }

    /**
     * Starts to watch.
     *
     * @param ends the container, followed by the other end if that is on this node too
     */
    NodeWatch(NetlinkKernel kernel, HostResourceNames parts, String node, List<WatchedTraffic> ends)
            throws IOException {
        this.node = node;
        this.ends = ends;
        this.counters = new CounterWatch(
                kernel, ends.stream().flatMap(end -> end.interfaces().stream()).toList());
        this.datapath = new DatapathWatch(kernel, parts);
        watchFirewall(node, Optional.empty(), () -> RuleWatch.onNode(kernel, ends.get(0), node, parts.bridge()));
        for (WatchedTraffic end : ends) {
            watchFirewall(end.name(), Optional.of(end.interfaces().get(0)), () -> RuleWatch.inContainer(kernel, end));
        }
    }

    private void watchFirewall(String place, Optional<ContainerDevice> container, Source<RuleWatch> opener) {
        add("the firewall of " + place + ", whose trace needs nftables of Linux 5.13 or later", () -> {
            firewalls.add(new Firewall(place, container, inside(container, opener)));
            return DropReport.EMPTY;
        });
    }

    private static <T> T inside(Optional<ContainerDevice> container, Source<T> source) throws IOException {
        return container.isPresent() ? container.get().call(source::read) : source.read();
    }

    /** Returns after this time, or when it is stopped. */
    DropReport run(Duration time, BooleanSupplier isStopped) throws IOException, InterruptedException {
        Stopwatch watch = Stopwatch.createStarted();
        do {
            Thread.sleep(POLL_MILLIS);
            for (Firewall firewall : firewalls) {
                firewall.rules().poll();
            }
        } while (watch.elapsed().compareTo(time) < 0 && !isStopped.getAsBoolean());
        add("the counters of " + node, () -> counted(counters.losses(node, this::nameOf), counters.notSeen()));
        add("the datapath of " + node, () -> counted(datapath.losses(node, ends.get(0)), List.of()));
        for (Firewall each : firewalls) {
            add("the firewall of " + each.place(), () -> inside(each.container(), each.rules()::report));
        }
        return report;
    }

    /** The failure of one source does not hide what the others have found. */
    private void add(String what, Source<DropReport> source) {
        try {
            report = report.plus(source.read());
        } catch (IOException e) {
            report = report.plus(DropReport.missing(what + ": " + e.getMessage()));
        }
    }

    private Optional<String> nameOf(ContainerDevice device) {
        return ends.stream()
                .filter(end -> end.interfaces().contains(device))
                .map(WatchedTraffic::name)
                .findFirst();
    }

    private DropReport counted(List<Loss> losses, List<String> notSeen) {
        List<DropReport.Drop> drops = losses.stream()
                .filter(this::isOfInterest)
                .map(DropReport.Drop::counted)
                .toList();
        return new DropReport(drops, false, true, Lists.transform(notSeen, line -> "on " + node + ", " + line));
    }

    /** The replies from the watched port go to a client's port. */
    private boolean isOfInterest(Loss loss) {
        WatchedTraffic traffic = ends.get(0);
        return loss.mayConcern(traffic.protocol(), traffic.port())
                || loss.ports().stream()
                        .anyMatch(port -> port >= FIRST_CLIENT_PORT && loss.mayConcern(traffic.protocol(), port));
    }

    @Override
    public void close() {
        firewalls.forEach(firewall -> firewall.rules().close());
    }
}
