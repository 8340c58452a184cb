package io.fastdp.multicast.kernel;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.forwarding.routing.RoutingTable.PeerEntry;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes the forwarding state of a node with some neighbours. */
final class Neighbours {
    private Neighbours() {}

    static NeighbourPath path(String address, int port, int shortId) {
        return new NeighbourPath(InetAddresses.forString(address), port, ShortId.of(shortId));
    }

    /** The name of the neighbour at an index of {@link #state}. */
    static PeerName name(int index) {
        return PeerName.of(index + 2);
    }

    static ForwardingState state(NeighbourPath... neighbours) {
        ImmutableMap.Builder<PeerName, PeerEntry> peers = ImmutableMap.builder();
        List<NeighbourPaths.Kept> paths = new ArrayList<>();
        for (int i = 0; i < neighbours.length; i++) {
            NeighbourPath path = neighbours[i];
            PeerName name = name(i);
            peers.put(name, new PeerEntry(name, path.shortId(), name, name, Optional.of(name), ImmutableSet.of()));
            paths.add(new NeighbourPaths.Kept(
                    new VxlanPath(name, path.address(), path.address(), path.udpPort()), false));
        }
        RoutingTable routes =
                new RoutingTable(ShortId.of(0xfff), peers.build().keySet(), peers.build(), ImmutableList.of());
        return ForwardingState.adopted(PeerName.of(1), DatapathPorts.NONE, routes, paths, EndpointClaims.NONE);
    }
}
