package io.fastdp.agent.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.JsonField;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.diagnostics.doctor.reading.DoctorTimeout;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.rpc.RpcResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DoctorCoverageTest {
    private final DoctorCoverage coverage = new DoctorCoverage();

    @Test
    void aCompleteRunCountsTheOtherNodes() {
        coverage.addOwn(List.of("pods: run as root"), false, true);
        coverage.add(reply(Optional.empty(), Map.of()));

        assertThat(coverage.summary()).startsWith("Nothing is wrong with this node and 1 other,");
        assertThat(coverage.advice(DoctorTimeout.DEFAULT)).isEmpty();
    }

    @Test
    void aRunThatTimedOutDoesNotCallTheNodeHealthy() {
        coverage.addOwn(List.of("pods: timed out"), true, true);

        assertThat(coverage.summary()).startsWith("Some checks timed out on this node.");
        assertThat(coverage.advice(DoctorTimeout.DEFAULT).orElseThrow()).contains("--timeout 2m");
        assertThat(coverage.advice(new DoctorTimeout(Duration.ofMinutes(2))).orElseThrow())
                .contains("--timeout 4m");
    }

    @Test
    void theTimeoutsOfAnotherNodeAreListed() {
        coverage.addOwn(List.of(), false, true);
        coverage.add(reply(Optional.empty(), Map.of("timedOut", true, "notSeen", List.of("devices: timed out"))));

        assertThat(coverage.summary()).startsWith("Some checks timed out on far.");
        assertThat(coverage.unseen()).containsExactly("far: devices: timed out");
    }

    @Test
    void aCheckOfAnotherNodeSaysNothingAboutThisOne() {
        coverage.add(reply(Optional.empty(), Map.of()));

        assertThat(coverage.summary()).startsWith("Nothing is wrong with far,");
    }

    @Test
    void aLateNodeIsNotCheckedAndLeadsToTheOption() {
        coverage.add(reply(Optional.of("no response"), Map.of()));

        assertThat(coverage.isInconclusive()).isTrue();
        assertThat(coverage.advice(DoctorTimeout.DEFAULT)).isPresent();
    }

    private static RpcReply<DoctorRpcHandler.Response> reply(Optional<String> late, Map<String, Object> members) {
        return new RpcReply<>(
                "far",
                "",
                late,
                late.isPresent(),
                RpcResult.Detail.NONE,
                () -> DoctorRpcHandler.KIND.readResponse(JsonField.root(members)));
    }
}
