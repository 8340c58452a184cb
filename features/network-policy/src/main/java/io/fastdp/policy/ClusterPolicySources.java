package io.fastdp.policy;

import com.google.common.collect.ImmutableMap;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.ContentHash;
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
    public static String line(ClusterObject policy) {
        return line(policy.name().name(), policy.uid(), policy.fields().getOrDefault("spec", Map.of()));
    }

    /** The line of a policy of which only the name is known. It is read back as a policy without rules. */
    public static String lineOfUnreadable(NamespacedName policy) {
        return line(policy.name(), "", Map.of());
    }

    private static String line(String name, String uid, Object spec) {
        return JsonWriter.compact(ImmutableMap.of("metadata", ImmutableMap.of("name", name, "uid", uid), "spec", spec));
    }

    /** The name of the empty chain which shows that the filter table was compiled from these objects. */
    public String stamp() {
        return "cluster-policies-" + ContentHash.of(lines);
    }
}
