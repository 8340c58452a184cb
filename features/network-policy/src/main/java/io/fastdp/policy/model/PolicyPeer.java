package io.fastdp.policy.model;

/**
 * An entry in the {@code from} or {@code to} list of a NetworkPolicy rule: a pod selector or an IP block. Immutable.
 */
public sealed interface PolicyPeer permits PodSelector, IpBlock {}
