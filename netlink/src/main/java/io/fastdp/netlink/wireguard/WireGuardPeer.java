package io.fastdp.netlink.wireguard;

import io.fastdp.netlink.route.IpPrefix;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The settings of one peer of a WireGuard device. Immutable.
 *
 * @param allowed the addresses that are sent to this peer, and that it may use as sources
 * @param endpoint where its packets are sent; the kernel replaces it by the source of each authentic packet
 * @param keepalive the interval of persistent keepalives, in whole seconds; zero for none
 */
public record WireGuardPeer(
        WireGuardKey key, List<IpPrefix> allowed, Optional<InetSocketAddress> endpoint, Duration keepalive) {
    public WireGuardPeer {
        allowed = List.copyOf(allowed);
    }
}
