package io.fastdp.controller.forwarding.learning;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * A bounded set of addresses that have a temporary drop flow, so that a flood of their frames stays in the kernel and
 * does not reach the agent as upcalls. The bound is needed because senders can forge addresses. Immutable.
 *
 * @param since when each address was added
 */
public record TemporaryDrops<K>(ImmutableMap<K, Duration> since) {
    /** After this time the next frame is a miss again, so a continuing flood delays heartbeats for a moment only. */
    public static final Duration LIFETIME = Duration.ofMinutes(1);

    static <K> TemporaryDrops<K> none() {
        return new TemporaryDrops<>(ImmutableMap.of());
    }

    /** All addresses; each has a drop flow. */
    public ImmutableSet<K> all() {
        return since.keySet();
    }

    /** Adds an address, unless there are already {@code limit}. */
    TemporaryDrops<K> with(K another, int limit, Duration now) {
        return since.containsKey(another) || since.size() >= limit
                ? this
                : new TemporaryDrops<>(ImmutableMap.<K, Duration>builder()
                        .putAll(since)
                        .put(another, now)
                        .buildOrThrow());
    }

    /** Removes addresses older than {@link #LIFETIME}. */
    TemporaryDrops<K> expire(Duration now) {
        return without(each -> LIFETIME.compareTo(now.minus(since.getOrDefault(each, now))) <= 0);
    }

    TemporaryDrops<K> without(Predicate<K> condition) {
        return !since.isEmpty() && since.keySet().stream().anyMatch(condition)
                ? new TemporaryDrops<>(ImmutableMap.copyOf(Maps.filterKeys(since, each -> !condition.test(each))))
                : this;
    }
}
