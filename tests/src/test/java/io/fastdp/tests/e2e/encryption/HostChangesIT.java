package io.fastdp.tests.e2e.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.Conntrack;
import io.fastdp.tests.lab.faults.HostChange;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.MarkedDatagrams;
import io.fastdp.tests.lab.traffic.PayloadWatch;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With a password, no change of a host's NAT rules, addresses or routes makes a frame readable on the wire. */
@Thorough
@Needs(Need.LATEST_RELEASE)
@RunsIn({Configuration.OPENVSWITCH, Configuration.MAIN})
class HostChangesIT {
    private static final String PATTERN = "5ec2e75ec2e75ec2e7";
    private static final List<HostChange> NAT_RULES = List.of(
            HostChange.SOURCE_NAT,
            HostChange.RANDOM_PORTS,
            HostChange.DESTINATION_NAT,
            HostChange.PORT_NAT,
            HostChange.PORT_FORWARDING);

    @ParameterizedTest
    @CsvSource({"IPV4, false", "IPV4, true", "IPV6, false", "IPV6, true"})
    void framesStayEncryptedAndInTheKernelWhileNoAgentRuns(Lab.Underlay underlay, boolean vxlanDevices)
            throws IOException {
        try (NodePair pair = start(underlay, vxlanDevices);
                MarkedDatagrams datagrams = new MarkedDatagrams(pair)) {
            datagrams.awaitArrival();
            pair.cluster().agent(1).stop();
            pair.cluster().agent(2).kill();
            List<Node> nodes = pair.cluster().lab().nodes();

            for (HostChange change : NAT_RULES) {
                for (Node node : nodes) {
                    change.make(node);
                    // ESP is then a new connection too, as after ten idle minutes.
                    Conntrack.flush(node);
                }
                assertThat(datagrams.send()).as("arrival after %s", change).isTrue();
                nodes.forEach(change::undo);
            }

            HostChange.REJECT.make(nodes.get(1));
            assertThat(datagrams.send()).as("arrival of rejected datagrams").isFalse();
            HostChange.REJECT.undo(nodes.get(1));

            HostChange.FLUSH_POLICIES.make(nodes.get(0));
            assertThat(datagrams.send()).as("arrival without policies").isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"IPV4, false", "IPV6, true"})
    void policiesAloneStopTranslatedFrames(Lab.Underlay underlay, boolean vxlanDevices) throws IOException {
        try (NodePair pair = start(underlay, vxlanDevices);
                MarkedDatagrams datagrams = new MarkedDatagrams(pair)) {
            Node node = pair.cluster().node(1);
            datagrams.awaitArrival();
            pair.cluster().agent(1).stop();
            node.run("nft", "flush", "ruleset").orFail();

            for (HostChange change : List.of(HostChange.SOURCE_NAT, HostChange.DESTINATION_NAT)) {
                change.make(node);
                assertThat(datagrams.send()).as("arrival after %s", change).isFalse();
                change.undo(node);
            }
        }
    }

