package io.fastdp.tests.lab.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import java.time.Duration;
import java.util.function.Supplier;

/** Checks that the doctor has nothing to say about a network that a quick start has set up. */
public final class QuietDoctor {
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    private QuietDoctor() {}

    /**
     * Runs the doctor once, or for as long as {@code FASTDP_E2E_QUIET_MINUTES} says. It does nothing on a kernel without
     * IPsec, about which the doctor rightly has advice.
     */
    public static void assertNoFindingAndNoNote(Supplier<String> doctor) {
        if (!Environment.encrypts()) {
            return;
        }
        long end = System.nanoTime()
                + Duration.ofMinutes(Environment.number("FASTDP_E2E_QUIET_MINUTES", 0))
                        .toNanos();
        while (true) {
            String output = doctor.get();
            System.out.print(output);
            assertThat(output).isNotBlank().doesNotContain("note:", "warning:", "error:");
            if (System.nanoTime() - end >= 0) {
                return;
            }
            Await.pause(INTERVAL);
        }
    }
}
