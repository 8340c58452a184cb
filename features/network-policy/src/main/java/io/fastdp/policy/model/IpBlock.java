package io.fastdp.policy.model;

import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.List;

/**
 * The {@code ipBlock} peer of a NetworkPolicy rule: a CIDR with exceptions. Immutable.
 *
 * @param network the allowed addresses; host bits are ignored
 * @param except networks to exclude from it
 * @param includesForwarded whether it also matches the clients that a node in it forwards and masquerades, and not only
 *     that node's own connections
 */
public record IpBlock(IpPrefix network, List<IpPrefix> except, boolean includesForwarded) implements PolicyPeer {
    /** The annotation of a NetworkPolicy that sets {@link #includesForwarded} for all its blocks. */
    public static final String FORWARDED = "fastdp.io/allow-forwarded";

    public IpBlock {
        except = List.copyOf(except);
    }

    public IpBlock(IpPrefix network, List<IpPrefix> except) {
        this(network, except, false);
    }

    public boolean contains(InetAddress address) {
        return covers(address) && !excepts(address);
    }

    /** Whether the address is in the block or in one of its exceptions. */
    public boolean covers(InetAddress address) {
        return network.contains(address);
    }

    /** Whether the address is in one of the exceptions. */
    public boolean excepts(InetAddress address) {
        return except.stream().anyMatch(each -> each.contains(address));
    }

    @Override
    public String toString() {
        return except.isEmpty() ? network.toString() : network + " except " + except;
    }
}
