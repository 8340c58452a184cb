package io.fastdp.kubernetes.watch;

import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.objects.JsonFieldFilter;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Kubernetes resource type to watch, such as pods, and the fields to keep of its objects. Immutable.
 *
 * @param name the plural name used in API paths and RBAC rules, such as {@code pods}
 * @param group the API group; empty for the core group
 * @param wanted field paths in the syntax of {@link JsonFieldFilter}; name, namespace, uid and version are always kept
 * @param isOptional whether a cluster may lack the resource, or the role the permission, without that being an outage
 * @param customVersions for a custom resource, the versions of its group that the watch can read, with the preferred one
 *     first. While the cluster has none of them, the resource has no objects
 * @param selection which objects are watched
 */
public record WatchedResource(
        String name,
        String group,
        List<String> wanted,
        boolean isOptional,
        List<String> customVersions,
        Selection selection) {
    /** The objects of one namespace that match a label selector; either may be blank for all. */
    public record Selection(String namespace, String labels) {
        static final Selection ALL = new Selection("", "");
    }

    private static final List<String> IDENTITY =
            List.of("metadata.name", "metadata.namespace", "metadata.uid", "metadata.resourceVersion");
    private static final List<String> ERROR = List.of("code", "message");

    /** Copies the lists. */
    public WatchedResource {
        wanted = List.copyOf(wanted);
        customVersions = List.copyOf(customVersions);
    }

    /** A resource that the agent needs. */
    public WatchedResource(String name, String group, List<String> wanted) {
        this(name, group, wanted, false, List.of(), Selection.ALL);
    }

    /** The Service ranges, which Kubernetes lists since 1.33. */
    public static WatchedResource serviceCidrs() {
        return new WatchedResource(
                "servicecidrs", "networking.k8s.io", List.of("spec.cidrs"), true, List.of(), Selection.ALL);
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

    /** A resource that exists only once its CustomResourceDefinition is installed. */
    public static WatchedResource custom(String name, String group, List<String> versions, String... wanted) {
        return new WatchedResource(name, group, List.of(wanted), false, versions, Selection.ALL);
    }

    /** The Services of the cluster's DNS servers. Distributions differ in their names, but not in this label. */
    public static WatchedResource dnsServices(String... wanted) {
        return new WatchedResource(
                "services", "", List.of(wanted), false, List.of(), new Selection("kube-system", "k8s-app=kube-dns"));
    }

    boolean isCustom() {
        return !customVersions.isEmpty();
    }

    /** The path of a list or watch, and the start of its query. */
    String target(String version) {
        return (group.isEmpty() ? "/api/" : "/apis/" + group + "/") + version + "/"
                + (selection.namespace().isEmpty() ? "" : "namespaces/" + selection.namespace() + "/") + name + "?"
                + (selection.labels().isEmpty()
                        ? ""
                        : "labelSelector=" + ApiServerClient.encoded(selection.labels()) + "&");
    }

    /** The RBAC permission that the watch needs, for log lines. */
    String permission() {
        return "list and watch on " + name + " of the API group \"" + group + "\""
                + (selection.namespace().isEmpty() ? "" : " in " + selection.namespace());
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
