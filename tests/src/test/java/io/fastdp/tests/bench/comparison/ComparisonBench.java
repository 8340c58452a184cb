package io.fastdp.tests.bench.comparison;

import io.fastdp.tests.bench.Figures;
import io.fastdp.tests.bench.Subject;
import io.fastdp.tests.bench.comparison.BarChart.Bar;
import io.fastdp.tests.bench.comparison.BarChart.Panel;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Compares fastdp's data paths with hand-built equivalents of flannel's, and saves a chart and a table. */
// To add a data path, add constants to Network and Candidate. To add a kind of measurement, add one to Measure.
// Ratio lists the rows of the table and their goals.
@OnKernel(LabKernel.ANY)
class ComparisonBench {

    /** In these rounds, the JIT compilers of the benchmark and of sleeve's agents are still at work. */
    private static final int WARM_UP_ROUNDS = 10;

    private final Selection selection = Selection.parse(System.getenv().getOrDefault(Selection.VARIABLE, ""));
    private final Map<Candidate, Ends> paths = new EnumMap<>(Candidate.class);

    @Test
    void dataPathsInTurns() throws IOException {
        String machine = Machine.describe();
        Map<Measure, Map<Candidate, Samples>> results = new EnumMap<>(Measure.class);
        try (Lab lab = Lab.open();
                Traffic traffic = new Traffic(lab.directory("traffic"))) {
            KubernetesNodes nodes = new KubernetesNodes(lab);
            selection.candidates().forEach(candidate -> paths.put(candidate, nodes.connect(candidate)));
            nodes.awaitGuardHooks();
            for (Measure measure : selection.measures()) {
                lab.nodes().forEach(measure::prepareCard);
                results.put(measure, sampleInTurns(measure, traffic));
                record(measure, results.get(measure));
            }
        }
        Files.writeString(Environment.results().resolve("comparison.md"), RatioTable.markdown(results));
        if (selection.isComplete()) {
            Files.writeString(Environment.results().resolve("headlines.md"), Headlines.markdown(results));
        }
        chart(results, machine).save(Environment.results());
    }

    private BarChart chart(Map<Measure, Map<Candidate, Samples>> results, String machine) {
        List<Panel> panels = results.keySet().stream()
                .filter(Measure::isInChart)
                .map(measure -> panel(measure, results.get(measure)))
                .toList();
        List<String> notes = List.of(
                "Bars are medians of interleaved rounds (streams: %d, others: %d); whiskers span the middle half of the rounds."
                        .formatted(selection.rounds(Measure.STREAM_OFFLOAD), selection.rounds(Measure.UDP)),
                "Small packets have 64 bytes of payload; kpps is 1000 packets per second. A round trip carries one byte each way.",
                "Nodes are network namespaces on one machine; their network cards are veth devices.",
                "Hand-built paths imitate what other products configure. The products themselves did not run.",
                "The data path openvswitch and encryption by the kernel are not part of this comparison.",
                "Machine: " + machine + ".");
        return new BarChart("Traffic between containers on two nodes", panels, notes);
    }

    private Map<Candidate, Samples> sampleInTurns(Measure measure, Traffic traffic) throws IOException {
        return Rounds.sample(
                paths.keySet(),
                WARM_UP_ROUNDS,
                selection.rounds(measure),
                candidate -> measure.sample(traffic, paths.get(candidate)));
    }

    private static void record(Measure measure, Map<Candidate, Samples> results) {
        String prefix = measure.label() + ": ";
        results.forEach((candidate, samples) ->
                Figures.record(Subject.COMPARISON, prefix + candidate.label(), samples.median(), measure.unit()));
        for (Ratio ratio : Ratio.among(results.keySet())) {

            String what = prefix + ratio.candidate().label() + " / "
                    + ratio.reference().label();
            Rounds.recordRatio(what, ratio.percent(results), ratio.goal(measure));
        }
    }

    private static Panel panel(Measure measure, Map<Candidate, Samples> results) {
        List<Bar> bars = results.keySet().stream()
                .filter(Candidate::isInChart)
                .map(candidate -> bar(candidate, results.get(candidate)))
                .toList();
        return new Panel(measure.heading(), bars);
    }

    private static Bar bar(Candidate candidate, Samples samples) {
        return new Bar(
                candidate.label(), candidate.style(), samples.median(), samples.quantile(0.25), samples.quantile(0.75));
    }
}
