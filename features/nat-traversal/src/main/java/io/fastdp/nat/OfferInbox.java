package io.fastdp.nat;

import io.fastdp.mesh.gossip.UnicastGossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.nat.tunnel.OfferMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Keeps each peer's newest offer until the thread of NAT traversal takes it. Thread-safe. */
final class OfferInbox implements UnicastGossiper {
    private Map<PeerName, OfferMessage> waiting = new HashMap<>();

    @Override
    public synchronized void onUnicast(PeerName source, byte[] payload) {
        // The sender repeats an offer that is dropped.
        if (waiting.size() < Topology.MOST_PEERS) {
            OfferMessage.decode(payload).ifPresent(message -> waiting.put(source, message));
            notifyAll();
        }
    }

    /** Returns the offers that have arrived. Waits for one if there is none. */
    synchronized Map<PeerName, OfferMessage> take(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (waiting.isEmpty() && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        Map<PeerName, OfferMessage> taken = waiting;
        waiting = new HashMap<>();
        return taken;
    }
}
