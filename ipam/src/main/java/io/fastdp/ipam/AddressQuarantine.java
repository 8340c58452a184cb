package io.fastdp.ipam;

import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/**
 * Remembers the addresses that are released while another peer is unreachable, so that they are allocated last. Their
 * containers may have moved to that peer, which can request the addresses only when it is reachable again. Not
 * thread-safe.
 */
final class AddressQuarantine {
    /** More than the containers of one node. Beyond that, the oldest addresses are forgotten. */
    static final int MAX_ADDRESSES = 1024;

    /** A peer sends its requests as soon as it sees us, and repeats them on each of its ticks. */
    private static final int TICKS_AFTER_RECONNECTING = 2;

    private final SequencedSet<Long> addresses = new LinkedHashSet<>();
    private int ticksLeft;

    /** Begins or prolongs the quarantine. */
    void onPeerUnreachable() {
        ticksLeft = TICKS_AFTER_RECONNECTING;
    }

    /** Counts a tick at which all peers are reachable. */
    void onConnectedTick() {
        if (ticksLeft > 0 && --ticksLeft == 0) {
            addresses.clear();
        }
    }

    void onReleased(long address) {
        if (ticksLeft > 0 && addresses.add(address) && addresses.size() > MAX_ADDRESSES) {
            addresses.removeFirst();
        }
    }

    /** Returns the spans without the quarantined addresses. */
    List<Span> subtractFrom(List<Span> spans) {
        return addresses.isEmpty()
                ? spans
                : Spans.subtract(spans, addresses.stream().map(Span::ofAddress).toList());
    }
}
