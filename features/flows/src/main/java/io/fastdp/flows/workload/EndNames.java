package io.fastdp.flows.workload;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.RecordedFlow;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Names the ends of flows for people. The runs of a task share a name. Namesakes get what tells them apart: workloads
 * their kind, as in {@code shop/statefulset/db}, and containers their host, as in {@code web@host2}. Immutable.
 */
public final class EndNames {
    private final Map<FlowEnd, String> names = new HashMap<>();
    private final Map<FlowEnd, String> qualified = new HashMap<>();

    public EndNames(Collection<FlowEnd> ends) {
        ListMultimap<Owner, FlowEnd> owners =
                Owner.group(ends.stream().filter(FlowEnd::isWorkload).toList());
        SetMultimap<List<String>, String> kinds = HashMultimap.create();
        owners.keySet().forEach(owner -> kinds.put(List.of(owner.namespace(), owner.name()), owner.kind()));
        Multimaps.asMap(owners).forEach((owner, pods) -> {
            boolean hasNamesake =
                    kinds.get(List.of(owner.namespace(), owner.name())).size() > 1;
            boolean hasOneName = pods.stream()
                    .allMatch(each -> each.name().equals(pods.get(0).name()));
            for (FlowEnd pod : pods) {
                names.put(pod, hasNamesake ? owner.qualifiedName() : hasOneName ? pod.name() : owner.name());
                qualified.put(pod, owner.qualifiedName());
            }
        });
        SetMultimap<String, String> hosts = HashMultimap.create();
        ends.forEach(end -> end.host().ifPresent(host -> hosts.put(end.name(), host)));
        ends.forEach(end -> end.host().ifPresent(host -> {
            qualified.put(end, end.name() + "@" + host);
            names.put(end, hosts.get(end.name()).size() > 1 ? end.name() + "@" + host : end.name());
        }));
    }

    public String text(FlowEnd end) {
        String name = names.get(end);
        return name == null ? end.toString() : end.isWorkload() ? end.namespace() + "/" + name : name;
    }

    /** Whether the text is any name of the end, with or without its namespace, or its address. */
    public boolean isNamed(FlowEnd end, String text) {
        String prefix = end.namespace() + "/";
        String name = end.isWorkload() && text.startsWith(prefix) ? text.substring(prefix.length()) : text;
        String full = qualified.getOrDefault(end, "");
        return end.isNamed(text)
                || (!name.isEmpty() && (name.equals(full) || (end.isWorkload() && full.endsWith("/" + name))));
    }

    /** Describes a flow, as in {@code shop/web to shop/db, port 5432/tcp}. */
    public String text(RecordedFlow flow) {
        return text(flow.source()) + " to " + text(flow.destination()) + ", "
                + flow.port().shown();
    }
}
