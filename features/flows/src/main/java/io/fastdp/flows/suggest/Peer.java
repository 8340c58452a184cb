package io.fastdp.flows.suggest;

import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.model.LabelSelector;
import java.net.InetAddress;

/** The other end of a suggested rule. Immutable. */
sealed interface Peer {
    /** The pods of a workload, and whether its next release or run will have these labels. */
    record Pods(String namespace, LabelSelector labels, boolean lasts) implements Peer {}

    /** One address outside the cluster, with its domain name if that is known. */
    record Address(InetAddress address, String domainName) implements Peer {}

    /** All addresses of an IP version outside the pods' range. */
    record Outside(IpVersion version) implements Peer {}

    /** The programs in the network namespace of any node. */
    record Nodes(IpVersion version) implements Peer {}

    /** Those, and the clients that any node forwards and masquerades. */
    record Forwarded(IpVersion version) implements Peer {}

    /** Any instance of the API server. */
    record ApiServers(IpVersion version) implements Peer {}
}
