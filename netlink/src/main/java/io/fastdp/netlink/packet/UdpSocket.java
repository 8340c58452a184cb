package io.fastdp.netlink.packet;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.InetAddressText;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * A UDP socket that exchanges datagrams with many peers ({@code udp(7)}, {@code ip(7)}, {@code ipv6(7)}). It can send
 * with or without the don't-fragment bit. The socket is never connected, so that an ICMP error about one peer does not
 * affect the traffic of the others.
 */
public final class UdpSocket extends PacketSocket {
    static final int SOL_UDP = 17;
    static final int UDP_SEGMENT = 103;
    static final int UDP_GRO = 104;

    static final int SOL_IP = 0;
    private static final int IP_MTU_DISCOVER = 10;
    private static final int IP_MULTICAST_IF = 32;
    private static final int IP_ADD_MEMBERSHIP = 35;
    static final int SOL_IPV6 = 41;
    private static final int IPV6_MULTICAST_IF = 17;
    private static final int IPV6_ADD_MEMBERSHIP = 20;
    private static final int IPV6_MTU_DISCOVER = 23;
    private static final int IPV6_V6ONLY = 26;
    private static final int IPV6_ADDR_PREFERENCES = 72;
    private static final int IPV6_PREFER_SRC_PUBLIC = 2;
    private static final int IP_PMTUDISC_DONT = 0;
    private static final int IP_PMTUDISC_DO = 2;
    private static final int SO_NO_CHECK = 11;
    private static final int SO_MEMINFO = 55;
    private static final int MEMINFO_BYTES = 9 * Integer.BYTES;
    private static final int MEMINFO_DROPS = 8 * Integer.BYTES;
    private static final int IP_MREQN_BYTES = 12;
    private static final int IPV6_MREQ_BYTES = 20;
    private static final int EIO = 5;
    private static final int EINVAL = 22;
    private static final int EMSGSIZE = 90;

    /** The treatment of a datagram that is larger than the path MTU. */
    public enum Fragmentation {
        /** Routers or this host may fragment it. */
        ALLOWED(IP_PMTUDISC_DONT),
        /** It has the don't-fragment bit: this host refuses it with {@code EMSGSIZE} once the path MTU is known. */
        FORBIDDEN(IP_PMTUDISC_DO);

        private final int option;

        Fragmentation(int option) {
            this.option = option;
        }
    }

    /** A socket that is connected to addresses in order to read their path MTU. Never sends. */
    private final int mtuQuerySocket;

    private final PathMtuQuery mtuQuery = new PathMtuQuery();
    private final boolean ipv6;

    private final NativeMemory option = NativeMemory.ofNativeOrder(Integer.BYTES);
    private Fragmentation current = Fragmentation.ALLOWED;
    private boolean joins = true;

    private UdpSocket(String name, int fd, int mtuQuerySocket, boolean ipv6) {
        super(name, fd);
        this.ipv6 = ipv6;
        this.mtuQuerySocket = mtuQuerySocket;
    }

    /**
     * Opens one in the calling thread's network namespace.
     *
     * @param address as {@link InetSocketName#toInt}; 0 for all of this host
     * @param receiveBytes how much may wait to be received
     */
    public static UdpSocket open(int address, int port, int receiveBytes) throws NetlinkException {
        return open(InetSocketName.toAddress(address), port, receiveBytes);
    }

