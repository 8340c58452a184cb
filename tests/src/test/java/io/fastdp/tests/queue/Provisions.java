package io.fastdp.tests.queue;

import com.google.common.collect.Iterables;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Provides the kernels and needs of a run in the background, while the units that lack nothing already run. It provides
 * one at a time, because neither apt nor Maven can download twice at once.
 */
final class Provisions {
    /** The exit status with which {@code scripts/lib/provide} says that this machine lacks a tool or a privilege. */
    private static final int UNAVAILABLE = 77;

    private final Path logs;
    private final ChildProcesses children;
    private final Map<Enum<?>, String> provided = new ConcurrentHashMap<>();
    private final Map<Enum<?>, UnitResult> refused = new ConcurrentHashMap<>();

    private Provisions(Path logs, ChildProcesses children) {
        this.logs = logs;
        this.children = children;
    }

    /** Starts to provide what these units need. The file {@code provided/done} appears among the reports afterwards. */
    static Provisions start(List<Unit> units, Path reports, ChildProcesses children) throws IOException {
        Provisions provisions = new Provisions(Files.createDirectories(reports.resolve("provided")), children);
        List<Enum<?>> all = Stream.<Enum<?>>concat(
                        units.stream().map(unit -> unit.setting().kernel()).sorted(),
                        units.stream().flatMap(unit -> unit.needs().stream()).sorted())
                .distinct()
                .toList();
        Thread thread = new Thread(() -> provisions.provideAll(all), "provisions");
        thread.setDaemon(true);
        thread.start();
        return provisions;
    }

    private void provideAll(List<Enum<?>> all) {
        try {
            for (Enum<?> each : all) {
                provide(each);
            }
            Files.writeString(logs.resolve("done"), "");
        } catch (IOException | InterruptedException e) {
            all.stream()
                    .filter(each -> !provided.containsKey(each))
                    .forEach(each ->
                            refused.putIfAbsent(each, new UnitResult(UnitResult.Status.BROKEN, 0, e.toString())));
        }
    }

    private void provide(Enum<?> what) throws IOException, InterruptedException {
        String name = what instanceof LabKernel ? "kernel-" + what : what.toString();
        Path log = logs.resolve(name + ".log");
        // Most units wait for a kernel, and its probe has a timeout.
        List<String> command = what instanceof LabKernel
                ? List.of("scripts/lib/provide", name)
                : List.of("scripts/lib/low-priority", "scripts/lib/provide", name);
        Process process = children.start(
                new ProcessBuilder(command).redirectInput(new File("/dev/null")).redirectError(log.toFile()));
        if (!process.waitFor(15, TimeUnit.SECONDS)) {
            System.out.println("providing " + name + ", see " + log);
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        int status = process.waitFor();
        List<String> messages = new String(Files.readAllBytes(log), StandardCharsets.UTF_8)
                .lines()
                .toList();
        String last = Iterables.getLast(messages, "");
        if (status == 0) {
            if (what instanceof LabKernel) {
                // These say why a slower kernel was chosen.
                messages.forEach(System.out::println);
            }
            provided.put(what, output);
        } else if (status == UNAVAILABLE) {
            refused.put(what, new UnitResult(UnitResult.Status.SKIPPED, 0, last));
        } else {
            refused.put(
                    what,
                    new UnitResult(
                            UnitResult.Status.BROKEN, 0, "cannot provide %s, see %s: %s".formatted(name, log, last)));
        }
    }

    boolean areReadyFor(Unit unit) {
        return demands(unit).allMatch(provided::containsKey);
    }

    /** Returns the result of a unit that can never start. */
    Optional<UnitResult> refusal(Unit unit) {
        return demands(unit)
                .flatMap(each -> Stream.ofNullable(refused.get(each)))
                .findFirst();
    }

    private static Stream<Enum<?>> demands(Unit unit) {
        return Stream.concat(Stream.of(unit.setting().kernel()), unit.needs().stream());
    }

    /** Returns the kernel that this machine uses for the unit, as far as that has been decided. */
    LabKernel kernel(Unit unit) {
        LabKernel demand = unit.setting().kernel();
        return RunOptions.choice(LabKernel.values(), provided.getOrDefault(demand, demand.toString()));
    }

    /** Returns the variables with the locations of a unit's needs. */
    Map<String, String> variables(Unit unit) {
        return unit.needs().stream().collect(Collectors.toMap(Need::variable, need -> provided.getOrDefault(need, "")));
    }
}
