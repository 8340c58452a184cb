package io.fastdp.netlink.packet;

import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;
import static io.fastdp.netlink.IpProtocols.UDP;

import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NetlinkException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the NAT routers and firewalls in front of this host expect packets from remote UDP endpoints, by sending each an
 * empty datagram from a port that the caller need not own. Needs {@code CAP_NET_RAW}. Stateless.
 *
 * <p>An IPv4 datagram must expire before it reaches the remote router. A Linux router that accepts it would track it as a
 * connection of its own, and then give the remote host another port. Probes like those of traceroute find a TTL that
 * passes all of this host's routers, and is still safe.
 */
public final class HolePunch {
    private static final int SOL_IP = 0;
    private static final int IP_TTL = 2;
    private static final int IP_RECVERR = 11;
    private static final int SOL_IPV6 = 41;
    private static final int IPV6_CHECKSUM = 7;
    private static final int SO_ERROR = 4;
    /** How a socket reports ICMP "time exceeded", and a router that rejects the probe instead of tracking it. */
    private static final int EHOSTUNREACH = 113;

    private static final int UDP_CHECKSUM = 6;
    private static final int TRACEROUTE_PORT = 33_434;

    /** Passes one router. */
    private static final int LEAST_TTL = 2;

    private static final int MOST_TTL = 8;
    private static final int REMOTES_AT_ONCE = 16;
    private static final Duration REPLY_TIME = Duration.ofMillis(200);

    private record Probe(InetSocketAddress remote, int ttl, int socket) {}

    private HolePunch() {}

    /** Blocks for 200 ms for every 16 remotes. A remote without a route is skipped. */
    public static void open(int port, List<InetSocketAddress> remotes) throws NetlinkException, InterruptedException {
        for (int first = 0; first < remotes.size(); first += REMOTES_AT_ONCE) {
            List<InetSocketAddress> some = remotes.subList(first, Math.min(remotes.size(), first + REMOTES_AT_ONCE));
            List<Probe> probes = new ArrayList<>();
            try {
                for (InetSocketAddress remote : some) {
                    for (int ttl = LEAST_TTL + 1; ttl <= MOST_TTL && !isIpv6(remote); ttl++) {
                        probes.add(probe(remote, ttl));
                    }
                }
                Thread.sleep(probes.isEmpty() ? 0 : REPLY_TIME.toMillis());
                for (InetSocketAddress remote : some) {
                    send(
                            port,
                            remote,
                            probes.stream()
                                    .filter(probe -> probe.remote().equals(remote) && hasExpired(probe))
                                    .mapToInt(Probe::ttl)
                                    .max()
                                    .orElse(LEAST_TTL));
                }
            } finally {
                probes.forEach(probe -> LibC.close(probe.socket()));
            }
        }
    }

    private static boolean isIpv6(InetSocketAddress remote) {
        return remote.getAddress() instanceof Inet6Address;
    }

    private static Probe probe(InetSocketAddress remote, int ttl) throws NetlinkException {
        int socket =
                LibC.checked("open a UDP socket", LibC.socket(LibC.AF_INET, LibC.SOCK_DGRAM | LibC.SOCK_CLOEXEC, 0));
        // A probe that fails in any step counts as unanswered.
        LibC.setsockopt(socket, SOL_IP, IP_RECVERR, 1);
        LibC.setsockopt(socket, SOL_IP, IP_TTL, ttl);
        LibC.sendto(
                socket,
                LibC.allocate(1),
                LibC.MSG_DONTWAIT,
                InetSocketName.of(remote.getAddress(), TRACEROUTE_PORT + ttl));
        return new Probe(remote, ttl, socket);
    }

    private static boolean hasExpired(Probe probe) {
        ByteBuffer error = LibC.allocate(Integer.BYTES);
        return LibC.getsockopt(probe.socket(), LibC.SOL_SOCKET, SO_ERROR, error) >= 0
                && error.getInt(0) == EHOSTUNREACH;
    }

    private static void send(int port, InetSocketAddress remote, int ttl) throws NetlinkException {
        int family = isIpv6(remote) ? LibC.AF_INET6 : LibC.AF_INET;
        int socket = LibC.socket(family, LibC.SOCK_RAW | LibC.SOCK_CLOEXEC, UDP);
        LibC.checked("open a raw UDP socket", socket);
        try {
            LibC.checked(
                    "configure a raw UDP socket",
                    isIpv6(remote)
                            ? LibC.setsockopt(socket, SOL_IPV6, IPV6_CHECKSUM, UDP_CHECKSUM)
                            : LibC.setsockopt(socket, SOL_IP, IP_TTL, ttl));
            ByteBuffer header = ByteBuffer.allocateDirect(UDP_HEADER)
                    .putShort(0, (short) port)
                    .putShort(2, (short) remote.getPort())
                    .putShort(4, (short) UDP_HEADER);
            LibC.sendto(socket, header, LibC.MSG_DONTWAIT, InetSocketName.of(remote.getAddress(), 0));
        } finally {
            LibC.close(socket);
        }
    }
}
