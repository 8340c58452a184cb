package io.fastdp.ipam;

import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Remembers the addresses that were released within a delay, so that others are allocated first. Not thread-safe. */
final class RecentReleases {
    private final Deque<Release> releases = new ArrayDeque<>();
    private Duration delay = Duration.ZERO;

    private record Release(long address, Instant until) {}

    void setDelay(Duration next) {
        delay = next;
    }

    void onReleased(long address, Instant now) {
        if (!delay.isZero()) {
            releases.add(new Release(address, now.plus(delay)));
        }
        if (releases.size() > AddressQuarantine.MAX_ADDRESSES) {
            releases.remove();
        }
    }

    /** Returns the spans without the addresses whose delay has not ended. */
    List<Span> subtractFrom(List<Span> spans, Instant now) {
        releases.removeIf(each -> !each.until().isAfter(now));
        return releases.isEmpty()
                ? spans
                : Spans.subtract(
                        spans,
                        releases.stream()
                                .map(each -> Span.ofAddress(each.address()))
                                .toList());
    }
}
