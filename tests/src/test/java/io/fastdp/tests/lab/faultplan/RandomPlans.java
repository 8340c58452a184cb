package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.Environment;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;

/** Makes the tests of a class that runs random plans. */
public final class RandomPlans {
    private RandomPlans() {}

    /** Returns a test for each seed, or only one for the plan in {@code FASTDP_E2E_PLAN}. */
    public static Stream<DynamicTest> tests(Profile profile, int firstSeed, int seeds, Path previousRelease) {
        String replayed = System.getenv().getOrDefault("FASTDP_E2E_PLAN", "");
        if (!replayed.isBlank()) {
            return Stream.of(test("replay", Plan.parse(replayed), previousRelease));
        }
        int first = Environment.number("FASTDP_E2E_SEED", firstSeed);
        return IntStream.range(first, first + Environment.number("FASTDP_E2E_PLANS", seeds))
                .mapToObj(seed -> test("seed-" + seed, PlanGenerator.generate(seed, profile), previousRelease));
    }

    private static DynamicTest test(String name, Plan plan, Path previousRelease) {
        return DynamicTest.dynamicTest(name, () -> {
            try (PlanRun run = new PlanRun(name, plan, () -> previousRelease)) {
                run.assertPasses();
            }
        });
    }
}
