package io.fastdp.tests.lab.faultplan;

import io.fastdp.tests.lab.faultplan.cluster.Feature;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A cluster and the steps that happen to it, such as {@code nodes 3 ebpf; fill; check; restart 2 kill; check}. A plan
 * fixes the order of the steps, but not their timing.
 *
 * @param features the flags with which all agents start
 */
public record Plan(int nodes, Set<Feature> features, List<Step> steps) {
    /** Reads what {@link #toString} prints. */
    public static Plan parse(String text) {
        List<String> head = Words.split(text.replaceAll("(?s);.*", ""));
        if (head.size() < 2 || !head.get(0).equals("nodes")) {
            throw new IllegalArgumentException("a plan must begin with 'nodes NUMBER': " + text);
        }
        return new Plan(
                Integer.parseInt(head.get(1)),
                head.stream()
                        .skip(2)
                        .map(word -> Words.parse(Feature.class, word))
                        .collect(Collectors.toSet()),
                Step.parseAll(text.replaceFirst("[^;]*", "")));
    }

    @Override
    public String toString() {
        return "nodes " + nodes
                + features.stream()
                        .sorted()
                        .map(feature -> " " + Words.of(feature))
                        .collect(Collectors.joining())
                + steps.stream().map(step -> "; " + step).collect(Collectors.joining());
    }
}
