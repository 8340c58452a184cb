package io.fastdp.tests.e2e.multicast;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.multicast.GroupSender;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The life cycle of the nftables table that filters multicast. Node 1 sends, and of two other nodes one subscribes. */
@AnyConfiguration
@Thorough
class MulticastTableIT {
    private static final String TABLE = "fastdp-multicast";
    private static final String GROUP = "239.1.1.1";
    private static final String GROUP_MAC = "0x1005e010101";

    private Cluster cluster;
    private Node node;
    private GroupSender sender;
    private GroupMember member;

    @BeforeEach
    void start() {
        cluster = Cluster.start(3, "--multicast-snooping");
        node = cluster.node(1);
        TestPod from = node.pod("sender", "10.32.1.1/12");
        sender = GroupSender.open(from, GROUP);
        member = GroupMember.join(cluster.node(2).pod("subscriber", "10.32.2.1/12"), GROUP);
        awaitCopies(1);
    }

    @AfterEach
    void stop() {
        try (Cluster closed = cluster;
                GroupSender source = sender;
                GroupMember subscriber = member) {
            assertThat(subscriber.received(source)).as(closed::logs).doesNotHaveDuplicates();
        }
    }

    private void awaitCopies(int copies) {
        member.assertEachOnce(sender, sender.awaitCopies(node, copies, cluster::logs));
    }

    private String listing() {
        return node.run("nft", "list", "table", "inet", TABLE).orFail().output();
    }

    @Test
    void nodeFloodsWhileItsAgentHangs() {
        cluster.agent(1).pause();
        awaitCopies(2);

        cluster.agent(1).resume();
        awaitCopies(1);
    }

    @Test
    void tableEndsWithAKilledAgent() {
        cluster.agent(1).kill();

        assertThat(node.run("nft", "list", "tables").orFail().output()).doesNotContain(TABLE);
        assertThat(sender.count(node).perDatagram()).isEqualTo(2);
    }

    @Test
    void nftSkipsTheTableInAFlushAndCanLoadItsOwnListing() throws IOException {
        // The subscriber's node also gets its one copy before its announcement counts, because it is sent everything.
        Await.until(
                "the subscription",
                Lab.COMMAND_LIMIT,
                this::listing,
                () -> listing().contains(GROUP_MAC));

        node.run("nft", "flush", "ruleset").orFail();

        String listing = listing();
        assertThat(listing)
                .contains("typeof ip daddr . udp dport", "typeof ip6 daddr . udp dport")
                .contains(cluster.node(2).address() + " . 6784 . 0x", GROUP_MAC);
        Path saved = Files.writeString(cluster.lab().directory("nft").resolve("saved"), listing);
        cluster.lab().addNamespace("restored");
        Lab.run("restored", "nft", "-f", saved.toString()).orFail();
    }
}
