package io.fastdp.diagnostics.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.ProblemCode;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot.State;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ChecksTest {
    @Test
    void healthyNodeHasNoFinding() {
        assertThat(new SimulatedReadings().findings()).isEmpty();
    }

    @Test
    void nodeWithoutDatapathByChoiceHasNoFinding() {
        SimulatedReadings node = new SimulatedReadings();
        node.vports = Optional.empty();
        Stream.of("datapath", "vethwe-datapath", "vethwe-sleeve").forEach(node::remove);
        node.useOnlySleeve("no_fastdp_flag");
        node.add(
                ProblemCode.SLEEVE_FALLBACK,
                "1 of 1 connections by sleeve, which is slower: this node has no fast datapath: started with --no-fastdp");

        assertThat(node.findings()).isEmpty();
    }

    @Test
    void lostConnectivityIsListedBeforeAnAgentThatIsDown() {
        SimulatedReadings node = new SimulatedReadings().withAgent(State.NOT_RUNNING);
        node.setDown("weave");

        assertThat(node.findings()).extracting(Finding::severity).containsExactly(Severity.CRITICAL, Severity.ERROR);
        assertThat(node.first().repair()).containsExactly("ip", "link", "set", "weave", "up");
    }

    @Test
    void connectionThatHasJustBegunIsNoFault() {
        SimulatedReadings node = new SimulatedReadings();
        NodeReadings before = node.readings();
        node.connections = List.of(SimulatedReadings.connection("pending", "sleeve 00:00:00:00:00:02(node02)", "{}"));
        NodeReadings after = node.readings();
        AgentSnapshot young = new AgentSnapshot(
                State.RESPONDING, "", before.agent().report(), after.agent().report(), List.of(), Map.of());

        assertThat(young.stableConnections()).isEmpty();
        assertThat(after.agent().stableConnections()).hasSize(1);
    }

    @Test
    void connectionThatKeepsRetryingIsAFault() {
        SimulatedReadings node = new SimulatedReadings();
        node.connections = List.of(SimulatedReadings.connection("failed", "connection refused", "null"));
        NodeReadings before = node.readings();
        node.connections = List.of(SimulatedReadings.connection("retrying", "connection refused", "null"));
        NodeReadings after = node.readings();
        AgentSnapshot old = new AgentSnapshot(
                State.RESPONDING, "", before.agent().report(), after.agent().report(), List.of(), Map.of());

        assertThat(old.stableConnections()).hasSize(1);
    }

    @Test
    void aNoteIsNotAFault() {
        SimulatedReadings node = new SimulatedReadings();
        node.external = List.of(Finding.of(Finding.Severity.NOTE, "a setting is missing", "set it"));

        assertThat(Checks.evaluate(node.readings())).isEmpty();
        assertThat(node.readings().notes()).isEqualTo(node.external);
    }
}
