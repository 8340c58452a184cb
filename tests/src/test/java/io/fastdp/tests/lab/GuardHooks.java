package io.fastdp.tests.lab;

/** Reads and sets the hooks at which the source guard of a node checks frames. */
public final class GuardHooks {
    private GuardHooks() {}

    /** Waits until the ports' own ingress hooks have replaced the bridge's hook, unless the kernel has none. */
    public static void awaitIngress(Node node) {
        Await.until(
                "the ingress hooks on " + node,
                Lab.COMMAND_LIMIT,
                () -> chains(node),
                () -> !chains(node).contains("table netdev fastdp-sources") || !isAtBridge(node));
    }

    /** Attaches an idle pod whose port has a tc filter, which keeps the guard at the bridge's hook as a new pod does. */
    public static void holdAtBridge(Node node) {
        TestPod pod = node.pod("filtered-" + node);
        String index = pod.run("cat", "/sys/class/net/" + pod.device() + "/iflink")
                .orFail()
                .output()
                .strip();
        node.run("sh", "-ec", """
                port=$(ip -o link | awk -F '[:@] ?' -v wanted="$0" '$1 == wanted { print $2 }')
                tc qdisc add dev "$port" ingress
                tc filter add dev "$port" ingress u32 match u32 0 0
                """, index).orFail();
        Await.until("the bridge's hook on " + node, Lab.COMMAND_LIMIT, () -> chains(node), () -> isAtBridge(node));
    }

    public static boolean isAtBridge(Node node) {
        return node.run("nft", "list", "chain", "bridge", "fastdp-sources", "prerouting")
                .succeeded();
    }

    private static String chains(Node node) {
        return node.run("nft", "list", "chains").output();
    }
}
