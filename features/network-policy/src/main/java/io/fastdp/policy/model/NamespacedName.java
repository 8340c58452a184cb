package io.fastdp.policy.model;

/** The namespace and name of a Kubernetes pod or NetworkPolicy. Immutable. */
public record NamespacedName(String namespace, String name) implements Comparable<NamespacedName> {
    @Override
    public int compareTo(NamespacedName other) {
        int first = namespace.compareTo(other.namespace);
        return first != 0 ? first : name.compareTo(other.name);
    }

    /** As kubectl writes it: {@code namespace/name}. */
    @Override
    public String toString() {
        return namespace + "/" + name;
    }
}
