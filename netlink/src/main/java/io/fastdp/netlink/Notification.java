package io.fastdp.netlink;

/** A kernel notification from a {@link NetlinkSubscription}, or a notice that notifications were lost. Immutable. */
public sealed interface Notification {
    /** An event; the message owns its memory. */
    record Received(NetlinkMessage message) implements Notification {}

    /**
     * The kernel could not queue some events, so state that was built from events is outdated, and must be read again.
     * Events that are still queued follow.
     */
    record EventsLost() implements Notification {}
}
