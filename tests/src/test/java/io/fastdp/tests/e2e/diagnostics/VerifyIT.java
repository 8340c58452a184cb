package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** {@code fastdp verify} finds a blocked pair of nodes and cleans up after itself. Takes half a minute. */
@AnyConfiguration
class VerifyIT {
    @Test
    void blockedPairIsFoundAndNothingStays() {
        try (Cluster cluster = Cluster.start(3, "--host-rules=auto")) {
            Node node = cluster.node(1);
            node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            node.fastdp("expose").orFail();
            List<String> links = links(node);
            String addresses = cluster.agent(2).addresses();

            CommandResult well = node.fastdp("verify");

            assertThat(well.output())
                    .as(well::toString)
                    .contains(
                            "All 3 pairs of nodes reach each other.",
                            "Throughput node01 to node02: ",
                            "Outside: 1 of 1 addresses reached");
            assertThat(well.status()).isZero();

            blockDetour(cluster.node(2), cluster.node(3));
            blockDetour(cluster.node(3), cluster.node(2));
            block(cluster.node(2), cluster.node(3));
            CommandResult blocked = node.fastdp("verify");

            assertThat(blocked.output())
                    .as(blocked::toString)
                    .startsWith("fault: node02 and node03 do not reach each other\nTo do:");
            assertThat(blocked.status()).isOne();
            assertThat(links(node)).isEqualTo(links);
            assertThat(cluster.agent(2).addresses()).isEqualTo(addresses);

            Node other = cluster.node(2);
            links = links(other);
            interrupt(node, other, command -> Lab.shell("kill -INT " + command.pid()));
            awaitEnd(other, links);
            interrupt(node, other, command -> cluster.agent(1).kill());
            awaitEnd(other, links);
            assertThat(links(node)).noneMatch(link -> link.startsWith("vethwepl"));
        }
    }

    @Test
    @Thorough
    void verifyAndTraceNameADeadNode() {
        try (Cluster cluster = Cluster.start(3)) {
            TestPod db = cluster.node(3).pod("db");
            cluster.node(1).pod("web").awaitPing(db, cluster.agent(1)::log);
            cluster.agent(3).kill();
            Await.until(
                    "the loss",
                    Lab.COMMAND_LIMIT,
                    cluster.agent(1)::log,
                    () -> cluster.agent(1).metric("weave_ipam_unreachable_count") == 1);
            cluster.node(3).run("ip", "link", "set", "eth0", "down").orFail();

            CommandResult verify = cluster.node(1).fastdp("verify");

            assertThat(verify.status()).isEqualTo(2);
            assertThat(verify.output()).startsWith("Not all nodes could be tested");
            assertThat(verify.errors()).contains("not tested: node03: it is down");
            // No container has the second address, as after the node's endpoints have expired.
            for (String address : List.of(
                    db.address(),
                    InetAddresses.increment(InetAddresses.forString(db.address()))
                            .getHostAddress())) {
                assertThat(cluster.node(1).fastdp("trace", "web", address).output())
                        .contains("its node node03 is down")
                        .doesNotContain("what happens on  is")
                        .doesNotContain("firewall");
            }
        }
    }

    @Test
    void aNodeThatLeavesDuringTheTestDoesNotCostTheOtherResults() {
        try (Cluster cluster = Cluster.start(3)) {
            int links = links(cluster.node(3)).size();
            // The test waits for this agent, so it cannot end before node 3 is gone.
            cluster.agent(2).pause();
            RunningCommand verify =
                    cluster.node(1).start("verify", Environment.program().toString(), "verify");
            Await.until(
                    "endpoint",
                    Lab.COMMAND_LIMIT,
                    verify::errors,
                    () -> links(cluster.node(3)).size() > links);
            cluster.agent(3).stop();
            cluster.agent(2).resume();

            CommandResult result = verify.await(Lab.COMMAND_LIMIT.multipliedBy(2));

            assertThat(result.output()).as(result::toString).contains("Throughput node01 to node02: ");
            assertThat(result.errors()).contains("not tested: node03: ");
            assertThat(result.status()).isNotZero();
        }
    }

    /** Without those for peers and detours, which follow the mesh. */
    private static List<String> links(Node node) {
        return node.links().stream()
                .filter(link -> !link.startsWith("vethwe-x") && !link.equals("vethwe-relays"))
                .toList();
    }

    /** Begins a test, and does this when the other node has its endpoint. */
    private static void interrupt(Node node, Node other, Consumer<RunningCommand> end) {
        int links = links(other).size();
        RunningCommand command = node.start("verify", Environment.program().toString(), "verify");
        Await.until(
                "endpoint",
                Lab.COMMAND_LIMIT,
                command::errors,
                () -> links(other).size() > links);
        end.accept(command);
    }

    private static void awaitEnd(Node node, List<String> links) {
        Await.until(
                "end of the endpoint",
                Lab.COMMAND_LIMIT,
                () -> links(node).toString(),
                () -> links(node).equals(links));
    }

    /** Drops relayed frames, because the agents may find a detour before a slow test has probed the pair. */
    private static void blockDetour(Node node, Node other) {
        String template = "{{range .Router.Peers}}{{if eq .NickName \"%s\"}}{{.ShortID}}{{end}}{{end}}";
        String shortId = node.fastdp("report", "-f", template.formatted(other.name()))
                .orFail()
                .output()
                .strip();
        // The lower half of the tunnel id names the peer that has sent the frame.
        node.run(
                        "nft",
                        "table inet detour { chain in { type filter hook input priority 0; udp dport 6784 @th,108,12 "
                                + shortId + " drop; }; }")
                .orFail();
    }

    private static void block(Node node, Node other) {
        node.run(
                        "sh",
                        "-c",
                        "nft add table inet fault"
                                + " && nft 'add chain inet fault in { type filter hook input priority 0; }'"
                                + " && nft 'add chain inet fault out { type filter hook output priority 0; }'"
                                + " && nft add rule inet fault in ip saddr " + other.address()
                                + " meta l4proto udp drop"
                                + " && nft add rule inet fault out ip daddr " + other.address()
                                + " meta l4proto udp drop")
                .orFail();
    }
}
