package io.fastdp.tests.queue;

import com.sun.management.OperatingSystemMXBean;
import io.fastdp.tests.lab.run.LabKernel;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Runs units in concurrent labs, in the given order as far as their needs and the processors allow. */
final class LabQueue {
    private static final long BYTES_PER_LAB = 2L << 30;

    /** A lab takes some seconds to start, so it runs several short units. It takes fewer as the queue gets shorter. */
    private static final int LEAST_BATCH_SECONDS = 30;

    private static final int MOST_BATCH_SECONDS = 300;

    /** The file that {@code scripts/test} keeps among the reports while the unit tests run. */
    private static final String UNIT_TESTS_RUNNING = "unit-tests-running";

    private final List<Unit> waiting;
    private final List<RunningLab> labs = new ArrayList<>();

    /** The units that a crash of user-mode Linux has interrupted. Each gets one more attempt. */
    private final Set<Unit> repeated = new HashSet<>();

    private final Durations durations;
    private final Path reports;
    private final ChildProcesses children;
    private final Provisions provisions;
    private final Progress progress;
    private final Processors processors = new Processors();
    private final Admission admission;

    LabQueue(List<Unit> units, Durations durations, Path reports, ChildProcesses children) throws IOException {
        this.waiting = new ArrayList<>(units);
        this.durations = durations;
        this.reports = reports;
        this.children = children;
        this.progress = new Progress(units, durations, reports);
        long memory =
                ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
        this.admission = new Admission(processors.usable(), (int) Math.max(2, memory / BYTES_PER_LAB));
        this.provisions = Provisions.start(units, reports, children);
    }

    /** Returns when every unit has a result. */
    void run() throws IOException, InterruptedException {
        while (!waiting.isEmpty() || !labs.isEmpty()) {
            Thread.sleep(1000);
            processors.sample();
            for (RunningLab lab : List.copyOf(labs)) {
                collect(lab);
            }
            dropRefused();
            // Guests share a processor only if nothing else can use the spare time.
            while (admission.hasRoom(labs.size(), processors::spareShare) && (startNext(false) || startNext(true))) {
                processors.forget();
            }
        }
        progress.printSlowest();
    }

    private void collect(RunningLab lab) throws IOException {
        boolean ended = !lab.process().isAlive();
        while (!lab.unfinished().isEmpty()) {
            Optional<UnitResult> result = lab.nextResult(reports);
            if (result.isEmpty()) {
                break;
            }
            progress.report(lab.unfinished().remove(), lab.place().kernel(), result.get());
        }
        if (!ended) {
            return;
        }
        labs.remove(lab);
        if (lab.unfinished().isEmpty()) {
            return;
        }
        if (lab.hasCrashedOutsideNetworking() && repeated.add(lab.unfinished().element())) {
            progress.reportCrash(lab.unfinished().element(), lab.place().kernel(), lab.endOfLog());
        } else {
            String remark = "its lab ended with status %d, see %s"
                    .formatted(lab.process().exitValue(), lab.log());
            progress.report(
                    lab.unfinished().remove(),
                    lab.place().kernel(),
                    new UnitResult(UnitResult.Status.BROKEN, 0, remark));
            lab.endOfLog().forEach(System.out::println);
        }
        waiting.addAll(0, lab.unfinished());
    }

    private void dropRefused() throws IOException {
        for (Unit unit : List.copyOf(waiting)) {
            Optional<UnitResult> refusal = provisions.refusal(unit);
            if (refusal.isPresent()) {
                waiting.remove(unit);
                progress.reportRefusal(unit, provisions.kernel(unit), refusal.get());
            }
        }
    }

    private boolean startNext(boolean mayShare) throws IOException, InterruptedException {
        List<Admission.Place> taken = labs.stream().map(RunningLab::place).toList();
        boolean unitTestsRun = Files.exists(reports.resolve(UNIT_TESTS_RUNNING));
        List<Unit> ready = waiting.stream()
                .filter(provisions::areReadyFor)
                .filter(unit -> !unitTestsRun || admission.fitsBesideUnitTests(provisions.kernel(unit), taken))
                .sorted(Comparator.comparing(unit -> Admission.Priority.of(provisions.kernel(unit), unit.needs())))
                .toList();
        for (Unit unit : ready) {
            Optional<Admission.Place> place = admission.place(provisions.kernel(unit), unit.needs(), taken, mayShare);
            if (place.isPresent()) {
                List<Unit> batch = batch(unit, ready);
                waiting.removeAll(batch);
                labs.add(RunningLab.start(batch, place.get(), provisions, reports, children));
                return true;
            }
        }
        return false;
    }

    private List<Unit> batch(Unit first, List<Unit> ready) {
        int share = waiting.stream().mapToInt(durations::of).sum()
                / (4 * admission.processors().size());
        int left = Math.max(LEAST_BATCH_SECONDS, Math.min(MOST_BATCH_SECONDS, share));
        List<Unit> candidates = new ArrayList<>(ready);
        candidates.removeIf(unit -> !unit.setting().equals(first.setting()));
        // The lab's place was chosen for the needs of its first unit.
        if (provisions.kernel(first) != LabKernel.HOST) {
            candidates.removeIf(unit -> !first.needs().containsAll(Admission.demanding(unit.needs())));
        }
        List<Unit> batch = new ArrayList<>();
        while (left > 0 && !candidates.isEmpty()) {
            Unit next = batch.isEmpty()
                    ? first
                    : candidates.stream()
                            .filter(batch.get(batch.size() - 1)::sharesPairWith)
                            .findFirst()
                            .orElse(candidates.get(0));
            candidates.remove(next);
            batch.add(next);
            left -= durations.of(next);
        }
        return batch;
    }
}
