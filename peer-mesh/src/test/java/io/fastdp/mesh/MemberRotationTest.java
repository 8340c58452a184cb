package io.fastdp.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MemberRotationTest {
    private static final List<Integer> THOUSAND =
            IntStream.range(0, 1000).boxed().toList();

    private final MemberRotation rotation = new MemberRotation(new SplittableRandom(1));

    @Test
    void fewMembersAreAllDialled() {
        assertThat(rotation.select(List.of(1, 2), 1, Duration.ZERO)).containsExactly(1, 2);
        assertThat(rotation.nextTurn()).isEmpty();
    }

    @Test
    void manyMembersAreDialledInTurns() {
        Set<Integer> dialled = new HashSet<>();

        for (int turn = 0; turn < THOUSAND.size() / MemberRotation.AT_ONCE; turn++) {
            List<Integer> selected = rotation.select(THOUSAND, 1, MemberRotation.TURN.multipliedBy(turn));
            assertThat(selected).hasSize(MemberRotation.AT_ONCE);
            dialled.addAll(selected);
        }

        assertThat(dialled).hasSameSizeAs(THOUSAND);
    }

    @Test
    void largeMeshTakesNoMoreTurnsThanASmallOne() {
        List<Integer> first = rotation.select(THOUSAND, 800, Duration.ZERO);

        assertThat(rotation.select(THOUSAND, 800, MemberRotation.TURN.multipliedBy(100)))
                .isEqualTo(first);
    }
}
