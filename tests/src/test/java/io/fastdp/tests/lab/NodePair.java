package io.fastdp.tests.lab;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Two nodes with connected agents and one pod each. */
public record NodePair(Cluster cluster, TestPod left, TestPod right) implements AutoCloseable {

    public static final List<String> BOTH_WAYS = List.of("egress", "ingress");

    /** Starts a pair whose agents get {@code flags} in addition to the defaults. */
    public static NodePair start(String... flags) {
        return of(Cluster.start(2, flags));
    }

    /** Starts a pair on an underlay with this MTU. */
    public static NodePair start(int underlay, String... flags) {
        return of(Cluster.start(underlay, 2, flags));
    }

    /** Starts a pair with the fast datapath disabled. */
    public static NodePair startSleeveOnly(String... flags) {
        return of(
                Cluster.startSleeveOnly(2, flags), pair -> pair.left.awaitPing(pair.right, pair.cluster.agent(1)::log));
    }

    /** Adds the pods to a cluster of two nodes, which is closed with the pair. */
    public static NodePair of(Cluster cluster) {
        return of(cluster, pair -> {
            cluster.awaitForwardingEntry(pair.left, cluster.node(2));
            cluster.awaitForwardingEntry(pair.right, cluster.node(1));
        });
    }

    private static NodePair of(Cluster cluster, Consumer<NodePair> awaitReach) {
        boolean started = false;
        try {
            NodePair pair = new NodePair(
                    cluster,
                    cluster.node(1).pod("left", "10.32.1.1/12"),
                    cluster.node(2).pod("right", "10.32.2.1/12"));
            awaitReach.accept(pair);
            started = true;
            return pair;
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    void removeOtherPods() {
        cluster.node(1).removePodsBut(left);
        cluster.node(2).removePodsBut(right);
    }

    /** Drops VXLAN and ESP on the first node's underlay link. */
    public void blockVxlan(List<String> directions) {
        blocking(directions).forEach(this::tc);
    }

    /** For {@code tc} on the first node; encrypted frames have no port, so all ESP is VXLAN here. */
    public static List<String> blocking(List<String> directions) {
        return directions.stream()
                .flatMap(direction -> Stream.of(
                        "qdisc replace dev eth0 clsact",
                        "filter add dev eth0 " + direction + " protocol ip pref 1 u32 match ip protocol 17 0xff"
                                + " match ip dport 6784 0xffff action drop",
                        "filter add dev eth0 " + direction
                                + " protocol ip pref 2 u32 match ip protocol 50 0xff action drop"))
                .toList();
    }

    /** Drops all UDP, both overlays, that leaves the first node or comes to it. */
    public void blockUdp(String direction) {
        tc("qdisc replace dev eth0 clsact");
        tc("filter add dev eth0 " + direction + " protocol ip pref 3 u32 match ip protocol 17 0xff action drop");
    }

    /** Drops TCP, which only the mesh uses, on the first node's underlay link. */
    public void blockTcp() {
        tc("qdisc replace dev eth0 clsact");
        BOTH_WAYS.forEach(direction -> tc(
                "filter add dev eth0 " + direction + " protocol ip pref 3 u32 match ip protocol 6 0xff action drop"));
    }

    /** Blocks VXLAN and waits until both nodes have fallen back to sleeve. */
    public void moveToSleeve() {
        blockVxlan(BOTH_WAYS);
        for (Agent agent : cluster.agents()) {
            Await.until(
                    "sleeve",
                    Lab.COMMAND_LIMIT,
                    agent::connections,
                    () -> agent.connections().contains("sleeve "));
        }
    }

    public void unblockVxlan(List<String> directions) {
        unblocking(directions).forEach(this::tc);
    }

    public static List<String> unblocking(List<String> directions) {
        return directions.stream()
                .map(direction -> "filter del dev eth0 " + direction)
                .toList();
    }

    private void tc(String arguments) {
        cluster.node(1).run(("tc " + arguments).split(" ")).orFail();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
