package io.fastdp.guests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.peer.PeerName;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerLivenessTest {
    private static final PeerName PEER = PeerName.of(2);

    private final PeerLiveness liveness = new PeerLiveness();

    private boolean livesWhileAbsentAt(int seconds) {
        liveness.update(Set.of(), Duration.ofSeconds(seconds));
        return liveness.mayBeElsewhere(Optional.of(PEER), Set.of(PEER));
    }

    @Test
    void lostNodeLivesForTheGracePeriodWhichCanBeExtended() {
        liveness.update(Set.of(PEER), Duration.ofSeconds(99));

        assertThat(Stream.of(100, 129, 130).map(this::livesWhileAbsentAt)).containsExactly(true, true, false);
        liveness.extend(PEER);
        assertThat(Stream.of(159, 160).map(this::livesWhileAbsentAt)).containsExactly(true, false);
    }

    @Test
    void newAgentTakesNoNodeForDead() {
        assertThat(Stream.of(0, 29, 30).map(this::livesWhileAbsentAt)).containsExactly(true, true, false);
    }

    @Test
    void newAgentWaitsBrieflyForItsPeersEndpoints() {
        liveness.update(Set.of(PEER), Duration.ZERO);
        assertThat(liveness.mayBeElsewhere(Optional.empty(), Set.of())).isTrue();
        assertThat(liveness.mayBeElsewhere(Optional.empty(), Set.of(PEER))).isFalse();

        liveness.update(Set.of(PEER), PeerLiveness.START_TIME);
        assertThat(liveness.mayBeElsewhere(Optional.empty(), Set.of())).isFalse();
    }
}
