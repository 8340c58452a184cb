package io.fastdp.mesh.wire;

import io.fastdp.mesh.peer.PeerName;

/**
 * A message on a mesh connection after the handshake: heartbeat, gossip or overlay control.
 * Immutable.
 */
public sealed interface ProtocolMessage {
    /** Keeps the connection alive; carries nothing. */
    record Heartbeat() implements ProtocolMessage {}

    /**
     * Overlay control without an overlay index, as spoken with peers that offer no overlays.
     *
     * @param tag 1 to 3
     * @param body meaning known to the overlay
     */
    record LegacyOverlay(int tag, Octets body) implements ProtocolMessage {
        public LegacyOverlay {
            requireRange("legacy overlay control tag", tag, 1, 3);
        }
    }

    /**
     * State of a channel from a neighbour.
     *
     * @param channel whose state
     * @param sender the neighbour that sent it, rewritten at each hop
     * @param payload meaning known to the channel
     */
    record Gossip(String channel, PeerName sender, Octets payload) implements ProtocolMessage {}

    /**
     * A channel's message from one peer to another.
     *
     * @param channel to which channel
     * @param source the originator
     * @param destination the addressee
     * @param payload meaning known to the channel
     */
    record GossipUnicast(String channel, PeerName source, PeerName destination, Octets payload)
            implements ProtocolMessage {}

    /**
     * A channel's message from one peer to all.
     *
     * @param channel to which channel
     * @param source the originator
     * @param payload meaning known to the channel
     */
    record GossipBroadcast(String channel, PeerName source, Octets payload) implements ProtocolMessage {}

    /**
     * A control message for one of the overlays that both ends offer. Never send an index beyond the common overlays:
     * Weave Net crashes on it.
     *
     * @param index position of the overlay among the common ones, 0 to 255
     * @param tag 0 to 255, meaning known to the overlay
     * @param body meaning known to the overlay
     */
    record OverlayControl(int index, int tag, Octets body) implements ProtocolMessage {
        public OverlayControl {
            requireRange("overlay index", index, 0, 0xff);
            requireRange("overlay control tag", tag, 0, 0xff);
        }
    }

    /**
     * A message with a tag that this package does not know; to be ignored.
     *
     * @param tag 8 to 255
     * @param body everything behind the tag
     */
    record Unknown(int tag, Octets body) implements ProtocolMessage {
        public Unknown {
            requireRange("unknown message tag", tag, 8, 0xff);
        }
    }

    private static void requireRange(String what, int value, int lowest, int highest) {
        if (value < lowest || value > highest) {
            throw new IllegalArgumentException(what + " " + value + " is out of range " + lowest + ".." + highest);
        }
    }
}
