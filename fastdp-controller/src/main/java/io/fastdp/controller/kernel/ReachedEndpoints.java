package io.fastdp.controller.kernel;

import com.google.common.collect.Sets;
import io.fastdp.controller.bridge.RemoteEndpoint;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The endpoints for which the bridge answers ARP: those of peers that can be reached. Immutable.
 *
 * @param peers the peers that can be reached
 */
public record ReachedEndpoints(EndpointTable table, Set<PeerName> peers) {
    /** No endpoints. */
    public static final ReachedEndpoints NONE = new ReachedEndpoints(EndpointTable.EMPTY, Set.of());

    /** Those of a state. */
    public static ReachedEndpoints of(ForwardingState state) {
        return new ReachedEndpoints(state.endpoints(), state.picture().peers().keySet());
    }

    List<RemoteEndpoint> all() {
        return among(table.remote().keySet());
    }

    /** The addresses whose endpoint may have come, changed or gone. */
    Set<MacAddress> changedSince(ReachedEndpoints before) {
        return table.changedSince(before.table, Sets.symmetricDifference(peers, before.peers));
    }

    List<RemoteEndpoint> among(Set<MacAddress> macs) {
        return macs.stream()
                .flatMap(mac -> Stream.ofNullable(table.remote().get(mac)))
                .filter(endpoint ->
                        peers.contains(endpoint.peer()) && !table.local().containsKey(endpoint.mac()))
                .map(endpoint -> new RemoteEndpoint(endpoint.mac(), endpoint.addresses()))
                .toList();
    }
}
