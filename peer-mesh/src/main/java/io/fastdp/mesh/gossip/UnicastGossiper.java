package io.fastdp.mesh.gossip;

import io.fastdp.mesh.peer.PeerName;
import java.util.Optional;

/** The handler of a channel that carries only unicasts. It has no state to gossip, and relays no broadcast. */
public interface UnicastGossiper extends Gossiper {
    @Override
    default Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return Optional.empty();
    }

    @Override
    default Optional<GossipData> onGossip(byte[] payload) {
        return Optional.empty();
    }

    @Override
    default Optional<GossipData> complete() {
        return Optional.empty();
    }
}
