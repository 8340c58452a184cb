package io.fastdp.flows.report;

import com.google.common.collect.Collections2;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.flows.history.FlowEnd;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A label selector that matches the pods of one workload, and of no other known one with different labels. Immutable.
 *
 * @param excluded label values that only other workloads have
 */
record WorkloadSelector(String namespace, Map<String, String> labels, SetMultimap<String, String> excluded) {
    /**
     * The usual label keys, in the order of preference. The first ones name an application, and the others distinguish
     * its parts.
     */
    private static final List<String> USUAL = List.of(
            "app.kubernetes.io/name",
            "app",
            "k8s-app",
            "name",
            "run",
            "app.kubernetes.io/component",
            "component",
            "app.kubernetes.io/instance",
            "tier",
            "role");

    /**
     * The label keys whose values change with an upgrade or with a job's next run. They are used only if a workload has
     * no others.
     */
    private static final Pattern UNSTABLE = Pattern.compile("(.*/)?(version|chart|job-name)");

    /** Returns empty if the workload's pods have no label in common. */
    static Optional<WorkloadSelector> of(FlowEnd workload, Collection<FlowEnd> inNamespace) {
        List<FlowEnd> versions = inNamespace.stream()
                .filter(each ->
                        each.name().equals(workload.name()) && !each.labels().isEmpty())
                .toList();
        Map<String, String> common = new TreeMap<>(workload.labels());
        versions.forEach(each -> common.entrySet().retainAll(each.labels().entrySet()));
        Map<String, String> own = stable(common);
        List<Map<String, String>> others = inNamespace.stream()
                .filter(each -> !each.name().equals(workload.name()))
                .map(FlowEnd::labels)
                .collect(Collectors.toCollection(ArrayList::new));
        Map<String, String> chosen = new TreeMap<>();
        for (String key : Iterables.concat(USUAL, own.keySet())) {
            String value = own.get(key);
            if (value != null && (others.removeIf(each -> !value.equals(each.get(key))) || chosen.isEmpty())) {
                chosen.put(key, value);
            }
        }
        SetMultimap<String, String> excluded = TreeMultimap.create();
        others.forEach(other -> stable(other).entrySet().stream()
                .filter(label -> versions.stream()
                        .noneMatch(each -> each.labels().entrySet().contains(label)))
                .findFirst()
                .ifPresent(label -> excluded.put(label.getKey(), label.getValue())));
        return chosen.isEmpty()
                ? Optional.empty()
                : Optional.of(new WorkloadSelector(workload.namespace(), chosen, excluded));
    }

    private static Map<String, String> stable(Map<String, String> labels) {
        Map<String, String> rest =
                Maps.filterKeys(labels, key -> !UNSTABLE.matcher(key).matches());
        return rest.isEmpty() ? labels : rest;
    }

    boolean matches(FlowEnd end) {
        return end.namespace().equals(namespace)
                && end.labels().entrySet().containsAll(labels.entrySet())
                && Collections.disjoint(excluded.entries(), end.labels().entrySet());
    }

    /** The selector in YAML's flow style. */
    String yaml() {
        String expressions = excluded.asMap().entrySet().stream()
                .map(each -> "{key: " + scalar(each.getKey()) + ", operator: NotIn, values: "
                        + Collections2.transform(each.getValue(), WorkloadSelector::scalar) + "}")
                .collect(Collectors.joining(", "));
        return labels.entrySet().stream()
                        .map(each -> scalar(each.getKey()) + ": " + scalar(each.getValue()))
                        .collect(Collectors.joining(", ", "{matchLabels: {", "}"))
                + (excluded.isEmpty() ? "}" : ", matchExpressions: [" + expressions + "]}");
    }

    /** Quotes a text unless every YAML parser reads it as a string. */
    static String scalar(String text) {
        return text.matches("(?i)(?!(y|n|yes|no|on|off|true|false|null)$)[a-z][a-z0-9_./-]*")
                ? text
                : JsonWriter.compact(text);
    }
}
