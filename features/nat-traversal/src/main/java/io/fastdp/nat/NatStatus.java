package io.fastdp.nat;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.nat.tunnel.Obstacle;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of NAT traversal on this node. Immutable.
 *
 * @param error why it does not work here, for people
 * @param waiting the peers that are not connected through a tunnel although one is wanted
 */
public record NatStatus(Optional<String> error, Map<PeerName, Obstacle> waiting) {
    static final NatStatus STARTING = new NatStatus(Optional.empty(), Map.of());

    static NatStatus failed(String error) {
        return new NatStatus(Optional.of(error), Map.of());
    }
}
