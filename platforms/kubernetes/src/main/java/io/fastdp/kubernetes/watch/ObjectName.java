package io.fastdp.kubernetes.watch;

/**
 * The namespace and name of a Kubernetes object, unique among objects of its kind. Immutable.
 *
 * @param namespace empty for cluster-scoped objects
 */
public record ObjectName(String namespace, String name) {
    @Override
    public String toString() {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }
}
