package io.fastdp.policy;

/** How network policies treat the multicast and broadcast of pods, as {@code --allow-mcast} sets it. */
public enum MulticastMode {
    /** The default: a pod needs its namespace's annotation in each direction in which it is isolated. */
    BY_POLICY,
    /** {@code --allow-mcast}: policies do not apply. */
    EXEMPT,
    /** {@code --allow-mcast=false}: no pod may send. Receiving follows the policies. */
    FORBIDDEN
}
