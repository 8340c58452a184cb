package io.fastdp.flows.workload;

import io.fastdp.flows.history.FlowEnd;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The pods that one selector stands for, in all recorded releases and runs. Immutable; compared by identity. */
public final class Workload {
    private final List<Owner> owners;
    private final List<FlowEnd> pods;
    private final List<FlowEnd> current;
    private final Map<String, String> lasting;
    private final boolean isRunning;

    /**
     * @param current the pods that run now, or else the ones that were active last
     * @param lasting the labels that its future pods will have too, as far as the history shows
     */
    Workload(
            List<Owner> owners,
            List<FlowEnd> pods,
            List<FlowEnd> current,
            Map<String, String> lasting,
            boolean isRunning) {
        this.owners = owners;
        this.pods = pods;
        this.current = current;
        this.lasting = lasting;
        this.isRunning = isRunning;
    }

    /** Describes the pods of one owner. */
    static Workload of(Owner owner, List<FlowEnd> pods, Set<FlowEnd> running, ToLongFunction<FlowEnd> lastActive) {
        List<FlowEnd> sorted = pods.stream()
                .sorted(Comparator.comparingLong(lastActive)
                        .reversed()
                        .thenComparing(each -> each.labels().toString()))
                .toList();
        List<FlowEnd> live = sorted.stream().filter(running::contains).toList();
        List<FlowEnd> current = live.isEmpty() ? sorted.subList(0, 1) : live;
        Map<String, String> lasting = common(current.get(0).isRun() ? pods : current, VolatileLabels::lasting);
        // A key whose value has changed once will change again, unless it names the application.
        pods.forEach(pod -> lasting.entrySet()
                .removeIf(label -> !Owner.IDENTITY_KEYS.contains(label.getKey())
                        && !pod.labels()
                                .getOrDefault(label.getKey(), label.getValue())
                                .equals(label.getValue())));
        return new Workload(List.of(owner), sorted, current, lasting, !live.isEmpty());
    }

    /** Joins workloads that have the same lasting labels. */
    static Workload join(List<Workload> parts) {
        return new Workload(
                parts.stream().flatMap(each -> each.owners.stream()).toList(),
                parts.stream().flatMap(each -> each.pods.stream()).toList(),
                parts.stream().flatMap(each -> each.current.stream()).toList(),
                parts.get(0).lasting,
                parts.stream().anyMatch(each -> each.isRunning));
    }

    static Map<String, String> common(List<FlowEnd> pods, Function<FlowEnd, Map<String, String>> labels) {
        Map<String, String> common = new TreeMap<>(labels.apply(pods.get(0)));
        pods.forEach(each -> common.entrySet().retainAll(labels.apply(each).entrySet()));
        return common;
    }

    public String namespace() {
        return owners.get(0).namespace();
    }

    /** The name of its owner, or of the first of them. */
    public String name() {
        return owners.get(0).name();
    }

    /** The kind of its controller; blank for pods without one. */
    public String kind() {
        return owners.get(0).kind();
    }

    /** The names of its owners. There are several if no lasting label tells their pods apart. */
    public List<String> ownerNames() {
        return owners.stream().map(Owner::name).distinct().toList();
    }

    public List<FlowEnd> pods() {
        return pods;
    }

    public List<FlowEnd> current() {
        return current;
    }

    public Map<String, String> lastingLabels() {
        return lasting;
    }

    /**
     * The labels by which it can be selected. Without lasting ones, these are the labels of its present release, or those
     * that all its runs have had.
     */
    Map<String, String> selectableLabels() {
        if (!lasting.isEmpty()) {
            return lasting;
        }
        FlowEnd latest = current.get(0);
        Map<String, String> present = common(latest.isRun() ? pods : current, FlowEnd::labels);
        // The next run has another name, and no label of this one's.
        return latest.isRun() && !latest.name().equals(name()) ? Map.of() : present;
    }

    boolean isRunning() {
        return isRunning;
    }
}
