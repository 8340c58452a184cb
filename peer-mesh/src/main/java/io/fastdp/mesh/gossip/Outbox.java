package io.fastdp.mesh.gossip;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.mesh.wire.ProtocolMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The queue of outgoing gossip of one mesh connection. New data is merged into data that
 * is already waiting, and is encoded only when it is taken for sending. Confined to the mesh's event loop.
 *
 * <p>For each gossip channel (a named topic), the queue therefore holds at most one entry with state for the neighbour
 * itself, and at most one broadcast from each originating peer.
 */
public final class Outbox {
    /** Broadcasts of more sources than a mesh can have peers are forged; the oldest is dropped. */
    static final int SOURCES = 4096;

    private final PeerName self;
    private final SequencedMap<String, Pending> channels = new LinkedHashMap<>();
    private final Deque<ProtocolMessage> encoded = new ArrayDeque<>();

    /** An empty outbox; {@code self} is named as the sender of each gossip. */
    public Outbox(PeerName self) {
        this.self = self;
    }

    /** Adds state for the neighbour. */
    public void gossip(String channel, GossipData data) {
        Pending pending = pending(channel);
        GossipData before = pending.gossip;
        pending.gossip = before == null ? data : before.merge(data);
    }

    /** Adds a broadcast that began at {@code source}. */
    public void broadcast(String channel, PeerName source, GossipData data) {
        SequencedMap<PeerName, GossipData> broadcasts = pending(channel).broadcasts;
        broadcasts.merge(source, data, GossipData::merge);
        if (broadcasts.size() > SOURCES) {
            broadcasts.pollFirstEntry();
        }
    }

    /** Takes the next message; a channel's gossip goes before its broadcasts. */
    public Optional<ProtocolMessage> next() {
        while (encoded.isEmpty() && !channels.isEmpty()) {
            encodeOne();
        }
        return Optional.ofNullable(encoded.poll());
    }

    private void encodeOne() {
        Map.Entry<String, Pending> entry = channels.firstEntry();
        String channel = entry.getKey();
        Pending pending = entry.getValue();
        GossipData gossip = pending.gossip;
        if (gossip != null) {
            pending.gossip = null;
            gossip.encode()
                    .forEach(payload -> encoded.add(new ProtocolMessage.Gossip(channel, self, Octets.of(payload))));
        } else if (!pending.broadcasts.isEmpty()) {
            Map.Entry<PeerName, GossipData> broadcast = pending.broadcasts.pollFirstEntry();
            for (byte[] payload : broadcast.getValue().encode()) {
                encoded.add(new ProtocolMessage.GossipBroadcast(channel, broadcast.getKey(), Octets.of(payload)));
            }
        }
        channels.remove(channel);
        if (!pending.broadcasts.isEmpty()) {
            channels.put(channel, pending);
        }
    }

    private Pending pending(String channel) {
        return channels.computeIfAbsent(channel, _ -> new Pending());
    }

    private static final class Pending {
        private @Nullable GossipData gossip;
        private final SequencedMap<PeerName, GossipData> broadcasts = new LinkedHashMap<>();
    }
}
