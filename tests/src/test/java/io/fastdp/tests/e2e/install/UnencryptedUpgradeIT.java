package io.fastdp.tests.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/**
 * Three hosts without a password upgrade from the latest release one by one, and roll back. The first host names no peer and
 * the others name only the first, so each upgraded agent must admit members that nobody has named to it.
 */
@RunsIn({Configuration.OPENVSWITCH, Configuration.VXLAN})
@Needs(Need.LATEST_RELEASE)
class UnencryptedUpgradeIT {
    private static final int HOSTS = 3;

    @AutoClose
    private final Lab lab = Lab.open();

    private final Map<Integer, Agent> agents = new TreeMap<>();
    private final Map<Integer, TestPod> pods = new TreeMap<>();

    @Test
    @RunsIn(Configuration.VXLAN)
    void firstHostGoesFirst() {
        assertUpgradeAndRollback(Agent.End.TERM, List.of(1, 2, 3));
    }

    @Thorough
    @Test
    void firstHostGoesLastAndAgentsAreKilled() {
        assertUpgradeAndRollback(Agent.End.KILL, List.of(3, 2, 1));
    }

    private void assertUpgradeAndRollback(Agent.End end, List<Integer> order) {
        Path release = Releases.program(Need.LATEST_RELEASE);
        for (int number = 1; number <= HOSTS; number++) {
            lab.node(number).enableForwarding();
            launch(number, release);
        }
        awaitMesh();
        agents.keySet().forEach(number -> pods.put(number, lab.node(number).pod("pod" + number)));
        pods.values().forEach(from -> pods.values().forEach(to -> from.awaitPing(to, this::logs)));
        List<ContinuousPing> pings = agents.keySet().stream()
                .map(number -> ContinuousPing.start(pod(number), pod(number % HOSTS + 1)))
                .toList();

        order.forEach(number -> replace(number, end, Environment.program()));
        assertStrangerIsRefused(release);
        order.forEach(number -> replace(number, end, release));

        pings.forEach(ping -> ping.awaitAnswers(20, this::logs));
        pings.forEach(ping -> ping.endWithoutLoss(this::logs));
        assertThatLeftTablesBlockNothing(release);
    }

    private void replace(int number, Agent.End end, Path program) {
        pods.forEach((other, pod) -> {
            if (other != number) {
                lab.node(number).awaitSaved(lab.node(other), pod);
            }
        });
        end.of(agents.get(number));
        launch(number, program);
        awaitMesh();
    }

    /** This shows that the members got in because they are known, and not because anyone may. */
    private void assertStrangerIsRefused(Path release) {
        Node stranger = lab.node(HOSTS + 1);
        Agent refused = Agent.launch(release, stranger, List.of(lab.node(1)));
        Await.until(
                "the refusal",
                Lab.COMMAND_LIMIT,
                this::logs,
                () -> lab.node(1).fastdp("status").output().contains("fastdp connect " + stranger.address()));
        assertThat(refused.page("/status/connections")).doesNotContain("established");
        refused.stop();
    }

    /** The release updates none of the newer tables, so they know neither the next member nor the next containers. */
    private void assertThatLeftTablesBlockNothing(Path release) {
        launch(HOSTS + 1, release);
        awaitMesh();
        List<TestPod> later = agents.keySet().stream()
                .map(number -> lab.node(number).pod("later" + number))
                .toList();
        for (TestPod pod : later) {
            later.forEach(to -> pod.awaitPing(to, this::logs));
            pod(1).awaitTcp(pod, this::logs);
        }
        lab.node(HOSTS + 1).fastdp("expose").orFail();
        lab.node(HOSTS + 1).run("ping", "-c1", "-w30", pod(1).address()).orFail();
    }

    private void launch(int number, Path program) {
        List<Node> peers = number == 1 ? List.of() : List.of(lab.node(1));
        agents.put(number, Agent.launch(program, lab.node(number), peers, "--host-rules=auto"));
    }

    private void awaitMesh() {
        agents.values().forEach(agent -> agent.awaitEstablished("fastdp", agents.size() - 1));
    }

    private TestPod pod(int number) {
        return pods.get(number);
    }

    private String logs() {
        return agents.values().stream().map(Agent::log).collect(Collectors.joining("\n\n"));
    }
}
