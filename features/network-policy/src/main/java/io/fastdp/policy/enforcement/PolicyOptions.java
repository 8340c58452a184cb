package io.fastdp.policy.enforcement;

import java.net.InetAddress;
import java.util.Set;

/**
 * Options for the enforcement of Kubernetes' network policies. Immutable.
 *
 * @param allowMulticast whether policies ignore multicasts and broadcasts, {@code --allow-mcast}
 * @param strict whether existing connections that policies forbid are terminated, {@code --strict-policies}
 * @param dnsServers the servers whose answers count for {@code domainNames}, {@code --policy-dns-servers}; empty for those of
 *     the cluster
 */
public record PolicyOptions(boolean allowMulticast, boolean strict, Set<InetAddress> dnsServers) {
    public static final PolicyOptions DEFAULTS = new PolicyOptions(true, false, Set.of());
}
