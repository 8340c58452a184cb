package io.fastdp.policy.model;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.objects.ObjectMeta;
import java.util.List;
import java.util.Map;

/** A NetworkPolicy or a ClusterNetworkPolicy. Immutable. */
public sealed interface Policy permits NetworkPolicy, ClusterPolicy {
    /** The name, which has no namespace for a cluster policy. */
    NamespacedName name();

    /** The errors in the object. */
    List<PolicyError> problems();

    /** Reads an object of either kind, which its namespace tells apart. Errors are in {@link #problems}. */
    static Policy read(Map<String, Object> object) {
        return ObjectMeta.of(JsonField.root(object)).namespace().isEmpty()
                ? ClusterPolicyReader.read(object)
                : PolicyReader.read(object);
    }

    /** The Kubernetes kind of the policy with this name. */
    static String kindOf(NamespacedName policy) {
        return policy.isClusterScoped() ? ClusterPolicy.KIND : "NetworkPolicy";
    }
}
