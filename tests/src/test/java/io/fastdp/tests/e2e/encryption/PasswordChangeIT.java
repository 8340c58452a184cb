package io.fastdp.tests.e2e.encryption;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.PasswordFiles;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.weave.WeaveRouter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The password changes on nodes with ESP, of which the third is lost. Its held path alone would last five minutes. */
@Needs(Need.LATEST_RELEASE)
class PasswordChangeIT {
    @AutoClose
    private final Lab lab = Lab.open();

    private final Map<Integer, PasswordFiles> files = new HashMap<>();
    private final Map<Integer, Agent> agents = new HashMap<>();
    private final Map<Integer, TestPod> pods = new HashMap<>();

    private void start(int... numbers) {
        Environment.requireKernel();
        for (int number : numbers) {
            files.put(number, PasswordFiles.create(lab.directory("secret" + number), "old"));
            launch(number);
        }
        agents.values().forEach(agent -> agent.awaitEstablished("fastdp", numbers.length - 1));
        IntStream.of(numbers)
                .forEach(number -> pods.put(number, lab.node(number).pod("pod" + number)));
        pods.values().forEach(pod -> pod.awaitPing(pods.get(3), this::logs));
    }

    private void launch(int number) {
        List<Node> peers = IntStream.range(1, number)
                .filter(files::containsKey)
                .mapToObj(lab::node)
                .toList();
        agents.put(
                number, lab.node(number).launch(peers, files.get(number).flag(), "--no-openvswitch=" + (number == 2)));
    }

    @Test
    void remainingNodesLoseNoPingAndShutOutTheLostOne() {
        start(1, 2, 3);
        ContinuousPing ping = ContinuousPing.start(pods.get(1), pods.get(2));

        files.get(2).add("new");
        PasswordFiles.awaitStatus(agents.get(2), "still used by node01, node03");
        files.get(1).add("new");
        PasswordFiles.awaitStatus(agents.get(1), "still used by node03");
        PasswordFiles.awaitStatus(agents.get(2), "still used by node03");
        pods.get(3).awaitPing(pods.get(1), this::logs);
        files.get(1).removeOld();
        files.get(2).removeOld();

        awaitShutOut(1);
        awaitShutOut(2);
        ping.awaitAnswers(20, this::logs);
        ping.endWithoutLoss(this::logs);
    }

    @Thorough
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lastNodeShutsOutAHeldPeerAcrossRestarts(boolean removedWhileDown) {
        start(1, 3);
        lab.node(3).awaitSaved(lab.node(1), pods.get(1));
        agents.get(3).stop();
        files.get(1).add("new");
        agents.get(1).stop();
        launch(1);
        PasswordFiles.awaitStatus(agents.get(1), "still used by " + lab.node(3).name());
        pods.get(3).awaitPing(pods.get(1), this::logs);

        if (removedWhileDown) {
            agents.get(1).stop();
            files.get(1).removeOld();
            launch(1);
            agents.get(1).awaitReady();
        } else {
            files.get(1).removeOld();
        }

        awaitShutOut(1);
    }

    @Thorough
    @Test
    void declaringANodeGoneEndsItsHoldOnEveryNode() {
        start(1, 2, 3);
        agents.get(3).kill();
        pods.get(3).awaitPing(pods.get(2), this::logs);

        lab.node(1).fastdp("rmpeer", "--gone", "node03").orFail();

        awaitShutOut(1);
        awaitShutOut(2);
    }

    @Thorough
    @ParameterizedTest
    @CsvSource({"old, true", "old, false", "new, true", "new, false"})
    void releaseWithOnePasswordConnectsWithEither(String password, boolean dials) {
        connect(
                password,
                dials,
                (peers, flag) -> Agent.launch(Releases.program(Need.LATEST_RELEASE), lab.node(2), peers, flag));
    }

    @Thorough
    @ParameterizedTest
    @CsvSource({"old, true", "old, false", "new, true", "new, false"})
    void weaveNetConnectsWithEitherPassword(String password, boolean dials) {
        WeaveRouter.assumeAvailable();

        connect(password, dials, (peers, flag) -> WeaveRouter.launch(lab.node(2), peers, List.of(flag)));
    }

    /** Connects an agent with two passwords to a peer on the second node, which has one and dials or is dialled. */
    private void connect(String password, boolean dials, BiFunction<List<Node>, String, Agent> launchPeer) {
        PasswordFiles both = PasswordFiles.create(lab.directory("secret"), "old");
        both.add("new");
        Node ours = lab.node(1);
        Node theirs = lab.node(2);

        Agent peer = launchPeer.apply(dials ? List.of(ours) : List.of(), "--password=" + password);
        Agent agent = ours.launch(dials ? List.of() : List.of(theirs), both.flag());

        peer.awaitEstablished("encrypted", 1);
        PasswordFiles.awaitStatus(agent, password.equals("old") ? "still used by node02" : "use the new one");
    }

    /** All agents read the same files, so both ends of each connection change at the same moment. */
    @Thorough
    @ParameterizedTest
    @ValueSource(strings = {"fastdp", "sleeve"})
    void simultaneousChangeKeepsPodsAndHostsReachable(String overlay) {
        PasswordFiles shared = PasswordFiles.create(lab.directory("secret"), "old");
        for (int number = 1; number <= 3; number++) {
            agents.put(
                    number,
                    lab.node(number)
                            .launch(
                                    IntStream.range(1, number)
                                            .mapToObj(lab::node)
                                            .toList(),
                                    shared.flag(),
                                    "--no-fastdp=" + overlay.equals("sleeve")));
        }
        agents.values().forEach(agent -> agent.awaitEstablished(overlay, 2));
        TestPod host = TestPod.existing(
                lab,
                lab.node(3).name(),
                lab.node(3).fastdp("expose").orFail().output().strip() + "/12");
        TestPod first = lab.node(1).pod("first");
        TestPod second = lab.node(2).pod("second");
        first.awaitPing(second, this::logs);
        second.awaitPing(host, this::logs);
        List<ContinuousPing> pings = List.of(ContinuousPing.start(first, second), ContinuousPing.start(second, host));

        shared.add("new");
        agents.values().forEach(agent -> PasswordFiles.awaitStatus(agent, "use the new one"));
        shared.removeOld();
        agents.values().forEach(agent -> PasswordFiles.awaitStatus(agent, ""));

        pings.forEach(ping -> ping.awaitAnswers(20, this::logs));
        // Sleeve pauses while its connection is replaced. PasswordChangeBench measures for how long.
        if (overlay.equals("fastdp")) {
            pings.forEach(ping -> ping.endWithoutLoss(this::logs));
        }
    }

    @Thorough
    @Test
    void nodeThatMissedTheChangeRejoinsWithoutARestart() {
        start(1, 3);
        files.get(1).add("new");
        PasswordFiles.awaitStatus(agents.get(1), "still used by node03");
        files.get(1).removeOld();
        awaitShutOut(1);

        files.get(3).add("new");

        pods.get(3).awaitPing(pods.get(1), this::logs);
    }

    private void awaitShutOut(int number) {
        Await.until(
                "the removal of the keys",
                Lab.COMMAND_LIMIT,
                this::logs,
                () -> !lab.node(number)
                        .run("ip", "xfrm", "state")
                        .orFail()
                        .output()
                        .contains(lab.node(3).address()));
        assertThat(pods.get(3).reaches(pods.get(number))).isFalse();
    }

    private String logs() {
        return agents.values().stream().map(Agent::log).collect(Collectors.joining("\n"));
    }
}
