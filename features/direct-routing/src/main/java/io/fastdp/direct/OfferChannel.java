package io.fastdp.direct;

import io.fastdp.direct.path.Offer;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.UnicastGossiper;
import io.fastdp.mesh.peer.PeerName;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * Exchanges {@linkplain Offer offers} with peers, as unicasts on a gossip channel. It keeps each peer's latest offer
 * until the thread of direct routing takes it. Thread-safe.
 */
final class OfferChannel {
    private static final String NAME = "fastdp-direct";

    /** The most peers that a mesh can have. Senders retry an offer that is dropped. */
    private static final int MAX_WAITING = 5000;

    private final Map<PeerName, Offer> waiting = new ConcurrentHashMap<>();
    private final GossipChannel channel;

    OfferChannel(Mesh mesh) {
        UnicastGossiper receiver = this::receive;
        this.channel = mesh.channel(NAME, receiver);
    }

    void send(PeerName peer, Offer offer) {
        channel.unicast(peer, offer.encode());
    }

    /** Passes on the offers that have arrived, and forgets them. */
    void drain(BiConsumer<PeerName, Offer> handler) {
        for (PeerName peer : List.copyOf(waiting.keySet())) {
            Optional.ofNullable(waiting.remove(peer)).ifPresent(offer -> handler.accept(peer, offer));
        }
    }

    private void receive(PeerName source, byte[] payload) {
        if (waiting.size() < MAX_WAITING) {
            Offer.decode(payload).ifPresent(offer -> waiting.put(source, offer));
        }
    }
}
