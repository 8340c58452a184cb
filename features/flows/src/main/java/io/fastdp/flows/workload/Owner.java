package io.fastdp.flows.workload;

import com.google.common.base.Ascii;
import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.fastdp.flows.history.FlowEnd;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Identifies the pods that one controller, or one recurring task, has created. Immutable.
 *
 * @param kind the kind of the controller; blank for pods without one, and {@link #UNKNOWN} if it was not recorded
 * @param identity for a task, its {@linkplain #IDENTITY_KEYS identifying labels}, because different tasks can have similar names
 */
record Owner(String namespace, String kind, String name, Map<String, String> identity) {
    static final String UNKNOWN = "?";

    /** The usual label keys that name an application, in the order of preference. */
    static final List<String> NAME_KEYS = List.of("app.kubernetes.io/name", "app", "k8s-app", "name", "run");

    /** The usual label keys that distinguish the parts and the installations of an application. */
    static final List<String> PART_KEYS =
            List.of("app.kubernetes.io/component", "component", "app.kubernetes.io/instance");

    static final Set<String> IDENTITY_KEYS =
            Stream.concat(NAME_KEYS.stream(), PART_KEYS.stream()).collect(Collectors.toUnmodifiableSet());

    static final Comparator<Owner> ORDER = Comparator.comparing(Owner::name)
            .thenComparing(Owner::kind)
            .thenComparing(each -> each.identity.toString());

    /** Knative creates a Deployment for each revision. This label names what they have in common. */
    private static final String KNATIVE_CONFIGURATION = "serving.knative.dev/configuration";

    static Owner of(FlowEnd pod) {
        String kind = pod.controller().orElse(UNKNOWN);
        return pod.isRun()
                ? new Owner(
                        pod.namespace(),
                        kind,
                        VolatileLabels.stem(pod.name()),
                        new TreeMap<>(Maps.filterKeys(VolatileLabels.lasting(pod), IDENTITY_KEYS::contains)))
                : new Owner(
                        pod.namespace(), kind, pod.labels().getOrDefault(KNATIVE_CONFIGURATION, pod.name()), Map.of());
    }

    /** Groups pods by their owners. One whose controller was not recorded joins the owner of a namesake that it resembles most. */
    static ListMultimap<Owner, FlowEnd> group(Collection<FlowEnd> pods) {
        ListMultimap<Owner, FlowEnd> groups = ArrayListMultimap.create();
        ListMultimap<String, FlowEnd> known =
                Multimaps.index(Iterables.filter(pods, each -> each.template().isPresent()), FlowEnd::toString);
        for (FlowEnd pod : pods) {
            FlowEnd model = pod.template().isPresent()
                    ? pod
                    : known.get(pod.toString()).stream()
                            .max(Comparator.comparingInt(each -> Sets.intersection(
                                            each.labels().entrySet(),
                                            pod.labels().entrySet())
                                    .size()))
                            .orElse(pod);
            groups.put(of(model), pod);
        }
        return groups;
    }

    /** The name with its kind, such as {@code statefulset/db}. */
    String qualifiedName() {
        return switch (kind) {
                    case "", UNKNOWN -> "pod";
                    case "Pod" -> "child";
                    default -> Ascii.toLowerCase(kind);
                }
                + "/" + name;
    }
}
