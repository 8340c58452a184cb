package io.fastdp.tests.e2e.ebpf;

import io.fastdp.netlink.bpf.BpfProgram;
import io.fastdp.netlink.bpf.Tcx;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** Observes the connection cache of a node. */
final class CacheProbe {
    static final String FLAG = "--ebpf";

    private CacheProbe() {}

    static boolean kernelHasTcx() {
        try {
            return new Tcx().isSupported();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void requireTcx() {
        Assumptions.assumeTrue(kernelHasTcx(), "needs tcx of Linux 6.6");
    }

    static void enableBridgeNetfilter(Node node) {
        node.run(
                        "sh",
                        "-c",
                        "modprobe -q br_netfilter; sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1")
                .orFail();
    }

    /** @param path a value of the metric's label, such as {@code to_tunnel} */
    static double packets(Agent agent, String path) {
        return agent.metric("fastdp_ebpf_packets_total{path=\"" + path + "\"}");
    }

    /** Waits until the stream makes progress, and the cache forwards more packets on each of these paths. */
    static void awaitCached(TcpStream stream, Agent agent, String... paths) {
        List<Double> before =
                List.of(paths).stream().map(path -> packets(agent, path)).toList();
        for (int i = 0; i < paths.length; i++) {
            String path = paths[i];
            double wanted = before.get(i) + 5;
            Await.until(
                    "cached packets on " + path,
                    Lab.COMMAND_LIMIT,
                    () -> describe(agent),
                    () -> packets(agent, path) > wanted);
        }
        stream.awaitProgress(() -> describe(agent));
    }

    static void awaitStatus(Agent agent, String text) {
        Await.until(
                "the status " + text,
                Lab.COMMAND_LIMIT,
                () -> describe(agent),
                () -> agent.http("/status").output().contains(text));
    }

    static String describe(Agent agent) {
        return agent.http("/status").output() + agent.connections() + agent.log();
    }

    static void attach(Node node, String link, Tcx.Direction direction, BpfProgram program) {
        var index = Lab.routing(
                node.name(), route -> route.links().get(link).orElseThrow().index());
        node.inside(() -> {
            new Tcx().attach(new Tcx.Hook(index, direction), program);
            return program;
        });
    }

    /** How many programs are attached to a link's ingress and egress. */
    static int programs(Node node, String link) {
        return Lab.routing(node.name(), route -> {
            var index = route.links().get(link).orElseThrow().index();
            return node.inside(() -> new Tcx()
                            .programs(new Tcx.Hook(index, Tcx.Direction.INGRESS))
                            .size()
                    + new Tcx()
                            .programs(new Tcx.Hook(index, Tcx.Direction.EGRESS))
                            .size());
        });
    }
}
