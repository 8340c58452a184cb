package io.fastdp.policy.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A Kubernetes label selector. All requirements must match, so an empty selector matches everything. Immutable, and
 * normalised: selectors with the same requirements are equal however they were written.
 */
public record LabelSelector(List<Requirement> requirements) {
    public static final LabelSelector EVERYTHING = new LabelSelector(List.of());

    public LabelSelector {
        requirements = requirements.stream().distinct().sorted().toList();
    }

    /** The operators of {@code matchExpressions}. */
    public enum Operator {
        IN,
        /** Also matches objects without the label. */
        NOT_IN,
        EXISTS,
        DOES_NOT_EXIST
    }

    /**
     * One condition.
     *
     * @param values sorted; none for {@code EXISTS} and {@code DOES_NOT_EXIST}
     */
    public record Requirement(String key, Operator operator, List<String> values) implements Comparable<Requirement> {
        public Requirement {
            SortedSet<String> sorted = new TreeSet<>(values);
            values = List.copyOf(sorted);
        }

        boolean matches(Map<String, String> labels) {
            String value = labels.get(key);
            return switch (operator) {
                case IN -> value != null && isListed(value);
                case NOT_IN -> value == null || !isListed(value);
                case EXISTS -> value != null;
                case DOES_NOT_EXIST -> value == null;
            };
        }

        private boolean isListed(String value) {
            return values.size() == 1 ? values.get(0).equals(value) : Collections.binarySearch(values, value) >= 0;
        }

        @Override
        public int compareTo(Requirement other) {
            int byKey = key.compareTo(other.key);
            if (byKey != 0) {
                return byKey;
            }
            int byOperator = operator.compareTo(other.operator);
            return byOperator != 0
                    ? byOperator
                    : Arrays.compare(values.toArray(String[]::new), other.values.toArray(String[]::new));
        }

        /** In the syntax of {@code kubectl -l}. */
        @Override
        public String toString() {
            return switch (operator) {
                case IN ->
                    values.size() == 1 ? key + "=" + values.get(0) : key + " in (" + String.join(",", values) + ")";
                case NOT_IN -> key + " notin (" + String.join(",", values) + ")";
                case EXISTS -> key;
                case DOES_NOT_EXIST -> "!" + key;
            };
        }
    }

    /** A selector for one value of a label. */
    public static LabelSelector of(String key, String value) {
        return new LabelSelector(List.of(new Requirement(key, Operator.IN, List.of(value))));
    }

    public boolean matches(Map<String, String> labels) {
        for (Requirement each : requirements) {
            if (!each.matches(labels)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Strings that identify this selector, for hashing. They are unambiguous because each list begins with its length.
     */
    List<String> parts() {
        List<String> parts = new ArrayList<>();
        parts.add(String.valueOf(requirements.size()));
        for (Requirement each : requirements) {
            parts.add(each.key());
            parts.add(each.operator().name());
            parts.add(String.valueOf(each.values().size()));
            parts.addAll(each.values());
        }
        return parts;
    }

    @Override
    public String toString() {
        return String.join(",", requirements.stream().map(Requirement::toString).toList());
    }
}
