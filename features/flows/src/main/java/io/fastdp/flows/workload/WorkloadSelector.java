package io.fastdp.flows.workload;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.TreeMultimap;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.LabelSelector.Operator;
import io.fastdp.policy.model.LabelSelector.Requirement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A label selector that matches the pods of one workload, and as few others as their labels permit. Immutable.
 *
 * @param alsoMatched the other workloads that no label tells apart from this one
 */
public record WorkloadSelector(String namespace, LabelSelector labels, List<Workload> alsoMatched) {
    /** The keys that Kubernetes and Argo Rollouts put on every pod of one kind of controller, and on no other. */
    private static final List<String> CONTROLLER_KEYS = List.of(
            "batch.kubernetes.io/job-name",
            "job-name",
            "pod-template-hash",
            "rollouts-pod-template-hash",
            "statefulset.kubernetes.io/pod-name",
            "pod-template-generation");

    /** Returns empty if the workload has no label by which it can be selected. */
    static Optional<WorkloadSelector> of(Workload workload, WorkloadCatalog catalog) {
        Map<String, String> own = workload.selectableLabels();
        Map<String, String> chosen = identifying(workload, own);
        if (chosen.isEmpty()) {
            return Optional.empty();
        }
        List<Workload> others = chosen.entrySet().stream()
                .map(label -> catalog.withLabel(workload.namespace(), label))
                .min(Comparator.comparingInt(Set::size))
                .orElseThrow()
                .stream()
                .filter(other -> !other.equals(workload) && hasPodWith(other, chosen))
                .toList();
        List<Workload> recurring = others.stream()
                .filter(other -> !catalog.isOneOff(other))
                .collect(Collectors.toCollection(ArrayList::new));
        own.forEach((key, value) -> {
            if (recurring.removeIf(other -> !hasPodWith(other, Map.of(key, value)))) {
                chosen.put(key, value);
            }
        });
        List<Requirement> requirements = new ArrayList<>();
        chosen.forEach((key, value) -> requirements.add(new Requirement(key, Operator.IN, List.of(value))));
        SetMultimap<String, String> excluded = TreeMultimap.create();
        List<Workload> alsoMatched = new ArrayList<>();
        for (Workload other : Iterables.filter(others, each -> hasPodWith(each, chosen))) {
            Optional<Map.Entry<String, String>> label = labelOnlyOf(other, workload);
            if (label.isPresent()) {
                excluded.put(label.get().getKey(), label.get().getValue());
            } else if (!catalog.isOneOff(other)) {
                byController(workload, other).ifPresentOrElse(requirements::add, () -> alsoMatched.add(other));
            }
        }
        excluded.asMap()
                .forEach((key, values) -> requirements.add(new Requirement(key, Operator.NOT_IN, List.copyOf(values))));
        return Optional.of(new WorkloadSelector(workload.namespace(), new LabelSelector(requirements), alsoMatched));
    }

    /**
     * Chooses the labels that name a workload, so that a workload which is added later does not inherit its rules. These
     * are the usual ones, or those whose values are parts of its name, or else all.
     */
    private static Map<String, String> identifying(Workload workload, Map<String, String> own) {
        Map<String, String> chosen = new TreeMap<>();
        Owner.NAME_KEYS.stream().filter(own::containsKey).findFirst().ifPresent(key -> chosen.put(key, own.get(key)));
        if (chosen.isEmpty() || workload.current().get(0).isRun()) {
            String name = "-" + workload.name() + "-";
            Set<String> named = Set.copyOf(chosen.values());
            chosen.putAll(Maps.filterValues(
                    own, value -> !named.contains(value) && name.contains("-" + value.replace('_', '-') + "-")));
        }
        chosen.putAll(chosen.isEmpty() ? own : Maps.filterKeys(own, Owner.PART_KEYS::contains));
        return chosen;
    }

    private static boolean hasPodWith(Workload workload, Map<String, String> labels) {
        return workload.current().stream()
                .anyMatch(pod -> pod.labels().entrySet().containsAll(labels.entrySet()));
    }

    private static Optional<Map.Entry<String, String>> labelOnlyOf(Workload other, Workload workload) {
        return other.lastingLabels().entrySet().stream()
                .filter(label -> workload.pods().stream()
                        .noneMatch(pod -> pod.labels().entrySet().contains(label)))
                .findFirst();
    }

    /** Tells workloads with the same labels apart by the kinds of their controllers, as for a Deployment and its migration Job. */
    private static Optional<Requirement> byController(Workload workload, Workload other) {
        Set<String> own =
                Workload.common(workload.current(), WorkloadSelector::keys).keySet();
        Set<String> theirs =
                Workload.common(other.current(), WorkloadSelector::keys).keySet();
        return Stream.concat(
                        CONTROLLER_KEYS.stream()
                                .filter(key -> own.contains(key) && !theirs.contains(key))
                                .map(key -> new Requirement(key, Operator.EXISTS, List.of())),
                        CONTROLLER_KEYS.stream()
                                .filter(key -> theirs.contains(key)
                                        && !own.contains(key)
                                        && !workload.kind().equals(Owner.UNKNOWN))
                                .map(key -> new Requirement(key, Operator.DOES_NOT_EXIST, List.of())))
                .findFirst();
    }

    private static Map<String, String> keys(FlowEnd pod) {
        return Maps.transformValues(pod.podLabels(), value -> "");
    }

    boolean matches(FlowEnd pod) {
        return labels.matches(pod.podLabels());
    }
}
