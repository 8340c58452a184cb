package io.fastdp.policy.model;

import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.List;

/**
 * The {@code ipBlock} peer of a NetworkPolicy rule: a CIDR with exceptions. Immutable.
 *
 * @param network the allowed addresses; host bits are ignored
 * @param except networks to exclude from it
 */
public record IpBlock(IpPrefix network, List<IpPrefix> except) implements PolicyPeer {
    public IpBlock {
        except = List.copyOf(except);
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
