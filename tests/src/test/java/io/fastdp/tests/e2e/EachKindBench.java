package io.fastdp.tests.e2e;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The first ping between new pods, for each pair of kinds of nodes in one mesh. */
class EachKindBench {
    private static final int NEW_PAIRS = 5;

    private int pods;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void firstPing(boolean encrypted) {
        try (EachKind mesh = new EachKind()) {
            mesh.start(encrypted ? List.of(SharedPair.PASSWORD) : List.of());
            GroupFrames.awaitReach(mesh.pods());
            // What ARP and cold caches cost without any overlay.
            Figures.record(Subject.PATHS, "on one node: first ping / the next 20", ratio(mesh, 0, 0), "");
            for (int from = 0; from < mesh.pods().size(); from++) {
                for (int to = from + 1; to < mesh.pods().size(); to++) {
                    String what = "%s to %s%s: first ping / the next 20"
                            .formatted(EachKind.name(from), EachKind.name(to), encrypted ? ", encrypted" : "");
                    Figures.record(Subject.PATHS, what, ratio(mesh, from, to), "", Goal.atMost(2));
                }
            }
        }
    }

    /** The median of several, since any single packet may wait for another process. */
    private double ratio(EachKind mesh, int from, int to) {
        double[] ratios = new double[NEW_PAIRS];
        for (int i = 0; i < NEW_PAIRS; i++) {
            TestPod left = pod(mesh, from);
            TestPod right = pod(mesh, to);
            Await.pause(Duration.ofSeconds(1)); // for the announcements, where there are any
            PingReport report = left.ping(right, 21, 0.05);
            ratios[i] = report.first() / report.medianOfTheRest();
        }
        Arrays.sort(ratios);
        return ratios[NEW_PAIRS / 2];
    }

    private TestPod pod(EachKind mesh, int kind) {
        pods++;
        return mesh.pod(kind, "new" + pods, "10.32.9." + pods + "/12");
    }
}
