package io.fastdp.policy.enforcement;

/**
 * Options for the enforcement of Kubernetes' network policies. Immutable.
 *
 * @param allowMulticast whether policies ignore multicasts and broadcasts, {@code --allow-mcast}
 * @param strict whether existing connections that policies forbid are terminated, {@code --strict-policies}
 */
public record PolicyOptions(boolean allowMulticast, boolean strict) {
    public static final PolicyOptions DEFAULTS = new PolicyOptions(true, false);
}
