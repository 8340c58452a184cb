package io.fastdp.policy.model;

/** The namespace and name of a Kubernetes pod or policy. The namespace of a cluster policy is blank. Immutable. */
public record NamespacedName(String namespace, String name) implements Comparable<NamespacedName> {
    public static NamespacedName ofCluster(String name) {
        return new NamespacedName("", name);
    }

    public boolean isClusterScoped() {
        return namespace.isEmpty();
    }

    @Override
    public int compareTo(NamespacedName other) {
        int first = namespace.compareTo(other.namespace);
        return first != 0 ? first : name.compareTo(other.name);
    }

    /** As kubectl writes it: {@code namespace/name}. */
    @Override
    public String toString() {
        return isClusterScoped() ? name : namespace + "/" + name;
    }
}
