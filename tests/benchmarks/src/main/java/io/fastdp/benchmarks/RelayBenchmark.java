package io.fastdp.benchmarks;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.ForwardingStateMachine;
import io.fastdp.controller.forwarding.MissedFrame;
import io.fastdp.controller.forwarding.Transition;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.VportNumber;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.openjdk.jmh.annotations.Benchmark;

/** Measures the restart from saved state of a hub that relays between all pairs of a hundred peers. */
public class RelayBenchmark extends Microbenchmark {
    private static final int PEERS = 100;
    private static final int FIRST_UNDERLAY = 0xac11_000a;

    private final PeerName self = PeerName.of(1);
    private final DatapathPorts ports = new DatapathPorts(
            new ContainerPorts.Bridged(new VportNumber(1)),
            new VportNumber(3),
            ImmutableMap.of(6784, new VportNumber(2)),
            6784,
            4711);
    private final List<NeighbourPaths.Kept> links = links();
    private final RoutingTable picture = picture();
    private final ForwardingState resumed = ForwardingState.adopted(self, ports, picture, links, EndpointClaims.NONE);
    private final AgentEvent missed = new AgentEvent.FrameMissed(
            MissedFrame.of(FlowKeys.of(new FlowKey.InPort(new VportNumber(1))), new byte[1400])
                    .orElseThrow());

    /** All peers are held; what to forward by follows from that. */
    @Benchmark
    public RoutingTable resume() {
        return ForwardingState.adopted(self, ports, picture, links, EndpointClaims.NONE)
                .routingTable();
    }

    /** A frame of a local container to an unknown address is handed up. */
    @Benchmark
    public Transition miss() {
        return ForwardingStateMachine.decide(resumed, missed, Duration.ZERO);
    }

    private static List<NeighbourPaths.Kept> links() {
        List<NeighbourPaths.Kept> links = new ArrayList<>();
        for (int i = 0; i < PEERS; i++) {
            VxlanPath link = new VxlanPath(
                    peer(i),
                    (Inet4Address) InetAddresses.fromInteger(FIRST_UNDERLAY),
                    (Inet4Address) InetAddresses.fromInteger(FIRST_UNDERLAY + 1 + i),
                    6784);
            links.add(new NeighbourPaths.Kept(link, false));
        }
        return links;
    }

    private static RoutingTable picture() {
        ImmutableMap.Builder<PeerName, RoutingTable.PeerEntry> entries = ImmutableMap.builder();
        ImmutableList.Builder<RoutingTable.Relay> relays = ImmutableList.builder();
        ImmutableSet.Builder<PeerName> all = ImmutableSet.builder();
        for (int i = 0; i < PEERS; i++) {
            all.add(peer(i));
        }
        for (int i = 0; i < PEERS; i++) {
            PeerName peer = peer(i);
            ImmutableSet<PeerName> others =
                    all.build().stream().filter(other -> !other.equals(peer)).collect(ImmutableSet.toImmutableSet());
            entries.put(
                    peer, new RoutingTable.PeerEntry(peer, ShortId.of(2 + i), peer, peer, Optional.of(peer), others));
            others.forEach(other -> relays.add(new RoutingTable.Relay(peer, other, peer, other)));
        }
        return new RoutingTable(ShortId.of(1), all.build(), entries.buildOrThrow(), relays.build());
    }

    private static PeerName peer(int number) {
        return PeerName.of(2 + number);
    }
}
