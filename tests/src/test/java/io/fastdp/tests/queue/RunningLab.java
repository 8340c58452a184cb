package io.fastdp.tests.queue;

import com.google.common.base.Stopwatch;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A process of {@code scripts/lab} that runs units with one setting.
 *
 * @param unfinished the units without a result, in the order in which they run
 * @param current measures the time of the first of them
 */
record RunningLab(Process process, Admission.Place place, Deque<Unit> unfinished, Path log, Stopwatch current) {
    private static final Duration TIMEOUT = Duration.ofHours(4);

    /** The exit status of {@code scripts/lab} for user-mode Linux that stopped outside the code which fastdp programs. */
    private static final int CRASH_OUTSIDE_NETWORKING = 123;

    /** Enough for the kernel's last messages, which {@code scripts/lab} appends to the log. */
    private static final int LAST_LINES = 45;

    static RunningLab start(
            List<Unit> units, Admission.Place place, Provisions provisions, Path reports, ChildProcesses children)
            throws IOException, InterruptedException {
        Unit.Setting setting = units.get(0).setting();
        Path directory = Files.createDirectories(setting.directory(reports));
        Path log = directory.resolve(units.get(0).test().getSimpleName() + ".log");
        List<String> command = new ArrayList<>();
        place.processor().ifPresent(number -> command.addAll(List.of("taskset", "-c", String.valueOf(number))));
        command.addAll(
                List.of("scripts/lab", "--kernel", place.kernel().toString(), "--results", directory.toString()));
        // A guest's memory also holds all files that are written, such as the disks of hosts and their images.
        if (units.stream()
                .anyMatch(unit -> !Collections.disjoint(unit.needs(), Set.of(Need.IMAGE, Need.SYSTEMD_ROOT)))) {
            command.addAll(List.of("--mem", "8G"));
        }
        command.addAll(List.of("--timeout", String.valueOf(TIMEOUT.toSeconds()), "--", "scripts/lib/run-e2e"));
        units.forEach(unit -> command.add(unit.test().getName()));

        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(new File("/dev/null"))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        Map<String, String> variables = builder.environment();
        units.forEach(unit -> variables.putAll(provisions.variables(unit)));
        variables.put("FASTDP_E2E_CONFIGURATION", setting.configuration().toString());
        variables.put(Environment.SCOPE_VARIABLE, setting.scope().toString());
        setting.seed().ifPresent(seed -> variables.put("FASTDP_E2E_SEED", String.valueOf(seed)));
        return new RunningLab(children.start(builder), place, new ArrayDeque<>(units), log, Stopwatch.createStarted());
    }

    /** Requires that the process has ended. */
    boolean hasCrashedOutsideNetworking() {
        return process.exitValue() == CRASH_OUTSIDE_NETWORKING;
    }

    /** Returns the log's last lines, indented. */
    List<String> endOfLog() throws IOException {
        List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                .indent(4)
                .lines()
                .toList();
        return lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size());
    }

    /** Returns the result of the first unfinished unit once it has one. The caller then removes that unit. */
    Optional<UnitResult> nextResult(Path reports) throws IOException {
        Path directory = unfinished.element().directory(reports);
        Optional<UnitResult> result = UnitResult.read(directory);
        if (result.isEmpty() || !Set.of(LabKernel.QEMU, LabKernel.NEWEST).contains(place.kernel())) {
            return result;
        }
        // The clock of an emulated guest runs slower than this machine's.
        UnitResult timed = new UnitResult(
                result.get().status(),
                current.elapsed().toMillis() / 1e3,
                result.get().remark());
        current.reset().start();
        timed.write(directory);
        return Optional.of(timed);
    }
}
