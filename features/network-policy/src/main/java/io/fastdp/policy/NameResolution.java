package io.fastdp.policy;

import java.net.InetAddress;
import java.util.Set;

/**
 * How a node learns the addresses for rules with {@code domainNames}. Immutable.
 *
 * @param servers the addresses of the DNS servers whose answers count
 * @param isExplicit whether the operator has listed them; otherwise the usual addresses of a cache on the node count too
 * @param canHold whether a packet can wait in a queue until the agent has read the answers
 */
public record NameResolution(Set<InetAddress> servers, boolean isExplicit, boolean canHold) {
    static final NameResolution NONE = new NameResolution(Set.of(), false, false);

    public NameResolution {
        servers = Set.copyOf(servers);
    }
}
