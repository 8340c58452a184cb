package io.fastdp.sleeve.forwarder;

import java.util.Locale;

/** The reasons for which sleeve drops a frame or packet. */
public enum SleeveDrop {
    /** Packet whose sender has no confirmed connection. */
    STRANGER,
    /** Packet that failed authentication with the connection's key. */
    FORGED,
    /** Packet that was received before. */
    REPLAYED,
    /** Unencrypted frame from an address other than that of its path. */
    ELSEWHERE,
    /** Packet whose frames do not fill it, or frame shorter than an Ethernet header. */
    MALFORMED,
    /** Special frame that is not for us or not from the connection's peer. */
    MISPLACED,
    /** Frame whose source or destination is an unknown peer. */
    UNKNOWN_PEER,
    /** Frame that returned to its origin: ours from another peer, or another peer's from our bridge. */
    LOOP,
    /** Frame for a connection that has ended or whose remote address is unknown. */
    NO_PATH,
    /** Frame that exceeds the path MTU. */
    TOO_BIG,
    /** Message of a peer that arrived while the queue was full. */
    QUEUE_FULL,
    /** GSO frame that cannot be segmented, such as one of a tunnel inside a container. */
    UNCUTTABLE,
    /** GSO frame that the kernel dropped because a virtio header cannot describe its segmentation, such as SCTP's. */
    UNDESCRIBED,
    /** Packet that the kernel refused to send. */
    PACKET_UNSENT,
    /** Frame that the capture device refused. */
    FRAME_UNSENT,
    /**
     * Packet that the kernel dropped: the socket's buffer was full, or {@link UnderlayFilter} refused it for a reason
     * above, {@link #STRANGER} or {@link #ELSEWHERE}.
     */
    PACKET_NOT_KEPT,
    /** Frame that was captured while the socket's buffer was full. */
    FRAME_OVERRUN;

    /** The name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