    /**
     * Opens a socket on an address of either family. {@code ::} binds to all addresses of both, or of IPv4 if the
     * kernel has no IPv6.
     */
    public static UdpSocket open(InetAddress address, int port, int receiveBytes) throws NetlinkException {
        String host = InetAddressText.format(address.getAddress());
        boolean ipv6 = address instanceof Inet6Address;
        String name = "UDP socket on " + (ipv6 ? "[" + host + "]" : host) + ":" + port;
        int family = ipv6 ? LibC.AF_INET6 : LibC.AF_INET;
        int mtuQuerySocket;
        try {
            mtuQuerySocket = descriptor(name, family, LibC.SOCK_DGRAM);
        } catch (NetlinkException e) {
            if (ipv6 && address.isAnyLocalAddress() && e.is(Errno.EAFNOSUPPORT)) {
                return open(0, port, receiveBytes);
            }
            throw e;
        }
        UdpSocket socket;
        try {
            bind("to " + host, mtuQuerySocket, address, 0);
            socket = new UdpSocket(name, descriptor(name, family, LibC.SOCK_DGRAM), mtuQuerySocket, ipv6);
        } catch (NetlinkException | RuntimeException | Error e) {
            LibC.close(mtuQuerySocket);
            throw e;
        }
        return NetlinkCalls.closingOnFailure(socket::close, () -> {
            bind(name, socket.fd(), address, port);
            socket.setReceiveBuffer(receiveBytes);
            socket.limitSendWait();
            socket.set("switch path MTU discovery off", SOL_IP, IP_MTU_DISCOVER, IP_PMTUDISC_DONT);
            if (ipv6) {
                socket.set("switch path MTU discovery off", SOL_IPV6, IPV6_MTU_DISCOVER, IP_PMTUDISC_DONT);
                // Peers answer to the source address, and a temporary one (RFC 8981) disappears.
                socket.set("prefer lasting source addresses", SOL_IPV6, IPV6_ADDR_PREFERENCES, IPV6_PREFER_SRC_PUBLIC);
            }
            // UDP GRO needs Linux 5.0; without it datagrams arrive one by one.
            LibC.setsockopt(
                    socket.fd(), SOL_UDP, UDP_GRO, LibC.allocate(Integer.BYTES).putInt(0, 1));
            return socket;
        });
    }

    private static void bind(String what, int fd, InetAddress address, int port) throws NetlinkException {
        if (address instanceof Inet6Address) {
            // Whatever net.ipv6.bindv6only says.
            LibC.checked("allow IPv4 " + what, LibC.setsockopt(fd, SOL_IPV6, IPV6_V6ONLY, 0));
        }
        LibC.checked("bind " + what, LibC.bind(fd, InetSocketName.of(address, port)));
    }

    @Override
    void release() {
        LibC.close(mtuQuerySocket);
    }

    /**
     * Receives the datagrams that have arrived, without waiting, as many as fit into the batch.
     *
     * @return whether datagrams were received, so that there may be more
     */
    public boolean receive(DatagramBatch batch) throws NetlinkException {
        int received = receive(batch.messages);
        batch.accept(Math.max(received, 0));
        return checkReceived(received) > 0;
    }

    /**
     * Sends all datagrams. Errors are stored in the queue ({@link DatagramQueue#error}); the other datagrams are sent
     * nevertheless.
     */
    public void send(DatagramQueue queue, Fragmentation fragmentation) throws NetlinkException {
        choose(fragmentation);
        int messages = queue.compose(0, queue.count(), joins);
        int next = 0;
        while (next < messages) {
            int sent = send(queue.messages(), next, messages - next);
            if (sent < 0) {
                int first = queue.first(next);
                int end = queue.first(next + 1);
                if (end - first > 1 && isGsoError(-sent)) {
                    // The messages after it are composed again, since both use the same headers.
                    sendSeparately(queue, first, end);
                    messages = queue.compose(end, queue.count(), joins);
                    next = 0;
                    continue;
                }
                failed(queue, first, end, -sent);
            }
            next += Math.max(sent, 1);
        }
    }

    /** Switches the option for the don't-fragment bit, which is simpler than a second socket on the same port. */
    private void choose(Fragmentation wanted) throws NetlinkException {
        if (wanted == current) {
            return;
        }
        enter();
        try {
            option.bytes().putInt(0, wanted.option);
            int result = LibC.setsockopt(fd(), SOL_IP, IP_MTU_DISCOVER, option.address(), Integer.BYTES);
            if (result >= 0 && ipv6) {
                result = LibC.setsockopt(fd(), SOL_IPV6, IPV6_MTU_DISCOVER, option.address(), Integer.BYTES);
            }
            if (result < 0) {
                LibC.checked("choose fragmentation " + wanted + " of " + name(), result);
            }
            current = wanted;
        } finally {
            leave();
        }
    }

