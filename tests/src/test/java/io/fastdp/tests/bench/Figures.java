package io.fastdp.tests.bench;

import io.fastdp.tests.lab.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** Records benchmark results. Each is a line of JSON in the results directory, which {@link FigureTable} reads. */
public final class Figures {

    static final String FILE = "figures.jsonl";

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The 95 % confidence interval of a figure. */
    public record Interval(double low, double high) {}

    private Figures() {}

    /** A figure without a goal. */
    public static void record(Subject subject, String what, double measured, String unit) {
        write(figure(subject, what, measured, unit, ""));
    }

    public static void record(Subject subject, String what, double measured, String unit, Goal goal) {
        write(figure(subject, what, measured, unit, goal.toString()).put("met", goal.isMetBy(measured)));
    }

    /** A percentage that was estimated from many samples. */
    public static void recordPercent(
            Subject subject, String what, double measured, Interval confidence, Optional<Goal> goal) {
        ObjectNode figure =
                figure(subject, what, measured, "%", goal.map(Goal::toString).orElse(""));
        goal.ifPresent(present -> figure.put("met", present.isMetBy(measured)));
        write(figure.put("low", confidence.low()).put("high", confidence.high()));
    }

    private static ObjectNode figure(Subject subject, String what, double measured, String unit, String goal) {
        if (!Double.isFinite(measured)) {
            throw new AssertionError(what + ": measured " + measured);
        }
        return JSON.createObjectNode()
                .put("subject", subject.name())
                .put("what", what)
                .put("measured", measured)
                .put("unit", unit)
                .put("goal", goal)
                .put("kernel", System.getenv().getOrDefault("FASTDP_LAB_KERNEL", "host"));
    }

    private static void write(ObjectNode figure) {
        try {
            Files.writeString(
                    Environment.results().resolve(FILE),
                    figure + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
