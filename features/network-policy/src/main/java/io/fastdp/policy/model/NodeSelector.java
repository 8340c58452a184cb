package io.fastdp.policy.model;

/** The {@code nodes} peer of a ClusterNetworkPolicy rule: all addresses of the nodes with these labels. Immutable. */
public record NodeSelector(LabelSelector labels) implements PolicyPeer {}
