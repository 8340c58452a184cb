package io.fastdp.policy.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A NetworkPolicy peer that selects pods by their own labels and those of their namespace. A peer that is limited to
 * one namespace needs no special form: it selects that namespace by the label {@code kubernetes.io/metadata.name}.
 * Immutable.
 */
public record PodSelector(LabelSelector namespaces, LabelSelector pods) implements PolicyPeer {
    /** All pods of all namespaces. */
    public static final PodSelector ALL = new PodSelector(LabelSelector.EVERYTHING, LabelSelector.EVERYTHING);

    /** Pods of one namespace. */
    public static PodSelector in(String namespace, LabelSelector pods) {
        return new PodSelector(LabelSelector.of(Namespace.NAME_LABEL, namespace), pods);
    }

    public boolean matches(Map<String, String> namespaceLabels, Map<String, String> podLabels) {
        return pods.matches(podLabels) && namespaces.matches(namespaceLabels);
    }

    /** Strings that identify this selector, for hashing. */
    public List<String> parts() {
        List<String> parts = new ArrayList<>(namespaces.parts());
        parts.addAll(pods.parts());
        return parts;
    }

    @Override
    public String toString() {
        return "pods {" + pods + "} of namespaces {" + namespaces + "}";
    }
}
