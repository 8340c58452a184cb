package io.fastdp.controller.overlay;

import io.fastdp.controller.forwarding.ForwardingState;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Makes the mesh dial again before the hold of a lost peer expires (ADR 7). By then the mesh's backoff has grown to
 * minutes. Traffic that has resumed on the held path after an outage would therefore stop again until the next attempt.
 *
 * @param clock the agent's uptime
 * @param resetBackoff makes the mesh dial its waiting targets at once
 */
public record HeldPeerRedialler(Supplier<ForwardingState> state, Supplier<Duration> clock, Runnable resetBackoff)
        implements Runnable {
    /** Within this time, the kernel repeats an unanswered SYN at least every 8 s. */
    public static final Duration INTERVAL = Duration.ofSeconds(20);

    /** Only one end may dial, and the hold at the other end can expire half a minute earlier. */
    private static final Duration LEAD_TIME = Duration.ofMinutes(1);

    @Override
    public void run() {
        ForwardingState now = state.get();
        Duration soon = clock.get().plus(LEAD_TIME);
        boolean isExpiring = now.held().byName().values().stream()
                .anyMatch(held -> held.forgetAt().compareTo(soon) <= 0
                        && now.live().peer(held.entry().name()).isEmpty());
        if (isExpiring) {
            resetBackoff.run();
        }
    }
}
