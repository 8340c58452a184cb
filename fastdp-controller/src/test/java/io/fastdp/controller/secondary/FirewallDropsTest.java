package io.fastdp.controller.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.log.OpenProblems;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FirewallDropsTest {
    private static final FirewallHook HOOK = FirewallHook.FORWARD6;

    private final OpenProblems problems = new OpenProblems();
    private final FirewallDrops drops = new FirewallDrops(problems);

    @Test
    void slowDropsAddUpAndTheProblemEndsAfterThem() {
        for (int entered = 0; entered < 3; entered++) {
            check(entered, 0);
        }
        assertThat(problems.all()).isEmpty();
        for (int i = 0; i < 6; i++) {
            check(3, 0);
            assertThat(problems.all()).singleElement().asString().contains("IPv6", "forward chain");
        }
        check(3, 0);
        assertThat(problems.all()).isEmpty();
    }

    @Test
    void trafficDuringAReadingIsNoDrop() {
        check(0, 0);
        drops.check(HOOK, counters(1100, 1000), counters(1300, 1200));
        drops.check(HOOK, counters(2000, 2100), counters(2200, 2300));
        check(3000, 3000);
        assertThat(problems.all()).isEmpty();
    }

    @Test
    void dropsBeforeTheStartOrAResetDoNotCount() {
        check(500, 0);
        assertThat(problems.all()).isEmpty();
        drops.reset(HOOK);
        check(900, 0);
        assertThat(problems.all()).isEmpty();
    }

    private void check(long entered, long passed) {
        drops.check(HOOK, counters(entered, passed), counters(entered, passed));
    }

    private static Map<String, Long> counters(long entered, long passed) {
        return Map.of(HOOK.entered(), entered, HOOK.passed(), passed);
    }
}
