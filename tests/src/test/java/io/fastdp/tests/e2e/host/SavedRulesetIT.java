package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SavedRuleset;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A ruleset that was saved with the agent's tables loads at boot, and the next agent starts without them. The guest's kernel is
 * one that refuses chains of missing devices. {@link AgentTablesIT} loads the tables of all other settings.
 */
@OnKernel(LabKernel.FULL_GUEST)
class SavedRulesetIT {
    @Test
    void operatorsTableIsBackAndTheStaleOnesGo() {
        try (Cluster cluster = Cluster.start(2, SharedPair.PASSWORD, "--esp-offload", "--flows")) {
            Node node = cluster.node(1);
            TestPod remote = cluster.node(2).pod("remote");
            node.pod("former").awaitPing(remote, cluster::logs);
            node.run(
                            "nft",
                            "table inet own { chain input { type filter hook input priority 0; tcp dport 5432 drop; }; }")
                    .orFail();
            Path saved = SavedRuleset.assertLoadsAtBoot(node);
            assertThat(saved).content().contains("fastdp-probes", "fastdp-offload", "fastdp-sources", "fastdp-flows");

            cluster.agent(1).kill();
            cluster.lab().remove(node);
            node = cluster.lab().node(1);
            node.run("nft", "-f", saved.toString()).orFail();
            Agent agent = node.launch(List.of(cluster.node(2)), SharedPair.PASSWORD, "--esp-offload");

            agent.awaitEstablished("fastdp", 1);
            node.pod("later").awaitPing(remote, agent::log);
            assertThat(agent.log()).contains("Removed nftables tables that have outlasted the agent's devices");
            assertThat(node.run("nft", "list", "ruleset").orFail().output())
                    .contains("tcp dport 5432 drop")
                    .doesNotContain("fastdp-flows");
            assertThat(SavedRuleset.hasChainOnLoopback(node)).isFalse();
            assertReloadIsRepaired(node, agent);
        }
    }

    /** The loaded chains have the names of the agent's own, but older kernels get them on another device. */
    private static void assertReloadIsRepaired(Node node, Agent agent) {
        String table = "table netdev fastdp-probes";
        node.run("sh", "-ec", "saved=$(nft list $0); printf 'delete %s\\n%s\\n' \"$0\" \"$saved\" | nft -f -", table)
                .orFail();
        Await.until("chains on the ports", Lab.COMMAND_LIMIT, agent::log, () -> !SavedRuleset.hasChainOnLoopback(node));
        assertThat(node.run("nft", "list " + table).orFail().output()).contains("device \"vethwepl");
    }
}
