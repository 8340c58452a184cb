package io.fastdp.tests.lab;

/** Reads at which hooks the source guard of a node checks frames. */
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

    public static boolean isAtBridge(Node node) {
        return node.run("nft", "list", "chain", "bridge", "fastdp-sources", "prerouting")
                .succeeded();
    }

    private static String chains(Node node) {
        return node.run("nft", "list", "chains").output();
    }
}
