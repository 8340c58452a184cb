package io.fastdp.diagnostics.drops;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Comparators;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.trace.ConnectionEnds;
import io.fastdp.diagnostics.trace.ConnectionEnds.End;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * Implements {@code fastdp drops}: watches a container's traffic on this node and on the other end's. Needs {@code
 * CAP_NET_ADMIN} and {@code CAP_SYS_ADMIN}.
 *
 * @param protocol with {@code port}, the only source or destination port that is of interest; 0 for all packets
 */
public record DropWatcher(NetlinkKernel kernel, RpcClient peers, ConnectionEnds ends, int protocol, int port) {
    /** The time that the other node gets to list its rules before and after watching. */
    private static final Duration REMOTE_MARGIN = Duration.ofSeconds(20);

    /** How long {@link #run} may take after it has been stopped. */
    public static final Duration STOP_TIME = DropsRpcHandler.MAX_TIME.plus(REMOTE_MARGIN);

    /**
     * Watches for this time, or until it is stopped.
     *
     * @param onStart is called as soon as this node watches
     */
    public DropReport run(Duration time, Runnable onStart, BooleanSupplier isStopped)
            throws IOException, InterruptedException {
        List<WatchedTraffic> local = new ArrayList<>(List.of(traffic(ends.container(), ends.other())));
        ends.other()
                .filter(other -> !other.interfaces().isEmpty()
                        && !other.interfaces().equals(ends.container().interfaces()))
                .ifPresent(other -> local.add(traffic(other, Optional.of(ends.container()))));
        String node = ends.report().map(report -> report.router().nickName()).orElse("this node");
        CompletableFuture<DropReport> remote = CompletableFuture.supplyAsync(
                () -> watchOtherEnd(time, isStopped), work -> Threads.start("fastdp-drops", work));
        DropReport here;
        try (NodeWatch watch = new NodeWatch(kernel, ends.parts(), node, local)) {
            onStart.run();
            here = watch.run(time, isStopped);
        }
        return here.plus(remote.join()).plus(new DropReport(List.of(), false, true, blindSpots()));
    }

    private WatchedTraffic traffic(End end, Optional<End> other) {
        return new WatchedTraffic(
                end.name(),
                end.interfaces(),
                other.map(End::address),
                protocol,
                port,
                ends.tunnelPeers(),
                ends.report().map(report -> report.router().portOrDefault()).orElse(MeshConfig.DEFAULT_PORT));
    }

    private DropReport watchOtherEnd(Duration time, BooleanSupplier isStopped) {
        Optional<End> other = ends.other().filter(end -> end.interfaces().isEmpty());
        if (other.isEmpty()) {
            return DropReport.EMPTY;
        }
        String side = "the side of " + other.get().name() + ": ";
        if (ends.otherPeer().isEmpty()) {
            return DropReport.missing(side
                    + (ends.report().isEmpty()
                            ? "no agent responds here"
                            : "no node has such a container; for a Service, give one of its pods"));
        }
        DropReport report = DropReport.EMPTY;
        Stopwatch watch = Stopwatch.createStarted();
        try {
            do {
                Duration round = Comparators.min(time.minus(watch.elapsed()), DropsRpcHandler.MAX_TIME);
                var request = new DropsRpcHandler.Request(
                        other.map(End::address),
                        Optional.of(ends.container().address()),
                        protocol,
                        port,
                        round.toMillis());
                report = report.plus(peers.requestOne(
                                DropsRpcHandler.KIND, request, ends.otherPeer().get(), round.plus(REMOTE_MARGIN))
                        .answerOrThrow());
            } while (watch.elapsed().compareTo(time) < 0 && !isStopped.getAsBoolean());
            return report;
        } catch (IOException e) {
            return report.plus(DropReport.missing(side + e.getMessage()));
        }
    }

    private List<String> blindSpots() {
        List<String> lines = new ArrayList<>();
        if (ends.other().isEmpty()) {
            lines.add("the other ends and their nodes; name one to watch it too");
        } else {
            lines.add(
                    "rules that match a Service's address in place of the other end's; omit the other end to watch them");
        }
        if (ends.report().flatMap(AgentReport::ebpf).isPresent()) {
            lines.add("connections in the eBPF cache, which skip the node's firewall; the counters include them");
        }
        lines.add(
                "loss between the nodes and in sleeve ('fastdp verify'), in the host's routing ('fastdp trace'), or in eBPF programs");
        return lines;
    }
}
