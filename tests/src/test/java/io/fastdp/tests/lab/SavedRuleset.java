package io.fastdp.tests.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;

/** Saves a node's nftables ruleset as an operator does for {@code nftables.service}. */
public final class SavedRuleset {
    private SavedRuleset() {}

    /** Returns the file, which must load in a namespace that has none of the node's devices, as at boot. */
    public static Path assertLoadsAtBoot(Node node) {
        Path file = node.lab().directory("rulesets").resolve(node.name());
        node.run("sh", "-ec", "nft list ruleset >\"$0\"; unshare --net nft -f \"$0\"", file.toString())
                .orFail();
        assertThat(file).content().contains("fastdp");
        return file;
    }

    /** Whether the node has a loaded copy of a device's chain that the agent has not yet attached to its device again. */
    public static boolean hasChainOnLoopback(Node node) {
        return node.run("nft", "list", "chains", "netdev").orFail().output().contains("device \"lo\"");
    }
}
