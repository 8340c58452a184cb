package io.fastdp.policy;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.kubernetes.objects.ObjectMeta;
import io.fastdp.policy.table.ContentHash;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The ClusterNetworkPolicy objects from which tables are compiled, in the form in which they are saved for the next agent
 * (ADR 67). Immutable.
 *
 * @param lines one line of JSON for each object, ordered by name
 */
public record ClusterPolicySources(List<String> lines) {
    public static final ClusterPolicySources NONE = new ClusterPolicySources(List.of());

    public ClusterPolicySources {
        lines = List.copyOf(lines);
    }

    /** Leaves out the resource version, which also changes with an object's status. */
    static String line(Map<String, Object> object) {
        ObjectMeta found = ObjectMeta.of(JsonField.root(object));
        Map<String, Object> metadata = new LinkedHashMap<>();
        metadata.put("name", found.name());
        metadata.put("uid", found.uid());
        Map<String, Object> kept = new LinkedHashMap<>();
        kept.put("metadata", metadata);
        kept.put("spec", object.getOrDefault("spec", Map.of()));
        return JsonWriter.compact(kept);
    }

    /** The name of the empty chain which shows that the filter table was compiled from these objects. */
    public String stamp() {
        return "cluster-policies-" + ContentHash.of(lines);
    }
}
