package io.fastdp.policy.model;

/** An entry in the {@code from} or {@code to} list of a rule. Only cluster policies have nodes and domain names. Immutable. */
public sealed interface PolicyPeer permits PodSelector, IpBlock, NodeSelector, DomainName {}
