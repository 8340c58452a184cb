package io.fastdp.controller.overlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.forwarding.ForwardingFixture;
import io.fastdp.mesh.connection.CloseReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldPeerRediallerTest {
    @Test
    void backoffIsResetOnlyInTheLastMinuteOfAHold() {
        ForwardingFixture scene = ForwardingFixture.in("1-2", 1);
        scene.stop(2, CloseReason.TIMEOUT);
        scene.mesh("");
        Duration lost = scene.now;
        List<Long> resets = new ArrayList<>();
        HeldPeerRedialler redialler = new HeldPeerRedialler(
                () -> scene.state,
                () -> scene.now,
                () -> resets.add(scene.now.minus(lost).toSeconds()));

        for (int round = 0; round < 30; round++) {
            scene.pass(HeldPeerRedialler.INTERVAL);
            redialler.run();
        }

        assertThat(resets).containsExactly(240L, 260L, 280L);
    }
}
