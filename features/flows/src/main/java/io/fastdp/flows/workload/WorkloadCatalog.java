package io.fastdp.flows.workload;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The workloads of a history, with their selectors. Not thread-safe. */
public final class WorkloadCatalog {
    private final ListMultimap<String, Workload> byNamespace = ArrayListMultimap.create();
    private final Map<FlowEnd, Workload> byPod = new HashMap<>();

    /** The workloads whose current pods have a label, by namespace and label. */
    private final SetMultimap<List<String>, Workload> byLabel = LinkedHashMultimap.create();

    private final Set<Workload> oneOffs = new HashSet<>();
    private final Map<Workload, Optional<WorkloadSelector>> selectors = new HashMap<>();

    /** @param running the pods that run now */
    public WorkloadCatalog(Collection<FlowEnd> pods, Set<FlowEnd> running, List<FlowRow> rows) {
        Map<FlowEnd, Long> lastActive = new HashMap<>();
        for (FlowRow row : rows) {
            lastActive.merge(row.flow().source(), row.tally().last(), Math::max);
            lastActive.merge(row.flow().destination(), row.tally().last(), Math::max);
        }
        ListMultimap<Owner, FlowEnd> owners = Owner.group(pods);
        Map<Object, List<Workload>> alike = new LinkedHashMap<>();
        for (Owner owner : ImmutableList.sortedCopyOf(Owner.ORDER, owners.keySet())) {
            Workload part = Workload.of(owner, owners.get(owner), running, pod -> lastActive.getOrDefault(pod, 0L));
            // A Job that was started by hand from a CronJob belongs to it.
            Object key = part.lastingLabels().isEmpty()
                    ? owner
                    : List.of(owner.namespace(), owner.kind().replace("CronJob", "Job"), part.lastingLabels());
            alike.computeIfAbsent(key, any -> new ArrayList<>()).add(part);
        }
        alike.values().forEach(parts -> add(Workload.join(parts)));
        byNamespace.values().stream().filter(this::isEndedOneOff).forEach(oneOffs::add);
    }

    private void add(Workload workload) {
        byNamespace.put(workload.namespace(), workload);
        workload.pods().forEach(pod -> byPod.put(pod, workload));
        workload.current()
                .forEach(pod -> pod.labels()
                        .forEach((key, value) -> byLabel.put(List.of(pod.namespace(), key, value), workload)));
    }

    /** A label that a webhook adds to all pods is no sign that a pod recurs, so only labels of pods without an owner count. */
    private boolean isEndedOneOff(Workload workload) {
        if (!workload.kind().isEmpty() || workload.isRunning()) {
            return false;
        }
        boolean hasRunLabel =
                workload.current().get(0).labels().keySet().stream().anyMatch(VolatileLabels::marksRun);
        boolean hasSeveralNames =
                workload.pods().stream().map(FlowEnd::name).distinct().count() > 1;
        return !hasRunLabel
                && workload.lastingLabels().entrySet().stream().noneMatch(label -> {
                    Set<Workload> sharing = withLabel(workload.namespace(), label);
                    return (hasSeveralNames && Owner.IDENTITY_KEYS.contains(label.getKey()))
                            || ((hasSeveralNames || sharing.size() > 1)
                                    && sharing.stream()
                                            .allMatch(each -> each.kind().isEmpty()));
                });
    }

    Set<Workload> withLabel(String namespace, Map.Entry<String, String> label) {
        return byLabel.get(List.of(namespace, label.getKey(), label.getValue()));
    }

    /** The workloads of a namespace, sorted by name. */
    public List<Workload> in(String namespace) {
        return Collections.unmodifiableList(byNamespace.get(namespace));
    }

    /** Returns empty if the end is not a pod. */
    public Optional<Workload> of(FlowEnd end) {
        return Optional.ofNullable(byPod.get(end));
    }

    /** Whether it is a pod without an owner that has ended and shows no sign of recurring, such as one of {@code kubectl run}. */
    public boolean isOneOff(Workload workload) {
        return oneOffs.contains(workload);
    }

    /** Returns empty if its pods have no label by which they can be selected. */
    public Optional<WorkloadSelector> selector(Workload workload) {
        return selectors.computeIfAbsent(workload, it -> WorkloadSelector.of(it, this));
    }

    /** Returns the pod itself, or else a current one of its workload if that has been relabelled since. */
    public FlowEnd successor(FlowEnd pod) {
        return of(pod).filter(workload ->
                        selector(workload).filter(it -> !it.matches(pod)).isPresent())
                .map(workload -> workload.current().get(0))
                .orElse(pod);
    }

    /** The labels that change between the releases or the runs of some workload, and that no workload keeps. */
    public Set<Map.Entry<String, String>> changingLabels() {
        Set<Map.Entry<String, String>> changing = new HashSet<>();
        byPod.forEach((pod, workload) -> changing.addAll(Sets.difference(
                pod.labels().entrySet(),
                (pod.isRun() ? workload.lastingLabels() : VolatileLabels.lasting(pod)).entrySet())));
        byNamespace
                .values()
                .forEach(each -> changing.removeAll(each.lastingLabels().entrySet()));
        return changing;
    }
}
