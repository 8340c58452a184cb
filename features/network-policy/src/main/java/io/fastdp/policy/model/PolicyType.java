package io.fastdp.policy.model;

import java.util.Locale;

/** The direction of a connection, seen from the pod that a policy selects. */
public enum PolicyType {
    /** To the pod. */
    INGRESS,
    /** From the pod. */
    EGRESS;

    /** The lower-case name, as in messages and in the fields of a policy. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
