package io.fastdp.tests.queue;

import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.run.AgentCensus;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.Need;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.platform.reporting.legacy.xml.LegacyXmlReportGeneratingListener;

/** Runs end-to-end classes or benchmarks one after another inside a lab, and writes their reports. */
final class LabRun {

    private static final PrintWriter OUTPUT = new PrintWriter(System.out, true, StandardCharsets.UTF_8);

    private LabRun() {}

    /**
     * Ends with status 0 if no test failed.
     *
     * @param names qualified names of classes
     */
    public static void main(String[] names) throws IOException, ClassNotFoundException {
        // The threads of a test would otherwise keep the lab alive after an error that JUnit passes on.
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {
            try {
                error.printStackTrace(OUTPUT);
            } finally {
                Runtime.getRuntime().halt(2);
            }
        });
        Scope scope =
                RunOptions.choice(Scope.values(), System.getenv().getOrDefault(Environment.SCOPE_VARIABLE, "thorough"));
        boolean failed = false;
        for (String name : names) {
            Class<?> test = Class.forName(name, false, LabRun.class.getClassLoader());
            Path reports = Files.createDirectories(Environment.results().resolve(test.getSimpleName()));
            UnitResult result = run(test, scope, reports);
            result.write(reports);
            failed |= result.failed();
        }
        SharedPair.Network.close();
        System.exit(failed ? 1 : 0); // whatever threads a failed test has left
    }

    private static UnitResult run(Class<?> test, Scope scope, Path reports) {
        long begun = System.nanoTime();
        Configuration configuration = Environment.configuration();
        // A benchmark has a lab to itself, and its needs may depend on variables.
        if (test.getName().endsWith("IT")) {
            Need.restrictTo(TestClasses.needs(test, TestClasses.methods(test, scope, configuration)));
        }
        ClassOutcome outcome = new ClassOutcome(test.getSimpleName(), OUTPUT);
        TestClasses.LAUNCHER.execute(
                TestClasses.request(test, scope, configuration),
                new LegacyXmlReportGeneratingListener(reports, OUTPUT),
                outcome);
        UnitResult result = outcome.result((System.nanoTime() - begun) / 1e9);

        List<String> agents = AgentCensus.take();
        OUTPUT.println("agents of " + test.getSimpleName() + ": " + agents);
        if (configuration == Configuration.MAIN
                && !result.failed()
                && !agents.isEmpty()
                && !agents.contains(AgentCensus.MAIN)) {
            return new UnitResult(
                    UnitResult.Status.BROKEN, result.seconds(), "no agent had the main configuration: " + agents);
        }
        return result;
    }
}
