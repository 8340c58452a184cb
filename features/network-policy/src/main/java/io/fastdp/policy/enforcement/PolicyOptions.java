package io.fastdp.policy.enforcement;

import io.fastdp.policy.MulticastMode;
import java.net.InetAddress;
import java.util.Set;

/**
 * Options for the enforcement of Kubernetes' network policies. Immutable.
 *
 * @param multicast how policies treat multicast and broadcast, {@code --allow-mcast}
 * @param strict whether existing connections that policies forbid are terminated, {@code --strict-policies}
 * @param dnsServers the servers whose answers count for {@code domainNames}, {@code --policy-dns-servers}; empty for those of
 *     the cluster
 */
public record PolicyOptions(MulticastMode multicast, boolean strict, Set<InetAddress> dnsServers) {
    public static final PolicyOptions DEFAULTS = new PolicyOptions(MulticastMode.BY_POLICY, false, Set.of());
}
