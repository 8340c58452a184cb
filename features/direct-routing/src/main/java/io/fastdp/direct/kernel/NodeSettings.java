package io.fastdp.direct.kernel;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import java.net.InetAddress;
import java.util.List;

/**
 * The facts about this node that are built into the nftables rules of direct routing. Immutable.
 *
 * @param port the bridge port through which direct packets arrive
 * @param inlet the other end of that port
 * @param networks the container network of each IP version in use
 */
record NodeSettings(Link bridge, Link port, Link inlet, ExitHook exitHook, List<Network> networks) {
    /** The container network of one IP version. */
    record Network(IpPrefix range, InetAddress probeAddress) {
        IpVersion version() {
            return IpVersion.of(range.isIpv6());
        }
    }

    List<IpVersion> versions() {
        return networks.stream().map(Network::version).toList();
    }
}
