package io.fastdp.kubernetes.watch;

import io.fastdp.base.json.JsonFieldFilter;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Kubernetes resource type to watch, such as pods, and the fields to keep of its objects. Immutable.
 *
 * @param name the plural name used in API paths and RBAC rules, such as {@code pods}
 * @param group the API group; empty for the core group
 * @param wanted field paths in the syntax of {@link JsonFieldFilter}; name, namespace, uid and version are always kept
 * @param isOptional whether a cluster may lack the resource, or the role the permission, without that being an outage
 */
public record WatchedResource(String name, String group, List<String> wanted, boolean isOptional) {
    private static final List<String> IDENTITY =
            List.of("metadata.name", "metadata.namespace", "metadata.uid", "metadata.resourceVersion");
    private static final List<String> ERROR = List.of("code", "message");

    /** Copies the list. */
    public WatchedResource {
        wanted = List.copyOf(wanted);
    }

    /** A resource that the agent needs. */
    public WatchedResource(String name, String group, List<String> wanted) {
        this(name, group, wanted, false);
    }

    /** The Service ranges, which Kubernetes lists since 1.33. */
    public static WatchedResource serviceCidrs() {
        return new WatchedResource("servicecidrs", "networking.k8s.io", List.of("spec.cidrs"), true);
    }

    public static WatchedResource nodes(String... wanted) {
        return new WatchedResource("nodes", "", List.of(wanted));
    }

    public static WatchedResource namespaces(String... wanted) {
        return new WatchedResource("namespaces", "", List.of(wanted));
    }

    /** The pods of all namespaces. */
    public static WatchedResource pods(String... wanted) {
        return new WatchedResource("pods", "", List.of(wanted));
    }

    /** The network policies of all namespaces. */
    public static WatchedResource networkPolicies(String... wanted) {
        return new WatchedResource("networkpolicies", "networking.k8s.io", List.of(wanted));
    }

    String path() {
        return (group.isEmpty() ? "/api/v1/" : "/apis/" + group + "/v1/") + name;
    }

    /** The RBAC permission that the watch needs, for log lines. */
    String permission() {
        return "list and watch on " + name + " of the API group \"" + group + "\"";
    }

    /** The wanted fields of a list's element. */
    JsonFieldFilter itemFields() {
        return JsonFieldFilter.of(
                Stream.concat(IDENTITY.stream(), wanted.stream()).toList());
    }

    /** The wanted fields of a watch event. Its object is a Status if the watch cannot continue. */
    JsonFieldFilter eventFields() {
        Stream<String> ofObject = Stream.of(IDENTITY, ERROR, wanted).flatMap(List::stream);
        return JsonFieldFilter.of(Stream.concat(Stream.of("type"), ofObject.map(path -> "object." + path))
                .toList());
    }

    /** The media type to accept; metadata only, where that is enough. */
    String mediaType(boolean isList) {
        return wanted.stream().allMatch(path -> path.startsWith("metadata."))
                ? "application/json;as=PartialObjectMetadata" + (isList ? "List" : "")
                        + ";g=meta.k8s.io;v=v1,application/json"
                : "application/json";
    }
}
