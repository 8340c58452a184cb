package io.fastdp.tests.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.io.PrintWriter;
import java.io.Writer;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class ClassOutcomeTest {

    @Test
    void classWithoutItsPrerequisiteIsSkippedWithTheReason() {
        assertThat(describe("lacksRouter")).isEqualTo("skipped: needs a router");
        assertThat(describe("disabled")).isEqualTo("skipped: switched off");
    }

    @Test
    void skippedTestsOfAPassingClassAreMentioned() {
        assertThat(describe("passes", "lacksRouter")).isEqualTo("passed in 2 s (partly skipped: needs a router)");
    }

    @Test
    void oneFailureFailsTheClass() {
        assertThat(describe("passes", "fails")).isEqualTo("FAILED in 2 s");
    }

    @Test
    void classWithoutSelectedTestsFails() {
        assertThat(describe()).startsWith("FAILED");
    }

    private static String describe(String... methods) {
        LauncherDiscoveryRequestBuilder request = LauncherDiscoveryRequestBuilder.request();
        for (String method : methods) {
            request.selectors(selectMethod(Example.class, method));
        }
        ClassOutcome outcome = new ClassOutcome("Example", new PrintWriter(Writer.nullWriter()));
        LauncherFactory.create().execute(request.build(), outcome);
        return outcome.result(2).toString();
    }

    /** Run only by the tests above: Maven does not select static nested classes. */
    static class Example {
        @Test
        void passes() {}

        @Test
        void fails() {
            throw new AssertionError();
        }

        @Test
        void lacksRouter() {
            assumeTrue(false, "needs a router");
        }

        @Disabled("switched off")
        @Test
        void disabled() {}
    }
}
