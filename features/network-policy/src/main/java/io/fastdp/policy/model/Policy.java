package io.fastdp.policy.model;

import java.util.List;

/** A NetworkPolicy or a ClusterNetworkPolicy. Immutable. */
public sealed interface Policy permits NetworkPolicy, ClusterPolicy {
    /** The name, which has no namespace for a cluster policy. */
    NamespacedName name();

    /** The errors in the object. */
    List<PolicyError> problems();

    /** The Kubernetes kind of the policy with this name. */
    static String kindOf(NamespacedName policy) {
        return policy.isClusterScoped() ? ClusterPolicy.KIND : "NetworkPolicy";
    }
}
