package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot.State;
import io.fastdp.diagnostics.doctor.reading.CpuLoad;
import io.fastdp.diagnostics.report.StatusSource;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AgentCheckTest {
    @Test
    void clockOfAnotherNodeIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.add(ProblemCode.OTHER, "the clock of node02 is 7200 s ahead of this node's")))
                .contains("clock of node02 is 7200 s ahead");
    }

    @Test
    void programThatChangesFlowsIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.agentGrown.put(StatusSource.Counter.FOREIGN_FLOWS, 3L)))
                .contains("another program is modifying the datapath's flows");
    }

    @Test
    void programThatChangesDevicesIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(
                        node -> node.add(ProblemCode.DEVICES_CHANGED, "another program changed weave")))
                .contains("another program changed weave");
    }

    @Test
    void rulesInTheWrongBackendIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.add(
                        ProblemCode.HOST_RULES, "host rules: iptables-nft (iptables-legacy drops what is forwarded)")))
                .contains("host rules: iptables-nft (iptables-legacy drops");
    }

    @Test
    void externalFindingIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node ->
                        node.external = List.of(Finding.of(Finding.Severity.ERROR, "list nodes: no answer", "wait"))))
                .contains("list nodes: no answer");
    }

    @Test
    void overloadIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.agentGrown.put(StatusSource.Counter.UPCALLS_LOST, 100L)))
                .contains("the agent is overloaded: its upcall queue (frames that match no flow) is overflowing");
    }

    @Test
    void agentThatHangsIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.withAgent(State.HUNG)))
                .contains("the agent hangs");
    }

    @Test
    void mainThreadThatHangsIsNamedUnlessTheAgentHasNoProcessor() {
        SimulatedReadings node = new SimulatedReadings();
        node.add(ProblemCode.AGENT_HUNG, "the main thread has been busy for 70 s");
        assertThat(node.first().what()).isEqualTo("the agent hangs: its main thread is not making progress");

        node.load = new CpuLoad(0, 0, false, Duration.ofMillis(10), Duration.ofSeconds(9), false);

        assertThat(node.findings()).hasSize(1);
        assertThat(node.first().what()).startsWith("the CPUs are overloaded");
    }

    @Test
    void agentOfWhichNothingIsKnownIsNoFault() {
        for (State state : List.of(State.TIMED_OUT, State.STARTING, State.UNREADABLE)) {
            assertThat(new SimulatedReadings().withAgent(state).findings())
                    .as(state::toString)
                    .isEmpty();
        }
    }

    @Test
    void stoppedAgentIsResumed() {
        assertThat(new SimulatedReadings().withAgent(State.STOPPED).first().repair())
                .containsExactly("pkill", "-CONT", "-f", "io.fastdp");
    }

    @Test
    void agentThatIsNotRunningIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.withAgent(State.NOT_RUNNING).service =
                        Optional.of(SimulatedReadings.service("inactive", "dead", 0, ""))))
                .contains("the agent is not running");
    }

    @Test
    void agentWithoutServiceIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.withAgent(State.NOT_RUNNING).service = Optional.empty()))
                .contains("no agent is running");
    }

    @Test
    void crashLoopIsNamedFirst() {
        assertThat(SimulatedReadings.firstAfter(node -> node.withAgent(State.NOT_RUNNING).service =
                        Optional.of(SimulatedReadings.service("activating", "auto-restart", 9, "address in use"))))
                .contains("the agent is in a crash loop: address in use");
    }
}
