package io.fastdp.tests.lab;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs {@code fastdp doctor} on healthy nodes, and asserts that it reports nothing but high load. */
public final class DoctorRuns {
    /** The start of the doctor's output if it finds no fault. */
    public static final String HEALTHY = "Nothing is wrong";

    private static final String TIMED_OUT = "Some checks timed out";
    private static final String FINDING = "(critical|error|warning): .*";
    private static final String LOAD = ", so (the agent|it) responds slowly";
    private static final Duration QUIET_INTERVAL = Duration.ofSeconds(30);

    private DoctorRuns() {}

    /** Returns the doctor's findings, except those about high load and the timeouts that it causes. */
    public static String findings(CommandResult outcome) {
        return findings(outcome.output());
    }

    public static String findings(String output) {
        String found = output.replaceFirst("^" + TIMED_OUT, HEALTHY + " but timeouts");
        String others = found.replaceAll("(?m)^warning: .*" + LOAD + ".*(?:\\R {4}.*)*\\R?", "");
        boolean onlyLoad = !others.equals(found) && (others.isEmpty() || others.startsWith("note: "));
        return onlyLoad ? HEALTHY + "\n" + others : others;
    }

    /** Repeats the doctor until it prints a note. It has none if an overloaded agent does not send its report in time. */
    public static String findingsWithNotes(Supplier<CommandResult> doctor) {
        AtomicReference<CommandResult> last = new AtomicReference<>();
        Await.until("a note", Lab.COMMAND_LIMIT, last::toString, () -> {
            last.set(doctor.get());
            return last.get().output().contains("note: ");
        });
        return findings(last.get());
    }

    /** Returns the first line of each finding that is neither a note nor about high load. */
    public static Stream<String> faults(CommandResult outcome) {
        return findings(outcome).lines().filter(line -> line.matches(FINDING));
    }

    /** Runs the doctor on each node in turn. */
    public static void expectNoFault(int runs, List<Node> nodes, String... more) {
        List<String> faults = new ArrayList<>();
        for (int run = 0; run < runs; run++) {
            Node node = nodes.get(run % nodes.size());
            List<String> command = new ArrayList<>(List.of(
                    "doctor",
                    "--host-root=" + node.lab().directory("host"),
                    "--db-prefix=" + node.lab().directory(node.name()).resolve("weave")));
            command.addAll(List.of(more));
            CommandResult outcome = node.fastdp(command.toArray(String[]::new));
            faults(outcome).forEach(faults::add);
            assertThat(outcome.status()).as(outcome::toString).isLessThan(2);
        }
        assertThat(faults).as("faults in " + runs + " runs").isEmpty();
    }

    /**
     * Asserts that the doctor has no finding and no note on two nodes, once or for as long as {@code
     * FASTDP_E2E_QUIET_MINUTES} says. It does nothing on a kernel without IPsec, about which the doctor rightly has advice.
     *
     * @param doctor returns the doctor's output on the node with this number
     */
    public static void expectNoNote(IntFunction<String> doctor) {
        if (!Environment.encrypts()) {
            return;
        }
        Duration duration = Duration.ofMinutes(Environment.number("FASTDP_E2E_QUIET_MINUTES", 0));
        Stopwatch elapsed = Stopwatch.createStarted();
        while (true) {
            for (int node = 1; node <= 2; node++) {
                String output = doctor.apply(node);
                System.out.print(output);
                assertThat(findings(output)).startsWith(HEALTHY).doesNotContain("note:");
            }
            if (elapsed.elapsed().compareTo(duration) >= 0) {
                return;
            }
            Await.pause(QUIET_INTERVAL);
        }
    }

    /** Starts a busy loop for each CPU, which runs until the lab is closed. */
    public static void keepBusy(Lab lab) {
        for (int number = 0; number < Runtime.getRuntime().availableProcessors(); number++) {
            lab.startOutside("busy", "sh", "-c", "while :; do :; done");
        }
    }
}
