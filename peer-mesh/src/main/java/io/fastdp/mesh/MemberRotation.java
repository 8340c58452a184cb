package io.fastdp.mesh;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * Chooses which absent members are dialled. One answer is enough, because discovery then finds the others. So a long list
 * is dialled in turns, from a random position, and the turns are slower if many peers share that work. Not thread-safe.
 */
final class MemberRotation {
    static final int AT_ONCE = 8;
    static final Duration TURN = Duration.ofSeconds(10);

    private final RandomGenerator random;
    private long position = -1;
    private Optional<Duration> nextTurn = Optional.empty();

    MemberRotation(RandomGenerator random) {
        this.random = random;
    }

    /** @param peers how many peers the mesh has now */
    <T> List<T> select(List<T> absent, int peers, Duration now) {
        if (absent.size() <= AT_ONCE) {
            nextTurn = Optional.empty();
            return absent;
        }
        if (nextTurn.isEmpty() || now.compareTo(nextTurn.get()) >= 0) {
            position = position < 0 ? random.nextInt(absent.size()) : position + AT_ONCE;
            nextTurn = Optional.of(now.plus(TURN.multipliedBy(1 + peers / AT_ONCE)));
        }
        return IntStream.range(0, AT_ONCE)
                .mapToObj(offset -> absent.get((int) ((position + offset) % absent.size())))
                .toList();
    }

    /** When the selection changes next, if it does. */
    Optional<Duration> nextTurn() {
        return nextTurn;
    }
}
