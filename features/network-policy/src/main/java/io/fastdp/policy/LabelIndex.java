package io.fastdp.policy;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.LabelSelector.Operator;
import io.fastdp.policy.model.LabelSelector.Requirement;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PortName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An index that quickly finds the nftables sets to which a pod may belong. Network policies define these sets by label
 * selectors or by named ports. Without the index, every selector would have to be evaluated for every pod. Confined to
 * one thread.
 *
 * <p>A set with a selector is stored under one label that the selector requires, so only the few pods with that label
 * find it. Of several such labels, it gets the one that has the fewest sets so far. A set of named ports is stored under the port names.
 *
 * @param <T> the type of the value that is stored for each set
 */
final class LabelIndex<T> {
    /** A requirement is indexed only if it has at most this many values. */
    private static final int MAX_VALUES = 8;

    /** A required property of a pod: a label, a label of its namespace, a port, or none. */
    private record Trait(Kind kind, String key, String value) {
        private enum Kind {
            LABEL,
            NAMESPACE_LABEL,
            PORT,
            NOTHING
        }

        static final Trait NONE = new Trait(Kind.NOTHING, "", "");

        static Trait of(PortName port) {
            return new Trait(Kind.PORT, port.protocol().name(), port.name());
        }
    }

    private final Map<Trait, Set<T>> byTrait = new HashMap<>();

    void add(PodSetDefinition id, T value) {
        List<Trait> chosen = choices(id).stream()
                .flatMap(all -> Collections.min(all, Comparator.comparingInt(this::load)).stream())
                .toList();
        chosen.forEach(trait ->
                byTrait.computeIfAbsent(trait, key -> new LinkedHashSet<>()).add(value));
    }

    private int load(List<Trait> traits) {
        int load = 0;
        for (Trait each : traits) {
            load += byTrait.getOrDefault(each, Set.of()).size();
        }
        return load;
    }

    void remove(PodSetDefinition id, T value) {
        for (Trait trait : Iterables.concat(Iterables.concat(choices(id)))) {
            byTrait.computeIfPresent(trait, (key, all) -> {
                all.remove(value);
                return all.isEmpty() ? null : all;
            });
        }
    }

    /** For each selector or port of a set, the lists of properties under which it can be stored. */
    private static List<List<List<Trait>>> choices(PodSetDefinition id) {
        List<List<List<Trait>>> choices = new ArrayList<>();
        if (id instanceof PodSetDefinition.Selected selected) {
            for (PodSelector each : selected.any()) {
                List<List<Trait>> any = traits(each.pods(), Trait.Kind.LABEL);
                if (any.isEmpty()) {
                    any = traits(each.namespaces(), Trait.Kind.NAMESPACE_LABEL);
                }
                choices.add(any.isEmpty() ? List.of(List.of(Trait.NONE)) : any);
            }
        } else if (id instanceof PodSetDefinition.Named named) {
            named.any().forEach(port -> choices.add(List.of(List.of(Trait.of(port)))));
        }
        return choices;
    }

    /** For each requirement that lists values, the properties of which a pod must have one. */
    private static List<List<Trait>> traits(LabelSelector selector, Trait.Kind kind) {
        List<List<Trait>> all = new ArrayList<>();
        for (Requirement each : selector.requirements()) {
            if (each.operator() == Operator.IN
                    && !each.values().isEmpty()
                    && each.values().size() <= MAX_VALUES) {
                all.add(Lists.transform(each.values(), value -> new Trait(kind, each.key(), value)));
            }
        }
        return all;
    }

    /** Like {@link #candidates(ActivePod)}, for entries that select pods only by their own labels. */
    List<T> candidates(Map<String, String> labels) {
        List<T> found = new ArrayList<>(byTrait.getOrDefault(Trait.NONE, Set.of()));
        labels.forEach((key, value) -> find(Trait.Kind.LABEL, key, value, found));
        return found;
    }

    /** All entries that may match the pod, and some that do not. */
    Collection<T> candidates(ActivePod member) {
        List<T> found = candidates(member.pod().labels());
        member.namespace()
                .map(Namespace::labels)
                .orElse(Map.of())
                .forEach((key, value) -> find(Trait.Kind.NAMESPACE_LABEL, key, value, found));
        for (Pod.Port port : member.pod().ports()) {
            found.addAll(byTrait.getOrDefault(Trait.of(port.name()), Set.of()));
        }
        return found;
    }

    private void find(Trait.Kind kind, String key, String value, List<T> found) {
        found.addAll(byTrait.getOrDefault(new Trait(kind, key, value), Set.of()));
    }
}
