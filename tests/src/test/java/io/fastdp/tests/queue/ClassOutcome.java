package io.fastdp.tests.queue;

import io.fastdp.tests.queue.UnitResult.Status;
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
        }
        // The XML report follows only at the end of the class, which may be far away or never come.
        if (result.getStatus() == TestExecutionResult.Status.FAILED) {
            result.getThrowable().ifPresent(cause -> cause.printStackTrace(output));
        }
    }

    UnitResult result(double seconds) {
        String reasons = String.join("; ", skipReasons);
        if (anyFailed || anyPassed) {
            return new UnitResult(anyFailed ? Status.FAILED : Status.PASSED, seconds, reasons);
        }
        // A wrong selection must not go unnoticed.
        return reasons.isEmpty()
                ? new UnitResult(Status.BROKEN, seconds, "no test was selected")
                : new UnitResult(Status.SKIPPED, seconds, reasons);
    }
}
