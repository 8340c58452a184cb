package io.fastdp.diagnostics.verify;

import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.trace.DirectRouteSource;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds the test endpoints of {@code fastdp verify} to which this node's endpoint sends without a tunnel. The packets of
 * a new endpoint take the tunnel until the agents have entered it into their kernels, and probes sent before that would
 * not test the path of the containers' traffic. Thread-safe.
 *
 * @param agent the status pages of this node's agent
 */
record DirectTargets(NetlinkKernel kernel, StatusSource agent, DirectRouteSource paths) {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration INTERVAL = Duration.ofMillis(200);

    /** Whether direct routing is turned on. */
    boolean isOn() throws IOException {
        return paths.isOn(agent.report());
    }

    /**
     * Waits until the kernel routes directly to every target on a direct path, or ten seconds have passed.
     *
     * @param peers the peer name of each target's node
     */
    VerifyRpc.Direct await(InetAddress source, List<InetAddress> targets, List<String> peers)
            throws IOException, InterruptedException {
        if (peers.size() != targets.size()) {
            throw new IOException("the request does not name the node of each endpoint");
        }
        long start = System.nanoTime();
        VerifyRpc.Direct found = read(source, targets, peers);
        while (!found.pending().isEmpty() && System.nanoTime() - start < LIMIT.toNanos()) {
            Thread.sleep(INTERVAL.toMillis());
            found = read(source, targets, peers);
        }
        return found;
    }

    private VerifyRpc.Direct read(InetAddress source, List<InetAddress> targets, List<String> peers)
            throws IOException {
        boolean ipv6 = source instanceof Inet6Address;
        AgentReport report = agent.report();
        Optional<? extends DirectRouteSource.Sets> sets =
                paths.read(kernel, IpVersion.of(source)).filter(it -> it.isLeased() && it.isSender(source));
        List<String> routed = new ArrayList<>();
        List<String> pending = new ArrayList<>();
        for (int i = 0; i < targets.size(); i++) {
            InetAddress target = targets.get(i);
            String peer = peers.get(i);
            if (sets.flatMap(it -> it.nodeOf(target, Optional.empty())).isPresent()) {
                routed.add(peer);
            } else if (paths.isDirect(report, peer, ipv6)) {
                pending.add(peer);
            }
        }
        return new VerifyRpc.Direct(routed, pending);
    }
}
