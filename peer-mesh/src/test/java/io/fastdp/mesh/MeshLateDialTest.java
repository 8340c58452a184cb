package io.fastdp.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.mesh.testing.MeshHarness;
import io.fastdp.mesh.testing.MeshHarness.Host;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After an outage, the kernel may retransmit a dial's SYN many seconds after the peer has connected from its side. */
class MeshLateDialTest {
    private static final Duration SYN_BACKOFF = Duration.ofSeconds(8);
    private static final Duration SECOND = Duration.ofSeconds(1);

    private MeshHarness harness;
    private Host late;
    private Host early;

    /** The seed decides which of two connections would win. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void lateDialDoesNotReplaceAWorkingConnection(long seed) {
        connectDuringAPendingDial(seed);

        harness.advance(Duration.ofMinutes(1));

        assertThat(late.events()).noneMatch(MeshEvent.ConnectionClosed.class::isInstance);
        assertThat(late.mesh().status().connections()).hasSize(1);
        assertThat(MeshHarness.agree(harness.hosts())).isTrue();
    }

    /** The connection ends either before or after the late dial is answered. */
    @ParameterizedTest
    @ValueSource(ints = {1, 60})
    void targetIsStillDialledWhenThatConnectionEnds(int seconds) {
        connectDuringAPendingDial(1);
        early.mesh().forget(List.of(late.typed()));
        harness.advance(Duration.ofSeconds(seconds));

        harness.network().resetStreams(late.address(), early.address());
        harness.advance(SYN_BACKOFF);

        assertThat(late.mesh().status().connections()).hasSize(1);
        assertThat(MeshHarness.agree(harness.hosts())).isTrue();
    }

    @Test
    void lateDialToAnotherPeerGoesOn() {
        harness = new MeshHarness(1);
        late = harness.start(1, config -> config.withDiscovery(false));
        dialLate(harness.start(2, config -> config.withDiscovery(false)));

        harness.start(3, config -> config.withDiscovery(false)).connect(late);
        harness.advance(SYN_BACKOFF);

        assertThat(late.events())
                .filteredOn(MeshEvent.ConnectionEstablished.class::isInstance)
                .hasSize(2);
    }

    private void connectDuringAPendingDial(long seed) {
        harness = new MeshHarness(seed);
        late = harness.start(1);
        early = harness.start(2);
        dialLate(early);
        early.connect(late);
        harness.advance(SECOND);
    }

    private void dialLate(Host target) {
        harness.network().latency(SYN_BACKOFF, SYN_BACKOFF);
        late.connect(target);
        harness.advance(SECOND);
        harness.network().latency(Duration.ofMillis(1), Duration.ofMillis(20));
    }
}
