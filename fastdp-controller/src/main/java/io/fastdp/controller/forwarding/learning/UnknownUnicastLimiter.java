package io.fastdp.controller.forwarding.learning;

import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * Rate-limits the flooding of unknown unicast: frames for a MAC address that no reachable peer has. Such frames miss
 * the flow table and are flooded up to a limit. Beyond the limit, the kernel drops them for a while. Otherwise they
 * could fill the upcall queue. Immutable.
 *
 * @param dropped destinations whose frames the kernel drops
 * @param floods the rate limit for the frames that are flooded
 * @param reserve a further limit for all senders but the busiest one, so that it cannot lock them out
 */
public record UnknownUnicastLimiter(
        TemporaryDrops<Destination> dropped, RateLimiter floods, RateLimiter reserve, Busiest busiest) {
    static final UnknownUnicastLimiter NONE = new UnknownUnicastLimiter(
            TemporaryDrops.none(), RateLimiter.FULL, RateLimiter.FULL, new Busiest(MacAddress.ZERO, 0));

    public static final int LIMIT = 256;

    /** On average 1000 frames a second are flooded. */
    private static final Duration FLOOD_INTERVAL = Duration.ofMillis(1);

    /** Bursts are limited to 200 frames, so that a pod that sends to a missing address does not load every node. */
    private static final Duration FLOOD_BURST = Duration.ofMillis(200);

    private static final Duration RESERVE_INTERVAL = Duration.ofMillis(10);

    /** The sender of most recent frames, by the majority vote of Boyer and Moore. */
    public record Busiest(MacAddress sender, int lead) {
        private static final int MAX_LEAD = 64;

        Busiest counting(MacAddress other) {
            if (lead == 0 || other.equals(sender)) {
                return new Busiest(other, Math.min(lead + 1, MAX_LEAD));
            }
            return new Busiest(sender, lead - 1);
        }
    }

    /**
     * An unknown destination.
     *
     * @param delivered true for frames from other peers to local containers, false for frames from local containers
     */
    public record Destination(MacAddress mac, boolean delivered) {}

    /** Notes a frame, whether or not it is flooded. */
    public UnknownUnicastLimiter counting(MacAddress sender) {
        return new UnknownUnicastLimiter(dropped, floods, reserve, busiest.counting(sender));
    }

    /** Spends the budget for one flooded frame; empty if there were too many. */
    public Optional<UnknownUnicastLimiter> flood(MacAddress sender, Duration now) {
        Optional<RateLimiter> left = floods.spend(now, FLOOD_INTERVAL, FLOOD_BURST);
        if (left.isPresent() || sender.equals(busiest.sender())) {
            return left.map(it -> new UnknownUnicastLimiter(dropped, it, reserve, busiest));
        }
        return reserve.spend(now, RESERVE_INTERVAL, FLOOD_BURST)
                .map(it -> new UnknownUnicastLimiter(dropped, floods, it, busiest));
    }

    /** Lets the kernel drop frames for a destination, if there is room. */
    public UnknownUnicastLimiter with(Destination destination, Duration now) {
        return new UnknownUnicastLimiter(dropped.with(destination, LIMIT, now), floods, reserve, busiest);
    }

    /** Removes expired destinations. */
    public UnknownUnicastLimiter expire(Duration now) {
        return new UnknownUnicastLimiter(dropped.expire(now), floods, reserve, busiest);
    }
}