    /** Whichever node dials, the peer expects ESP from the address that it sees on the mesh connection. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void espIsTranslatedLikeTheMeshConnection(boolean vxlanDevices) throws IOException {
        try (NodePair pair = start(Lab.Underlay.IPV4, vxlanDevices);
                MarkedDatagrams datagrams = new MarkedDatagrams(pair)) {
            Cluster cluster = pair.cluster();
            Node node = cluster.node(1);
            HostChange.SOURCE_NAT.make(node);
            datagrams.awaitArrival();
            assertThat(node.fastdp("doctor").output())
                    .containsPattern("note: a NAT rule .*table ip operator.*snat to " + HostChange.secondAddress(node));

            reconnect(cluster, node);
            assertThat(cluster.agent(2).connections()).contains(HostChange.secondAddress(node));
            datagrams.awaitArrival();

            // The peer remembers the translated address, and would otherwise dial both.
            node.run(
                            "nft",
                            "table ip second { chain c { type filter hook input priority 0; ip daddr %s tcp dport 6783 drop; }; }"
                                    .formatted(HostChange.secondAddress(node)))
                    .orFail();
            reconnect(cluster, cluster.node(2));
            assertThat(cluster.agent(2).connections()).containsPattern(node.address() + ":6783 +established");
            datagrams.awaitArrival();
        }
    }

    private static void reconnect(Cluster cluster, Node dialler) {
        cluster.agents().forEach(Agent::stop);
        for (Node node : cluster.lab().nodes()) {
            node.run("sh", "-c", "nft add table ip mesh; nft delete table ip mesh")
                    .orFail();
        }
        dialler.run("nft", "table ip mesh { chain c { type filter hook input priority 0; tcp dport 6783 drop; }; }")
                .orFail();
        cluster.relaunch(1);
        cluster.relaunch(2);
        cluster.agents().forEach(agent -> agent.awaitEstablished("fastdp", 1));
    }

    @Test
    void deviceWithoutIpsecMovesTrafficToSleeveAndIsNamed() throws IOException {
        try (NodePair pair = start(Lab.Underlay.IPV4, false);
                MarkedDatagrams datagrams = new MarkedDatagrams(pair)) {
            Node node = pair.cluster().node(1);

            HostChange.DISABLE_XFRM.make(node);

            datagrams.awaitArrival();
            assertThat(pair.cluster().agent(1).connections()).contains("sleeve");
            assertThat(node.fastdp("doctor").output()).contains("net/ipv4/conf/eth0/disable_xfrm is 1");
        }
    }

    @Test
    void nodeThatHasClosedItsVxlanPortQuotesNoFrame() throws IOException {
        try (NodePair pair = start(Lab.Underlay.IPV4, false);
                MarkedDatagrams datagrams = new MarkedDatagrams(pair)) {
            Cluster cluster = pair.cluster();
            cluster.agents().forEach(Agent::stop);

            cluster.relaunchWith(2, SharedPair.PASSWORD, "--no-fastdp").awaitReady();

            assertThat(datagrams.send()).as("arrival at the closed port").isFalse();
        }
    }

    @Test
    void vxlanOfAnotherProgramPasses() {
        try (NodePair pair = start(Lab.Underlay.IPV4, false)) {
            for (int number = 1; number <= 2; number++) {
                String commands =
                        "ip link add other up type vxlan id 9 dstport 4789 remote %s && ip address add 10.9.0.%d/24 dev other";
                pair.cluster()
                        .node(number)
                        .run(
                                "sh",
                                "-c",
                                commands.formatted(
                                        pair.cluster().node(3 - number).address(), number))
                        .orFail();
            }

            pair.cluster()
                    .node(1)
                    .run("ping", "-c", "1", "-w", "30", "10.9.0.2")
                    .orFail();
        }
    }

    @Test
    void framesStayEncryptedAfterARollback() throws IOException {
        try (NodePair pair = start(Lab.Underlay.IPV4, false);
                MarkedDatagrams datagrams = new MarkedDatagrams(pair)) {
            Cluster cluster = pair.cluster();
            cluster.agent(1).stop();

            cluster.relaunch(1, Releases.program(Need.LATEST_RELEASE)).awaitEstablished("fastdp", 1);
            HostChange.SOURCE_NAT.make(cluster.node(1));

            datagrams.awaitArrival();
        }
    }

    /** The flow's packets keep its conntrack entry alive, so only the agent can end the translation. */
    @Test
    void agentRecoversAFlowThatWasTranslatedWhileNothingProtectedIt() throws IOException {
        try (NodePair pair = start(Lab.Underlay.IPV4, false);
                PayloadWatch wire =
                        PayloadWatch.on(pair.cluster().node(1), HexFormat.of().parseHex(PATTERN))) {
            Cluster cluster = pair.cluster();
            Node node = cluster.node(1);
            cluster.agent(1).stop();
            node.run("nft", "delete table ip fastdp-ipsec").orFail();
            node.run("nft", "table ip tracking { chain c { type filter hook output priority 0; ct state new; }; }")
                    .orFail();
            HostChange.SOURCE_NAT.make(node);
            node.run("ip", "xfrm", "policy", "flush").orFail();
            RunningCommand ping = pair.left()
                    .start(
                            "ping",
                            "ping",
                            "-c",
                            "1",
                            "-w",
                            "600",
                            "-p",
                            PATTERN,
                            pair.right().address());
            Await.until(
                    "the leak",
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> !wire.take().isEmpty());

            cluster.relaunch(1).awaitEstablished("fastdp", 1);

            ping.await(Lab.COMMAND_LIMIT).orFail();
        }
    }

    @Test
    @RunsIn(Configuration.OPENVSWITCH)
    void agentWithoutPasswordRemovesTheProtection() {
        try (NodePair pair = start(Lab.Underlay.IPV4, false)) {
            Cluster cluster = pair.cluster();
            cluster.agents().forEach(Agent::stop);

            cluster.relaunchWith(1, "--drop-password");
            cluster.relaunchWith(2, "--drop-password").awaitEstablished("fastdp", 1);

            pair.left().awaitPing(pair.right(), cluster::logs);
            assertThat(cluster.node(1).run("nft", "list", "tables").output()).doesNotContain("fastdp-ipsec");
        }
    }

    private static NodePair start(Lab.Underlay underlay, boolean vxlanDevices) {
        Lab lab = Lab.open(underlay);
        // With the main configuration's ESP offload, such a card decrypts before the host's rules see a packet.
        List.of(lab.node(1), lab.node(2)).forEach(lab::enableGro);
        return NodePair.of(Cluster.start(lab, 2, SharedPair.PASSWORD, "--no-openvswitch=" + vxlanDevices));
    }
}
