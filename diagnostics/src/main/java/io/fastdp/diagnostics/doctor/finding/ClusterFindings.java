package io.fastdp.diagnostics.doctor.finding;

import io.fastdp.diagnostics.doctor.finding.Finding.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Merges the faults that {@code fastdp doctor} found on several nodes, so that a fault that several nodes share is
 * listed once. Confined to one thread.
 */
public final class ClusterFindings {
    private final Map<Key, Shared> all = new LinkedHashMap<>();

    private record Key(Severity severity, String what, String toDo) {}

    /**
     * A finding and the nodes that have it.
     *
     * @param here whether this node is among them
     * @param others names of the others
     */
    public record Shared(Finding finding, boolean here, List<String> others) {}

    /** Adds a finding of this node. Call it before adding those of other nodes. */
    public void add(Finding finding) {
        all.putIfAbsent(key(finding), new Shared(finding, true, new ArrayList<>()));
    }

    /** Adds a finding of another node. */
    public void add(String node, Finding finding) {
        all.computeIfAbsent(key(finding), key -> new Shared(finding, false, new ArrayList<>()))
                .others()
                .add(node);
    }

    private static Key key(Finding finding) {
        return new Key(finding.severity(), finding.what(), finding.toDo());
    }

    /** Returns the findings, the most severe first. */
    public List<Shared> list() {
        return all.values().stream()
                .sorted(Comparator.comparing(shared -> shared.finding().severity()))
                .toList();
    }
}
