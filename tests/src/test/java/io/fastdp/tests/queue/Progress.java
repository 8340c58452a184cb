package io.fastdp.tests.queue;

import io.fastdp.tests.lab.run.LabKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Prints the result of each unit. What JUnit's reports cannot tell {@code scripts/test} goes into the files {@code
 * broken}, {@code repeated} and {@code skipped}, one unit per line.
 */
final class Progress {
    private static final int SLOWEST = 5;

    private final int count;
    private final double plannedSeconds;
    private final Durations durations;
    private final Path reports;
    private final long begun = System.nanoTime();
    private final Map<String, Double> taken = new HashMap<>();
    private int finished;
    private double finishedSeconds;

    Progress(List<Unit> units, Durations durations, Path reports) {
        this.count = units.size();
        this.plannedSeconds = units.stream().mapToInt(durations::of).sum();
        this.durations = durations;
        this.reports = reports;
    }

    void report(Unit unit, LabKernel kernel, UnitResult result) throws IOException {
        String label = label(unit, kernel);
        taken.put(label, result.seconds());
        finished++;
        finishedSeconds += durations.of(unit);
        System.out.printf(Locale.ROOT, "%3d of %d: %s %s%s%n", finished, count, label, result, estimate());
        if (result.status() == UnitResult.Status.PASSED) {
            durations.record(unit, result.seconds());
            Files.write(reports.resolve("durations.txt"), durations.lines());
        } else if (result.status() == UnitResult.Status.BROKEN) {
            append("broken", "failed: " + label + ": " + result.remark());
        }
    }

    /** Reports a unit that could not start. */
    void reportRefusal(Unit unit, LabKernel kernel, UnitResult result) throws IOException {
        report(unit, kernel, result);
        if (!result.failed()) {
            append("skipped", unit.name() + ": " + result.remark());
        }
    }

    /** Reports a unit that runs again, because user-mode Linux crashed under it. */
    void reportCrash(Unit unit, LabKernel kernel, List<String> log) throws IOException {
        String line = "repeated: " + label(unit, kernel) + ": user-mode Linux crashed outside networking";
        System.out.println(line);
        log.forEach(System.out::println);
        append("repeated", line);
    }

    private static String label(Unit unit, LabKernel kernel) {
        return "%s [%s, %s]".formatted(unit.name(), unit.setting().configuration(), kernel);
    }

    private String estimate() {
        // The first results are too small a sample.
        if (finishedSeconds < plannedSeconds / 5) {
            return "";
        }
        double minutes = (System.nanoTime() - begun) / 60e9;
        return ", about %.0f min left".formatted(minutes * (plannedSeconds - finishedSeconds) / finishedSeconds);
    }

    private void append(String file, String line) throws IOException {
        Files.write(reports.resolve(file), List.of(line), StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    void printSlowest() {
        if (taken.size() <= SLOWEST) {
            return;
        }
        System.out.println("slowest:");
        taken.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(SLOWEST)
                .forEach(each -> System.out.printf(Locale.ROOT, "%6.0f s  %s%n", each.getValue(), each.getKey()));
    }
}
