package io.fastdp.policy.testing;

import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.testing.SimulatedCluster.Event;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Generates a large cluster for benchmarks, with as many policies as pods, in namespaces of 50 or 100 pods. Each policy
 * allows some apps of its namespace and one tier of some teams to reach two ports of an app, and allows that app to
 * reach another. Immutable.
 *
 * @param size number of pods, and of policies
 * @param namespaces over which they are spread evenly
 * @param local how many of the pods are on the node {@link #HERE}
 */
public record LargeCluster(int size, int namespaces, int local) {
    /** The node whose state is filled. */
    public static final String HERE = "here";

    private static final String ELSEWHERE = "there";
    private static final int APPS = 10;
    private static final int TIERS = 3;
    private static final int TEAMS = 7;

    /** Reports all objects. */
    public void tell(Consumer<Event> listener) {
        for (int i = 0; i < namespaces; i++) {
            Map<String, Object> metadata = Map.of("name", namespace(i), "labels", Map.of("team", "team-" + i % TEAMS));
            listener.accept(
                    new Event(Kind.NAMESPACE, new NamespacedName("", namespace(i)), Map.of("metadata", metadata)));
        }
        for (int i = 0; i < size; i++) {
            listener.accept(pod(i, i < local));
            listener.accept(policy(i));
        }
    }

    /** Reports all objects, and the end of each list. */
    public void fill(PolicyState state) {
        tell(event -> event.applyTo(state));
        for (Kind kind : Kind.values()) {
            state.listed(kind);
        }
    }

    private String namespace(int number) {
        return "namespace-" + number % namespaces;
    }

    private static Map<String, Object> app(int number) {
        return Map.of("matchLabels", Map.of("app", "app-" + number % APPS));
    }

    /** The address of a pod. */
    public static String address(int number) {
        return "10." + (32 + number / 65536) + "." + number / 256 % 256 + "." + number % 256;
    }

    /** An added or changed pod; the number may exceed the size. */
    public Event pod(int number, boolean here) {
        Map<String, String> labels = Map.of(
                "app",
                "app-" + number / namespaces % APPS,
                "tier",
                "tier-" + number % TIERS,
                "index",
                "index-" + number);
        NamespacedName name = new NamespacedName(namespace(number), "pod-" + number);
        Map<String, Object> metadata =
                Map.of("namespace", name.namespace(), "name", name.name(), "uid", "uid-" + number, "labels", labels);
        return new Event(
                Kind.POD,
                name,
                Map.of(
                        "metadata",
                        metadata,
                        "spec",
                        Map.of("nodeName", here ? HERE : ELSEWHERE),
                        "status",
                        Map.of("phase", "Running", "podIP", address(number))));
    }

    /** The deletion of a pod. */
    public Event noPod(int number) {
        return new Event(Kind.POD, pod(number, true).name(), Map.of());
    }

    private Event policy(int number) {
        Map<String, Object> team = Map.of("matchLabels", Map.of("team", "team-" + number % TEAMS));
        Map<String, Object> tier = Map.of("matchLabels", Map.of("tier", "tier-" + number % TIERS));
        Map<String, Object> ingress = Map.of(
                "from",
                List.of(Map.of("podSelector", app(number / 7)), Map.of("namespaceSelector", team, "podSelector", tier)),
                "ports",
                List.of(Map.of("port", 80), Map.of("port", 8080)));
        Map<String, Object> egress =
                Map.of("to", List.of(Map.of("podSelector", app(number / 3))), "ports", List.of(Map.of("port", 5432)));
        NamespacedName name = new NamespacedName(namespace(number), "policy-" + number);
        return new Event(
                Kind.NETWORK_POLICY,
                name,
                Map.of(
                        "metadata",
                        Map.of("namespace", name.namespace(), "name", name.name()),
                        "spec",
                        Map.of(
                                "podSelector",
                                app(number / namespaces),
                                "ingress",
                                List.of(ingress),
                                "egress",
                                List.of(egress))));
    }
}
