package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.lab.GuardHooks;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The nodes of all compared networks. Each has what a Kubernetes node has before a network is installed: it forwards
 * packets, passes bridged packets to iptables, and tracks connections as it does under kube-proxy.
 */
final class KubernetesNodes {

    /** These rules turn on connection tracking and NAT. More rules would slow all paths, and hide their differences. */
    private static final String KUBE_PROXY = """
            *filter
            -A FORWARD -m conntrack --ctstate INVALID -j DROP
            COMMIT
            *nat
            -A PREROUTING -d 10.96.0.1 -j DNAT --to-destination 172.17.0.1
            COMMIT
            """;

    /** Uses iptables-nft, as current distributions do, unless the kernel lacks nftables. */
    private static final String RESTORE = """
            if iptables-nft -S >/dev/null 2>&1; then backend=nft; else backend=legacy; fi
            printf %s "$0" | "iptables-$backend-restore" --wait --noflush
            """;

    private record Pair(Node first, Node second, Ends nodes, Ends pods) {}

    private final Lab lab;
    private final List<Node> nodes = new ArrayList<>();
    private final Map<Network, Pair> pairs = new EnumMap<>(Network.class);

    KubernetesNodes(Lab lab) {
        this.lab = lab;
        // The lab's own bridge stands for a switch, which should add as little as possible to each path.
        Lab.shell("sysctl -qw net.bridge.bridge-nf-call-iptables=0").orFail();
    }

    /** Returns the ends of a path, and builds its network unless another candidate has done so. */
    Ends connect(Candidate candidate) {
        Pair pair = pairs.computeIfAbsent(candidate.network(), network -> {
            Node one = addNode();
            Node two = addNode();
            return new Pair(one, two, Ends.ofNodes(one, two), network.build(one, two));
        });
        Ends ends = candidate.isBetweenNodes() ? pair.nodes() : pair.pods();
        ends.useReno();
        return candidate.usesService() ? ends.behindService(pair.first()) : ends;
    }

    /** Builds a network that is no {@link Candidate} between two new nodes. */
    Ends connect(BiFunction<Node, Node, Ends> network) {
        Ends pods = network.apply(addNode(), addNode());
        pods.client().awaitPing(pods.server(), () -> "the network carries no traffic");
        pods.useReno();
        return pods;
    }

    /** Waits until the source guard of each node is at the hook that its network is meant to measure. */
    void awaitGuardHooks() {
        nodes.forEach(GuardHooks::awaitIngress);
        Optional.ofNullable(pairs.get(Network.GUARDED_AT_BRIDGE))
                .ifPresent(pair -> List.of(pair.first(), pair.second()).forEach(GuardHooks::holdAtBridge));
    }

    /** Appends rules that have the format of {@code iptables-save}. */
    static void addRules(Node node, String rules) {
        node.run("sh", "-c", RESTORE, rules).orFail();
    }

    private Node addNode() {
        Node node = lab.node(nodes.size() + 1);
        node.run("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.bridge.bridge-nf-call-iptables=1")
                .orFail();
        addRules(node, KUBE_PROXY);
        nodes.add(node);
        return node;
    }
}
