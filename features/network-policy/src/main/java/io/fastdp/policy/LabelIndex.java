package io.fastdp.policy;

import io.fastdp.policy.model.LabelSelector;
import io.fastdp.policy.model.LabelSelector.Operator;
import io.fastdp.policy.model.LabelSelector.Requirement;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PortName;
import java.util.ArrayList;
import java.util.Collection;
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
 * find it. A set of named ports is stored under the port names.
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
        traits(id)
                .forEach(trait -> byTrait.computeIfAbsent(trait, key -> new LinkedHashSet<>())
                        .add(value));
    }

    void remove(PodSetDefinition id, T value) {
        for (Trait trait : traits(id)) {
            byTrait.computeIfPresent(trait, (key, all) -> {
                all.remove(value);
                return all.isEmpty() ? null : all;
            });
        }
    }

    private static Set<Trait> traits(PodSetDefinition id) {
        Set<Trait> traits = new LinkedHashSet<>();
        if (id instanceof PodSetDefinition.Selected selected) {
            for (PodSelector each : selected.any()) {
                List<Trait> any = traits(each.pods(), Trait.Kind.LABEL);
                if (any.isEmpty()) {
                    any = traits(each.namespaces(), Trait.Kind.NAMESPACE_LABEL);
                }
                traits.addAll(any.isEmpty() ? List.of(Trait.NONE) : any);
            }
        } else if (id instanceof PodSetDefinition.Named named) {
            named.any().forEach(port -> traits.add(Trait.of(port)));
        }
        return traits;
    }

    /** The properties of which a pod must have one; none if the selector requires no value. */
    private static List<Trait> traits(LabelSelector selector, Trait.Kind kind) {
        for (Requirement each : selector.requirements()) {
            if (each.operator() == Operator.IN && each.values().size() <= MAX_VALUES) {
                return each.values().stream()
                        .map(value -> new Trait(kind, each.key(), value))
                        .toList();
            }
        }
        return List.of();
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
