package io.fastdp.tests.e2e;

import java.io.PrintWriter;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Prints a line for each finished test of one class, and sums up whether the class passed, failed or was skipped. */
final class ClassOutcome implements TestExecutionListener {
    private final String name;
    private final PrintWriter output;
    private final Set<String> skipReasons = new LinkedHashSet<>();
    private boolean anyPassed;
    private boolean anyFailed;
    private long started;

    ClassOutcome(String name, PrintWriter output) {
        this.name = name;
        this.output = output;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.isTest()) {
            started = System.nanoTime();
        }
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        skipReasons.add(reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        switch (result.getStatus()) {
            case SUCCESSFUL -> anyPassed |= test.isTest();
            case FAILED -> anyFailed = true;
            case ABORTED ->
                skipReasons.add(result.getThrowable()
                        .map(Throwable::getMessage)
                        .orElse("no reason given")
                        .replace("Assumption failed: ", ""));
        }
        if (test.isTest()) {
            double seconds = (System.nanoTime() - started) / 1e9;
            String status = result.getStatus().toString().toLowerCase(Locale.ROOT);
            output.printf(Locale.ROOT, "%5.0f s  %s: %s %s%n", seconds, status, name, test.getDisplayName());
            // The full report follows only at the end of the class, which may be hours away or never come.
            result.getThrowable()
                    .ifPresent(cause -> cause.toString().lines().limit(5).forEach(output::println));
        }
    }

    /** A class in which no test was selected has failed too: otherwise a wrong selection would go unnoticed. */
    boolean failed() {
        return anyFailed || (!anyPassed && skipReasons.isEmpty());
    }

    /** Whether at least one test ran, and none failed. */
    boolean passed() {
        return anyPassed && !anyFailed;
    }

    String describe(String kernel, double seconds) {
        String reasons = String.join("; ", skipReasons);
        if (!failed() && !anyPassed) {
            return "%s skipped on %s: %s".formatted(name, kernel, reasons);
        }
        String result = String.format(
                Locale.ROOT, "%s %s on %s in %.0f s", name, failed() ? "FAILED" : "passed", kernel, seconds);
        return reasons.isEmpty() ? result : result + " (partly skipped: " + reasons + ")";
    }
}
