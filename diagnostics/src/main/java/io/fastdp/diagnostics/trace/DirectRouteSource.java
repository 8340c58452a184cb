package io.fastdp.diagnostics.trace;

import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.Optional;

/** Tells the diagnostic tools which packets of containers are routed without a tunnel. */
public interface DirectRouteSource {
    /** For a program without direct routing. */
    DirectRouteSource NONE = (kernel, version) -> Optional.empty();

    /** A snapshot of what the kernel sends and accepts directly, for one IP version. */
    interface Sets {
        /** Whether the kernel decides before it masquerades a container's packet, and so sends that directly too. */
        boolean sendsMasqueraded();

        /** Whether the agent has lately renewed the permission to send directly. */
        boolean isLeased();

        /** Whether a local container may send directly from this address. */
        boolean isSender(InetAddress address);

        /**
         * The MAC address of the node to which packets for an address are sent directly; empty if they are not.
         *
         * @param container the destination MAC address of those packets, if it is known
         */
        Optional<MacAddress> nodeOf(InetAddress address, Optional<MacAddress> container);

        /** Whether packets with this source are accepted from a peer's MAC address on a card. */
        boolean accepts(LinkIndex card, MacAddress peer, InetAddress source);
    }

    /** Returns empty if the kernel has no tables of direct routing for this IP version. */
    Optional<? extends Sets> read(NetlinkKernel kernel, IpVersion version) throws NetlinkException;

    default boolean isOn(AgentReport report) {
        return false;
    }

    /** Whether the agent means to send directly to the peer with this name. */
    default boolean isDirect(AgentReport report, String peer, boolean ipv6) {
        return false;
    }

    /** Returns the agent's reason for using the tunnel to all peers, or to the one with this name. */
    default Optional<String> whyTunnelled(AgentReport report, Optional<String> peer, boolean ipv6) {
        return Optional.empty();
    }
}
