package io.fastdp.controller.forwarding.learning;

import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.VportNumber;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Protects the agent from VXLAN frames whose sender is not a neighbour (a directly connected peer). This record holds
 * the state of that protection. A sender's first frame misses the flow table and reaches the agent. The sender then
 * gets a temporary drop flow, so that a flood stays in the kernel. Frames that may be heartbeats, from a new neighbour
 * or one that has moved, are dropped only above a rate limit. Immutable.
 *
 * @param dropped senders whose frames the kernel drops
 * @param frames the number of frames from unknown senders that the agent itself has dropped
 * @param heartbeats the rate limit for frames that the agent checks because they may be heartbeats
 */
public record UnknownSenderLimiter(TemporaryDrops<Sender> dropped, long frames, RateLimiter heartbeats) {
    public static final UnknownSenderLimiter NONE =
            new UnknownSenderLimiter(TemporaryDrops.none(), 0, RateLimiter.FULL);

    public static final int LIMIT = 64;

    /**
     * On average 20 heartbeats a second are checked: a neighbour sends two, and some twenty more while it determines
     * the MTU.
     */
    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(50);

    /** A burst of 1000 heartbeats may be checked, in case many neighbours start together. */
    private static final Duration HEARTBEAT_BURST = HEARTBEAT_INTERVAL.multipliedBy(1000);

    /**
     * An unknown sender.
     *
     * @param vport the vport by which its frames arrive
     * @param remote its address
     * @param local the address of this node to which it sends
     * @param heartbeats true for possible heartbeats, false for all other frames
     */
    public record Sender(VportNumber vport, InetAddress remote, InetAddress local, boolean heartbeats) {
        public static Sender of(VportNumber vport, TunnelKey tunnel, boolean heartbeats) {
            return new Sender(vport, tunnel.src(), tunnel.dst(), heartbeats);
        }
    }

    /** Counts a dropped frame, and adds its sender if there is room. */
    public UnknownSenderLimiter with(Optional<Sender> sender, Duration now) {
        TemporaryDrops<Sender> all =
                sender.map(one -> dropped.with(one, LIMIT, now)).orElse(dropped);
        return new UnknownSenderLimiter(all, frames + 1, heartbeats);
    }

    /** Counts a check of a possible heartbeat; empty if there were too many. */
    public Optional<UnknownSenderLimiter> withHeartbeat(Duration now) {
        return heartbeats
                .spend(now, HEARTBEAT_INTERVAL, HEARTBEAT_BURST)
                .map(left -> new UnknownSenderLimiter(dropped, frames, left));
    }

    /** Removes expired senders. */
    public UnknownSenderLimiter expire(Duration now) {
        return new UnknownSenderLimiter(dropped.expire(now), frames, heartbeats);
    }

    /** Removes senders that have become neighbours. */
    public UnknownSenderLimiter without(Predicate<Sender> condition) {
        return new UnknownSenderLimiter(dropped.without(condition), frames, heartbeats);
    }
}
