package io.fastdp.agent.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.ForwardingStateMachine;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.RouterReport.MacOwner;
import io.fastdp.diagnostics.report.RouterReport.Origin;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.net.Inet4Address;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MacStatusBuilderTest {
    private static final PeerName SELF = PeerName.of(1);
    private static final PeerName ORIGINAL = PeerName.of(2);
    private static final PeerName OURS = PeerName.of(3);
    private static final VportNumber VXLAN = new VportNumber(2);
    private static final Inet4Address HERE = underlay("172.17.0.11");
    private static final Inet4Address THERE = underlay("172.17.0.12");
    private static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

    private final Map<PeerName, String> nickNames = Map.of(SELF, "node01", ORIGINAL, "node02");

    @Test
    void timesLoseTrailingZeros() {
        assertThat(MacStatusBuilder.time(Instant.parse("2026-11-21T11:18:27.500Z")))
                .isEqualTo("2026-11-21T11:18:27.5Z");
        assertThat(MacStatusBuilder.time(Instant.parse("2026-11-21T11:18:27Z"))).isEqualTo("2026-11-21T11:18:27Z");
        assertThat(MacStatusBuilder.time(Instant.parse("2026-11-21T11:18:27.000000001Z")))
                .isEqualTo("2026-11-21T11:18:27.000000001Z");
    }

    @Test
    void aLearntAddressHasTheTimeOfItsLastFrame() {
        ForwardingState state = learnt(Duration.ofSeconds(100));

        assertThat(MacStatusBuilder.of(state, nickNames, Duration.ofSeconds(130), NOON))
                .containsExactly(new MacOwner(
                        "02:00:00:00:02:01",
                        ORIGINAL.toString(),
                        "node02",
                        MacStatusBuilder.time(NOON.minusSeconds(30)),
                        Optional.empty()));
    }

    @Test
    void theUseOfItsFlowsIsAFrameToo() {
        Duration used = Duration.ofMinutes(2);
        ForwardingState state = ForwardingStateMachine.decide(
                        learnt(Duration.ofSeconds(100)),
                        new AgentEvent.FlowsUsed(
                                ImmutableSet.of(MacAddress.parse("02:00:00:00:02:01")), ImmutableSet.of()),
                        used)
                .next();

        assertThat(MacStatusBuilder.of(state, nickNames, Duration.ofSeconds(130), NOON))
                .extracting(MacOwner::lastSeen)
                .containsExactly(MacStatusBuilder.time(NOON.minusSeconds(10)));
    }

    @Test
    void addressesOfOurOwnAndAnnouncedOnesAreNotTimed() {
        EndpointClaims claims = EndpointClaims.NONE
                .merge(List.of(
                        claim(OURS, "00:00:00:00:00:00"),
                        claim(OURS, "02:00:00:00:03:01"),
                        claim(SELF, "02:00:00:00:01:01")))
                .claims();
        ForwardingState state = ForwardingState.adopted(SELF, ports(), picture(), List.of(), claims);

        assertThat(MacStatusBuilder.of(state, nickNames, Duration.ofSeconds(130), NOON))
                .containsExactly(
                        new MacOwner(
                                "02:00:00:00:01:01",
                                SELF.toString(),
                                "node01",
                                AgentReport.NO_TIME,
                                Optional.of(Origin.LOCAL)),
                        new MacOwner(
                                "02:00:00:00:03:01",
                                OURS.toString(),
                                "",
                                AgentReport.NO_TIME,
                                Optional.of(Origin.ANNOUNCED)));
    }

    /** A state to which the peer that announces nothing has sent one frame. */
    private static ForwardingState learnt(Duration when) {
        ForwardingState before = ForwardingState.adopted(
                SELF,
                ports(),
                picture(),
                List.of(new NeighbourPaths.Kept(new VxlanPath(ORIGINAL, HERE, THERE, 6784), false)),
                EndpointClaims.NONE);
        byte[] frame = new byte[60];
        System.arraycopy(new byte[] {2, 0, 0, 0, 1, 1, 2, 0, 0, 0, 2, 1}, 0, frame, 0, 12);
        TunnelKey tunnel = TunnelKey.builder()
                .id(new TunnelId(ShortId.of(2), ShortId.of(1)).value())
                .src(THERE)
                .dst(HERE)
                .ttl(64)
                .build();
        FlowKeys key = FlowKeys.of(new FlowKey.InPort(VXLAN), new FlowKey.Tunnel(tunnel));
        MissedFrame missed = MissedFrame.of(key, frame).orElseThrow();
        return ForwardingStateMachine.decide(before, new AgentEvent.FrameMissed(missed), when)
                .next();
    }

    private static RoutingTable picture() {
        return new RoutingTable(
                ShortId.of(1),
                ImmutableSet.of(ORIGINAL),
                ImmutableMap.of(
                        ORIGINAL,
                        new RoutingTable.PeerEntry(
                                ORIGINAL, ShortId.of(2), ORIGINAL, ORIGINAL, Optional.of(ORIGINAL), ImmutableSet.of())),
                ImmutableList.of());
    }

    private static DatapathPorts ports() {
        return new DatapathPorts(
                new ContainerPorts.Bridged(new VportNumber(1)),
                new VportNumber(9),
                ImmutableMap.of(6784, VXLAN),
                6784,
                5);
    }

    private static EndpointClaim claim(PeerName peer, String mac) {
        return new EndpointClaim(peer, MacAddress.parse(mac), 1, true, ImmutableSet.of());
    }

    private static Inet4Address underlay(String text) {
        return (Inet4Address) InetAddresses.forString(text);
    }
}
