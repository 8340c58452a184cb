package io.fastdp.direct;

import io.fastdp.direct.path.TunnelReason;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.PacketCount;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of direct routing on a node that has it turned on. Immutable.
 *
 * @param unavailable why this node routes directly to no peer at all; {@code paths} is then empty
 * @param error the kernel's error, if the reason is {@link TunnelReason#KERNEL_ERROR}
 * @param probeAddress the container address from which this node sends its probes
 * @param paths one path for each connected peer and IP version of the containers
 * @param routes the number of addresses of other nodes' containers that are reached directly
 * @param fallbacks how often a direct path has fallen back to the tunnel because its probes were lost
 * @param refusedPackets packets between container addresses that came from the underlay, but not from an agreed peer
 *     that announces their source
 * @param sent the traffic sent directly since the agent started
 * @param received the traffic received directly since the agent started
 */
public record DirectRoutingStatus(
        Optional<TunnelReason> unavailable,
        Optional<String> error,
        Optional<Inet4Address> probeAddress,
        List<Path> paths,
        int routes,
        long fallbacks,
        long refusedPackets,
        PacketCount sent,
        PacketCount received) {
    public DirectRoutingStatus {
        paths = List.copyOf(paths);
    }

    /** Returns a copy that also counts traffic that has bypassed the counters of direct routing. */
    public DirectRoutingStatus plus(PacketCount moreSent, PacketCount moreReceived) {
        return new DirectRoutingStatus(
                unavailable,
                error,
                probeAddress,
                paths,
                routes,
                fallbacks,
                refusedPackets,
                sent.plus(moreSent),
                received.plus(moreReceived));
    }

    /**
     * The path to one peer, for one IP version.
     *
     * @param link the name of the host's interface on the peer's segment, if there is one
     * @param tunnelled why packets use the tunnel; empty while they are routed directly
     * @param packets the packets sent directly, where one offloaded TCP segment of up to 64 kB counts once
     */
    public record Path(
            PeerName peer,
            boolean ipv6,
            Optional<String> link,
            Optional<TunnelReason> tunnelled,
            long packets,
            long bytes) {}
}
