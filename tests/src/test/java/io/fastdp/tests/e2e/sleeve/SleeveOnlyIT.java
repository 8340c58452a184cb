package io.fastdp.tests.e2e.sleeve;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.CommandTable;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.NextVersion;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.SleeveAndDatapathNodes;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes with the fast datapath disabled forward all frames over sleeve. */
@RunsIn(Configuration.VXLAN)
class SleeveOnlyIT {

    private SleeveAndDatapathNodes nodes;

    @BeforeEach
    void open() {
        nodes = new SleeveAndDatapathNodes(Lab.open());
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    @Test
    void framesGoOverSleeveAlsoAfterAnUpgrade() {
        startTwo();

        assertThat(nodes.lab().node(1).links())
                .contains("weave", "vethwe-bridge", "vethwe-pcap")
                .doesNotContain("datapath", "vethwe-datapath", "vethwe-sleeve");
        assertThat(nodes.agent(1).log()).contains("Bridge type is bridge (started with --no-fastdp)");
        assertThat(nodes.agent(1).connections())
                .contains("reason=this node has no fast datapath: started with --no-fastdp");
        assertThat(nodes.agent(1).http("/report").orFail().output())
                .contains("\"Interface\": \"vethwe-pcap (via pcap)\"");

        Agent.End.UPGRADE.of(nodes.agent(2));
        nodes.relaunch(Agent.End.UPGRADE.next(nodes.lab()), 2, true);

        nodes.awaitTraffic(1, 2);
        assertThat(nodes.agent(2).http("/status").output()).contains("Version: " + NextVersion.NUMBER);
    }

    @Smoke
    @Test
    void encryptedFramesGoOverSleeve() {
        startTwo(SharedPair.PASSWORD);

        assertThat(nodes.agent(1).connections()).contains("encrypted ");
    }

    /**
     * The bridge floods the probe once the agent has removed the lost host's MAC addresses, and a port in hairpin mode then
     * returns it to its sender. A neighbour entry with an unknown address has that effect at once.
     */
    @Test
    void traceToAnUnpluggedHostDoesNotArrive() {
        startTwo();
        Node node = nodes.lab().node(1);
        node.run("sh", "-ec", "cd /sys/class/net; for port in vethwepl*; do bridge link set dev $port hairpin on; done")
                .orFail();
        TestPod client = nodes.pod(1);
        String server = nodes.pod(2).address();
        client.run("ip", "neigh", "replace", server, "lladdr", "02:00:00:00:00:99", "dev", client.device())
                .orFail();
        Lab.ip("link set %s down", nodes.lab().node(2).underlayPort());

        CommandResult trace = node.fastdp("trace", client.address(), server, "tcp", "80");

        assertThat(trace.output().lines().findFirst().orElse(""))
                .as(trace::toString)
                .containsPattern(
                        "80/tcp: is lost( on the way to node02, whose agent does not respond|: its node node02 is down)");
    }

    @Test
    void metricsAreDividedByTheKnownReasons() {
        Agent agent = nodes.lab().node(1).launch(List.of(), "--no-fastdp", "--ipalloc-init=consensus=1");
        agent.awaitReady();

        String metrics = agent.http("/metrics").orFail().output();

        for (CommandTable metric : CommandTable.read("released/reasons")) {
            for (String reason : metric.outcome().split(" ", -1)) {
                assertThat(metrics).contains("\n" + metric.call() + "{reason=\"" + reason + "\"} ");
            }
        }
    }

    private void startTwo(String... flags) {
        nodes.start(2, Set.of(1, 2), flags);
        nodes.awaitEstablished("sleeve");
        nodes.awaitTraffic(1, 2);
        MulticastTraffic.assertEachOnce(nodes.pods());
    }

    @Test
    void nodeInTheMiddleRelays() {
        nodes.startLine(Set.of(1, 2, 3));

        nodes.awaitTraffic(1, 3);
        MulticastTraffic.assertEachOnce(nodes.pods());
    }
}
