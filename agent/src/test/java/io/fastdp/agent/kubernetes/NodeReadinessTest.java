package io.fastdp.agent.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.status.AgentStatus;
import io.fastdp.agent.status.StatusBuilder;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.PeerName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeReadinessTest {
    private static final Cidr RANGE = Cidr.parse("10.32.0.0/12");

    @Test
    void nodeWithoutARingCannotGiveAddresses() {
        assertThat(problem(status(false, List.of()), true, false))
                .contains(new Problem(ProblemCode.IPAM_UNAVAILABLE, "cannot allocate addresses: awaiting consensus"));
    }

    @Test
    void nodeWhoseAllocatorIsBrokenCannotGiveAddresses() {
        StatusBuilder status = status(true, List.of());
        AllocatorStatus.Problems troubles = new AllocatorStatus.Problems(
                Optional.of("no space left on device"), List.of(), List.of(), 0, List.of(), Set.of(), Set.of());

        assertThat(problem(status.with(ipam("no space left on device", List.of(entry(true)), troubles)), true, false))
                .contains(new Problem(
                        ProblemCode.IPAM_UNAVAILABLE, "cannot allocate addresses: no space left on device"));
    }

    @Test
    void aNodeThatReachesNoOwnerOfAddressesCannotGiveAny() {
        AllocatorStatus ipam = ipam("all owners away", List.of(entry(false)), AllocatorStatus.Problems.NONE);

        assertThat(problem(status(true, List.of()).with(ipam), true, false))
                .contains(new Problem(ProblemCode.IPAM_UNAVAILABLE, "cannot allocate addresses: all owners away"));
    }

    @Test
    void nodeWhoseBridgeHasNoAddressIsNotReady() {
        assertThat(problem(status(true, List.of()), false, false))
                .contains(new Problem(ProblemCode.BRIDGE_ADDRESS_MISSING, "the bridge has no address yet"));
    }

    @Test
    void aSingleNodeIsReady() {
        assertThat(problem(status(true, List.of()), true, false)).isEmpty();
    }

    @Test
    void nodeThatKnowsNoAddressOfTheOthersIsNotReady() {
        assertThat(problem(status(true, List.of()), true, true))
                .contains(new Problem(
                        ProblemCode.NO_PEER_REACHABLE,
                        "no other node can be reached: 0 connections, none established"));
    }

    @Test
    void aNodeThatReachesNoOtherIsNotReady() {
        assertThat(problem(status(true, List.of(ConnectionState.RETRYING)), true, false))
                .contains(new Problem(
                        ProblemCode.NO_PEER_REACHABLE,
                        "no other node can be reached: 1 connections, none established"));
    }

    @Test
    void nodeThatReachesOneOtherIsReady() {
        assertThat(problem(status(true, List.of(ConnectionState.FAILED, ConnectionState.ESTABLISHED)), true, false))
                .isEmpty();
    }

    private static Optional<Problem> problem(StatusBuilder agent, boolean exposed, boolean hasUnusableNodes) {
        AgentStatus status = agent.build();
        return KubernetesIntegration.NodeReadiness.problem(
                status.router(), status.host().ipam(), exposed, hasUnusableNodes);
    }

    private static StatusBuilder status(boolean ring, List<ConnectionState> connections) {
        AllocatorStatus ipam = ipam(
                ring ? "ready" : "awaiting consensus",
                ring ? List.of(entry(true)) : List.of(),
                AllocatorStatus.Problems.NONE);
        return StatusBuilder.ready()
                .connections(connections.stream()
                        .map(state -> StatusBuilder.connection("192.0.2.12:6783", true, state, "", Map.of()))
                        .toList())
                .with(ipam);
    }

    private static AllocatorStatus.Entry entry(boolean known) {
        return new AllocatorStatus.Entry("10.32.0.0", 1 << 20, PeerName.parse("00:00:00:00:00:01"), "a", known, 1);
    }

    private static AllocatorStatus ipam(
            String summary, List<AllocatorStatus.Entry> entries, AllocatorStatus.Problems troubles) {
        return new AllocatorStatus(
                summary, Optional.empty(), RANGE, RANGE, RANGE.size(), 0, entries, List.of(), List.of(), troubles);
    }
}
