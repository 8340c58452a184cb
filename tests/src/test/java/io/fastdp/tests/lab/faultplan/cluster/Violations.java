package io.fastdp.tests.lab.faultplan.cluster;

import io.fastdp.tests.lab.faultplan.cluster.Violation.Kind;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** Collects violations in their order, without repeats. */
public final class Violations {
    private final Set<Violation> all = new LinkedHashSet<>();

    public void add(Kind kind, String detail) {
        all.add(new Violation(kind, detail));
    }

    /** Adds a violation unless the condition holds, and returns the condition. */
    public boolean expect(boolean condition, Kind kind, String detail) {
        if (!condition) {
            add(kind, detail);
        }
        return condition;
    }

    public void addAll(Violations others) {
        all.addAll(others.all);
    }

    public void clear() {
        all.clear();
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public Set<Kind> kinds() {
        return all.stream().map(Violation::kind).collect(Collectors.toSet());
    }

    @Override
    public String toString() {
        return all.stream().map(Violation::toString).collect(Collectors.joining("\n"));
    }
}
