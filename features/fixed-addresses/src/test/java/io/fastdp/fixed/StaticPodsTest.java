package io.fastdp.fixed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.fixed.pod.PodApi;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StaticPodsTest {
    private static final PodRef STATIC = new PodRef("shop", "web-node01", "a".repeat(32));

    private final PodApi api = mock();
    private final OpenProblems problems = new OpenProblems();
    private Duration now = Duration.ZERO;
    private final StaticPods pods = new StaticPods(api, problems, () -> now);

    private boolean lacksMirrorAfter(Duration time, PodRef pod) throws IOException {
        now = now.plus(time);
        pods.read(pod);
        return pods.lacksMirror(pod);
    }

    @Test
    void onlyAStaticPodStopsWaiting() throws IOException {
        PodRef ordinary = new PodRef("shop", "db", new UUID(1, 2).toString());
        pods.read(ordinary);
        pods.read(STATIC);

        assertThat(lacksMirrorAfter(Duration.ofSeconds(14), STATIC)).isFalse();
        assertThat(lacksMirrorAfter(Duration.ofSeconds(1), STATIC)).isTrue();
        assertThat(lacksMirrorAfter(Duration.ZERO, ordinary)).isFalse();
    }

    @Test
    void outageOfTheApiServerDoesNotCount() throws IOException {
        pods.read(STATIC);
        when(api.pod("shop", "web-node01"))
                .thenThrow(new IOException("timeout"))
                .thenReturn(Optional.empty());
        assertThatThrownBy(() -> pods.read(STATIC)).hasMessage("timeout");

        assertThat(lacksMirrorAfter(StaticPods.MIRROR_TIMEOUT, STATIC)).isFalse();
    }

    @Test
    void lateMirrorWithTheAnnotationIsReportedUntilThePodEnds() throws IOException {
        pods.examine(Set.of(STATIC), Runnable::run);
        when(api.pod("shop", "web-node01"))
                .thenReturn(Optional.of(new PodApi.Pod(
                        STATIC,
                        "mirror",
                        Map.of(PodApi.ADDRESS, "10.47.0.1"),
                        OptionalInt.empty(),
                        false,
                        Optional.empty())));

        now = StaticPods.CHECK_INTERVAL;
        pods.examine(Set.of(STATIC), Runnable::run);
        assertThat(problems.all()).extracting(Problem::code).containsExactly(ProblemCode.FIXED_ADDRESS_MISSED);

        pods.examine(Set.of(), Runnable::run);
        assertThat(problems.all()).isEmpty();
    }
}
