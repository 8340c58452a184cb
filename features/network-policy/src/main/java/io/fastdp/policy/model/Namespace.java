package io.fastdp.policy.model;

import java.util.Map;

/**
 * A Kubernetes namespace with the labels that policy selectors match. Immutable.
 *
 * @param labels including {@code kubernetes.io/metadata.name}
 * @param allowsMulticast whether an annotation lets its isolated pods send and receive multicast and broadcast
 */
public record Namespace(String name, Map<String, String> labels, boolean allowsMulticast) {
    /** The annotation that sets {@link #allowsMulticast}. */
    public static final String MULTICAST = "fastdp.io/multicast-enabled";

    /** The label that the API server gives each namespace. */
    public static final String NAME_LABEL = "kubernetes.io/metadata.name";

    public Namespace {
        labels = Map.copyOf(labels);
    }

    /** A namespace without annotations. */
    public Namespace(String name, Map<String, String> labels) {
        this(name, labels, false);
    }
}
