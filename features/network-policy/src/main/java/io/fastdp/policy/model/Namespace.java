package io.fastdp.policy.model;

import java.util.Map;

/**
 * A Kubernetes namespace with the labels that policy selectors match. Immutable.
 *
 * @param labels including {@code kubernetes.io/metadata.name}
 */
public record Namespace(String name, Map<String, String> labels) {
    /** The label that the API server gives each namespace. */
    public static final String NAME_LABEL = "kubernetes.io/metadata.name";

    public Namespace {
        labels = Map.copyOf(labels);
    }
}
