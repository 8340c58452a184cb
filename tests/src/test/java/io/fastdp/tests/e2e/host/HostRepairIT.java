package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.faults.HostInterference;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The agent repairs what other programs or operators change on the host, and pod traffic resumes. */
@RunsIn(Configuration.VXLAN)
class HostRepairIT {
    /** It looks every few seconds. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Smoke
    @Test
    void bridgeThatWasSetDownComesUpAgain() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), "--no-openvswitch");
            agent.awaitReady();

            node.run("ip", "link", "set", "weave", "down").orFail();

            Await.until(
                    "the bridge to be up",
                    LIMIT,
                    agent::log,
                    () -> node.run("ip", "link", "show", "weave", "up").output().contains("weave"));
        }
    }

    @ParameterizedTest
    @CsvSource({"--no-fastdp, sleeve", "--no-openvswitch, fastdp"})
    void removedOrChangedStateIsRepairedAndLogged(String type, String overlay) {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            // Which follows the path else, a moment after the start.
            String mtu = "--mtu=1400";
            Agent agent = node.launch(List.of(node, other), type, mtu);
            other.launch(List.of(node, other), type, mtu).awaitEstablished(overlay, 1);
            agent.awaitEstablished(overlay, 1);
            node.fastdp("expose", "10.32.0.100/12").orFail();
            TestPod one = node.pod("one", "10.32.1.1/12");
            TestPod two = other.pod("two", "10.32.2.1/12");
            one.awaitPing(two, agent::log);
            Await.until(
                    "neighbour of the other node",
                    LIMIT,
                    agent::log,
                    () -> HostInterference.snapshot(node).contains(two.address()));
            String made = HostInterference.snapshot(node);

            for (String change : HostInterference.withBridge(two.mac()).values()) {
                node.run("sh", "-c", change).orFail();

                Await.until(
                        "all that was there before: " + change,
                        LIMIT,
                        () -> HostInterference.snapshot(node) + "\nbefore:\n" + made + agent.log(),
                        () -> HostInterference.snapshot(node).equals(made));
                one.awaitPing(two, agent::log);
            }
            assertThat(agent.log()).contains("Another program changed weave; it has been repaired");

            whileItIsChangedAgainAndAgainTheStatusSaysSo(node, agent);
            node.run("ip", "link", "del", "vethwe-bridge").orFail();
            Await.until("the pair", LIMIT, agent::log, () -> node.links().contains("vethwe-bridge"));
            agent.awaitReady();
            one.awaitPing(two, agent::log);

            node.run("ip", "link", "del", "weave").orFail();

            Await.until("the bridge", LIMIT, agent::log, () -> node.links().contains("weave"));
            agent.awaitReady();
            one.awaitPing(two, agent::log);
            assertThat(node.run("ip", "address", "show", "dev", "weave").output())
                    .contains("10.32.0.100/12");
        }
    }

    private static void whileItIsChangedAgainAndAgainTheStatusSaysSo(Node node, Agent agent) {
        // The status reports a change only until it is repaired, so the change is repeated until both are seen.
        Await.until("report of a program that repeats its change", LIMIT, agent::log, () -> {
            node.run("ip", "link", "set", "weave", "down").orFail();
            return agent.log().contains("Another program keeps changing weave")
                    && agent.http("/status").errors().contains("another program changed weave");
        });
        agent.awaitReady();
    }
}
