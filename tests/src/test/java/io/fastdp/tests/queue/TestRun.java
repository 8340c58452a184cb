package io.fastdp.tests.queue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The part of {@code scripts/test} that runs end-to-end tests. Its working directory is the project's root. */
final class TestRun {
    private TestRun() {}

    /**
     * Ends with status 0 if every unit got a result, even a failure.
     *
     * @param arguments the directory for reports, followed by the {@link RunOptions}
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try {
            run(Path.of(arguments[0]), RunOptions.parse(List.of(arguments).subList(1, arguments.length)));
        } catch (IllegalArgumentException e) {
            System.err.println("test: " + e.getMessage());
            System.exit(2);
        }
    }

    private static void run(Path reports, RunOptions options) throws IOException, InterruptedException {
        Durations durations = new Durations(Files.readAllLines(Path.of("tests/durations.txt")));
        List<Unit> units = durations.shard(RunPlanner.plan(options, System.getenv()), options.shard());
        if (options.listOnly()) {
            units.forEach(
                    unit -> System.out.printf(Locale.ROOT, "%5d s  %s %s%n", durations.of(unit), unit, unit.needs()));
            return;
        }
        List<Unit> left = new ArrayList<>();
        for (Unit unit : units) {
            // A resumed run has kept only the results that still count.
            UnitResult.read(unit.directory(reports))
                    .ifPresentOrElse(kept -> durations.record(unit, kept.seconds()), () -> left.add(unit));
        }
        ChildProcesses children = new ChildProcesses();
        Runtime.getRuntime().addShutdownHook(new Thread(children::terminate));
        new LabQueue(left, durations, reports, children).run();
    }
}
