package io.fastdp.direct.kernel;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * The facts about this node that are built into the nftables rules and routes of direct routing. Immutable.
 *
 * @param probePort the bridge port through which probes enter and leave
 * @param networks the container network of each IP version in use
 */
record NodeSettings(
        LinkIndex bridge, String bridgeName, MacAddress bridgeMac, LinkIndex probePort, List<Network> networks) {

    /**
     * The container network of one IP version.
     *
     * @param tracked whether bridged packets pass conntrack. Direct packets must do likewise, or conntrack would see
     *     only parts of a connection that changes its path
     */
    record Network(IpPrefix range, InetAddress probeAddress, boolean tracked) {
        static Network read(IpPrefix range, InetAddress probeAddress) throws IOException {
            String setting = IpVersion.of(range.address()).bridgeNetfilterSysctl();
            return new Network(range, probeAddress, Sysctl.read(setting).equals(Optional.of("1")));
        }

        IpVersion version() {
            return IpVersion.of(range.isIpv6());
        }
    }
}
