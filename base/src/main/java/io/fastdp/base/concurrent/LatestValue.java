package io.fastdp.base.concurrent;

import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A single-slot mailbox between threads, in which a new value replaces the pending one. It suits snapshots of a whole
 * state, where a slow reader can skip the intermediate ones. Thread-safe; never blocks.
 *
 * @param <T> an immutable value
 */
public final class LatestValue<T> {
    private final ToLongFunction<? super T> generation;
    private final AtomicReference<Slot<T>> slot = new AtomicReference<>(new Slot<>(null, Long.MIN_VALUE));

    /** The pending value, and the highest generation so far, even if that value has been taken. */
    private record Slot<T>(@Nullable T pending, long generation) {}

    /** Creates a mailbox in which the last write wins. */
    public LatestValue() {
        this(value -> 0);
    }

    /**
     * Creates a mailbox for writers that may race: a value older than any earlier one is ignored.
     *
     * @param generation returns a number that increases with each new value
     */
    public LatestValue(ToLongFunction<? super T> generation) {
        this.generation = generation;
    }

    /**
     * Replaces the pending value, unless the given one is outdated.
     *
     * @return whether the value was stored in an empty mailbox, in which case the caller must notify the reader
     */
    public boolean put(T value) {
        Slot<T> next = new Slot<>(value, generation.applyAsLong(value));
        while (true) {
            Slot<T> current = current();
            if (next.generation() < current.generation()) {
                return false;
            }
            if (slot.compareAndSet(current, next)) {
                return current.pending() == null;
            }
        }
    }

    /** Removes and returns the pending value, if any. */
    public Optional<T> take() {
        Slot<T> taken = slot.getAndUpdate(current -> new Slot<>(null, current.generation()));
        return Optional.ofNullable(taken.pending());
    }

    /** Whether no value is pending. */
    public boolean isEmpty() {
        return current().pending() == null;
    }

    private Slot<T> current() {
        return requireNonNull(slot.get());
    }
}