    /**
     * Whether the kernel refused joined datagrams: too long for the path (EINVAL or EMSGSIZE, which changed with Linux
     * 6.13), or no checksum offload.
     */
    private boolean isGsoError(int errno) {
        if (errno == EIO) {
            joins = false;
        }
        return errno == EIO || errno == EINVAL || errno == EMSGSIZE;
    }

    private void sendSeparately(DatagramQueue queue, int first, int end) throws NetlinkException {
        int messages = queue.compose(first, end, false);
        int next = 0;
        while (next < messages) {
            int sent = send(queue.messages(), next, messages - next);
            if (sent < 0) {
                failed(queue, first + next, first + next + 1, -sent);
            }
            next += Math.max(sent, 1);
        }
    }

    private static void failed(DatagramQueue queue, int first, int end, int errno) {
        for (int datagram = first; datagram < end; datagram++) {
            queue.failed(datagram, errno);
        }
    }

    /**
     * The largest IP packet that the path to an address carries, as far as the kernel knows: the MTU of the route, or
     * less after an ICMP message about any packet of this host.
     */
    public int pathMtu(InetAddress address) throws NetlinkException {
        enter();
        try {
            int mtu = mtuQuery.read(mtuQuerySocket, address);
            return mtu >= 0
                    ? mtu
                    : LibC.checked(
                            "find path MTU to " + InetAddressText.format(address.getAddress()) + " from " + name(),
                            mtu);
        } finally {
            leave();
        }
    }

    /** Sends IPv4 datagrams without a UDP checksum. The kernel then refuses to coalesce them. */
    public void omitChecksums() throws NetlinkException {
        set("set SO_NO_CHECK", LibC.SOL_SOCKET, SO_NO_CHECK, 1);
        joins = false;
    }

    /** Joins a multicast group on a link, until the socket is closed. */
    public void joinGroup(InetAddress group, LinkIndex link) throws NetlinkException {
        String what = "add the group " + InetAddressText.format(group.getAddress()) + " to the memberships";
        enter();
        try {
            if (group instanceof Inet6Address) {
                set(what, SOL_IPV6, IPV6_ADD_MEMBERSHIP, membership(group.getAddress(), IPV6_MREQ_BYTES, link));
            } else {
                set(what, SOL_IP, IP_ADD_MEMBERSHIP, membership(group.getAddress(), IP_MREQN_BYTES, link));
            }
        } finally {
            leave();
        }
    }

    /** Sends multicast by this link, whatever the routing table says. */
    public void sendMulticastBy(LinkIndex link) throws NetlinkException {
        String what = "choose the multicast interface";
        enter();
        try {
            set(what, SOL_IP, IP_MULTICAST_IF, membership(new byte[0], IP_MREQN_BYTES, link));
            if (ipv6) {
                set(what, SOL_IPV6, IPV6_MULTICAST_IF, link.value());
            }
        } finally {
            leave();
        }
    }

    /** A {@code struct ip_mreqn} or {@code ipv6_mreq}. Both begin with the group and end with the link's index. */
    private static ByteBuffer membership(byte[] group, int bytes, LinkIndex link) {
        return LibC.allocate(bytes).put(0, group).putInt(bytes - Integer.BYTES, link.value());
    }

    /** How many datagrams were dropped since the start, because the buffer was full or the filter refused them. */
    public long drops() throws NetlinkException {
        // Linux 4.12.
        return get("read drops", LibC.SOL_SOCKET, SO_MEMINFO, MEMINFO_BYTES).getInt(MEMINFO_DROPS) & 0xffff_ffffL;
    }

    /** Enables or disables UDP GSO and GRO, for benchmarks. */
    public void joins(boolean wanted) throws NetlinkException {
        if (joins == wanted) {
            return;
        }
        joins = wanted;
        set("set UDP_GRO", SOL_UDP, UDP_GRO, wanted ? 1 : 0);
    }
}
