package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.run.Need;

/** Runs the plan of this lab's seed, or the one in {@code FASTDP_E2E_PLAN}. */
public final class RandomPlans {
    private RandomPlans() {}

    public static void assertPasses(Profile profile) {
        assertPasses(PlanGenerator.generate(Environment.seed(), profile));
    }

    public static void assertMigrationsPass(Profile profile) {
        assertPasses(PlanGenerator.generateMigrations(Environment.seed(), profile));
    }

    private static void assertPasses(Plan generated) {
        String replayed = System.getenv().getOrDefault("FASTDP_E2E_PLAN", "");
        String name = replayed.isBlank() ? "seed-" + Environment.seed() : "replay";
        Plan plan = replayed.isBlank() ? generated : Plan.parse(replayed);
        try (PlanRun run = new PlanRun(name, plan, () -> Releases.program(Need.LATEST_RELEASE))) {
            run.assertPasses();
        }
    }
}
