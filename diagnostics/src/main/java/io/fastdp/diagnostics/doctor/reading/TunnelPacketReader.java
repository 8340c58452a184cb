package io.fastdp.diagnostics.doctor.reading;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.IpProtocols.ESP;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.packet.SocketFilter;
import io.fastdp.netlink.route.LinkIndex;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * Counts the VXLAN and ESP packets that arrive from other nodes, for {@code fastdp doctor}. It captures them before the
 * host's firewall sees them, which shows whether missing packets are dropped by the network or by this host.
 *
 * <p>The capture ends once it has seen a packet from each connected node. That normally takes little time, because
 * agents send a heartbeat every 0.7 s.
 *
 * @param port the VXLAN port
 * @param nanos the maximum duration of the capture
 */
public record TunnelPacketReader(List<ConnectionReport> connections, int port, long nanos)
        implements Callable<Map<String, Long>> {
    private static final int RECEIVE_BYTES = 1 << 20;
    private static final int SLOTS = 8;
    private static final int POLL_MILLIS = 100;
    private static final int MAX_NODES = 500;

    /** The number of IPv6 addresses that fit into a socket filter. */
    private static final int MAX_IPV6_NODES = 300;

    private static final int MIN_FRAME = ETHERNET_HEADER + 28;

    /** ESP and VXLAN count together, because the ESP offload decrypts packets before a capture sees them. */
    private static final String COUNTER = "tunnel from ";

    /** The key under which packets from this connection's peer are counted. */
    public static String counter(ConnectionReport connection) {
        return COUNTER + connection.host();
    }

    @Override
    public Map<String, Long> call() throws IOException {
        Map<String, Long> arrived = new HashMap<>();
        Map<NetworkInterface, Set<InetAddress>> expected = expected();
        for (Map.Entry<NetworkInterface, Set<InetAddress>> device : expected.entrySet()) {
            LinkIndex link = new LinkIndex(device.getKey().getIndex());
            try (FrameSocket socket =
                            FrameSocket.openForHost(link, device.getKey().getName(), RECEIVE_BYTES);
                    PacketPoll poll = PacketPoll.open(socket)) {
                listen(socket, poll, device.getValue(), arrived);
            }
        }
        return arrived;
    }

    /** Returns the addresses of the connected nodes, grouped by outgoing device. */
    private Map<NetworkInterface, Set<InetAddress>> expected() throws IOException {
        SetMultimap<InetAddress, InetAddress> bySource = HashMultimap.create();
        for (ConnectionReport connection : connections.stream().limit(MAX_NODES).toList()) {
            String host = connection.host();
            if (connection.isEstablished() && InetAddresses.isInetAddress(host)) {
                InetAddress address = InetAddresses.forString(host);
                bySource.put(sourceFor(new InetSocketAddress(address, port)), address);
            }
        }
        // Each search for a device lists all of them, and a node may have one for each peer.
        Map<NetworkInterface, Set<InetAddress>> expected = new HashMap<>();
        for (InetAddress source : bySource.keySet()) {
            NetworkInterface device = NetworkInterface.getByInetAddress(source);
            if (device == null) {
                throw new IOException("no device has the address " + source.getHostAddress());
            }
            expected.computeIfAbsent(device, any -> new HashSet<>()).addAll(bySource.get(source));
        }
        return expected;
    }

    /** Finds this node's address towards a peer. Connecting a UDP socket sends no packet. */
    private static InetAddress sourceFor(InetSocketAddress peer) throws IOException {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(peer);
            return ((InetSocketAddress) channel.getLocalAddress()).getAddress();
        }
    }

    private void listen(FrameSocket socket, PacketPoll poll, Set<InetAddress> missing, Map<String, Long> arrived)
            throws NetlinkException {
        FrameBatch batch = new FrameBatch(SLOTS);
        socket.filter(from(missing));
        // The deadline starts only now, because opening the socket can be slow on a busy host.
        long end = System.nanoTime() + nanos;
        while (!missing.isEmpty() && System.nanoTime() < end) {
            poll.await(POLL_MILLIS);
            while (socket.receive(batch) && System.nanoTime() < end) {
                List<InetAddress> sources = new ArrayList<>();
                for (int frame = 0; frame < batch.count(); frame++) {
                    read(batch.memory().bytes(), batch.offset(frame), batch.length(frame), sources, arrived);
                }
                if (missing.removeAll(sources)) {
                    socket.filter(from(missing));
                }
            }
        }
    }

    private static SocketFilter from(Set<InetAddress> addresses) {
        SocketFilter.Writer program = new SocketFilter.Writer().drop();
        for (InetAddress address : Iterables.limit(
                addresses, addresses.stream().anyMatch(Inet6Address.class::isInstance) ? MAX_IPV6_NODES : MAX_NODES)) {
            int next = program.here();
            program.accept().requireSource(address, next);
        }
        return program.done();
    }

    private void read(ByteBuffer octets, int offset, int length, List<InetAddress> sources, Map<String, Long> arrived) {
        int type = length < MIN_FRAME ? 0 : octets.getShort(offset + ETHERNET_HEADER - 2);
        boolean ipv6 = type == (short) EtherTypes.IPV6 && length >= ETHERNET_HEADER + IpVersion.IPV6.headerLength();
        if (type != EtherTypes.IPV4 && !ipv6) {
            return;
        }
        int ip = offset + ETHERNET_HEADER;
        int protocol = octets.get(ip + IpVersion.of(ipv6).protocolOffset());
        int udp = ip + (ipv6 ? IpVersion.IPV6.headerLength() : (octets.get(ip) & 15) * 4);
        boolean vxlan = protocol == IpProtocols.UDP
                && udp + 4 <= offset + length
                && (octets.getShort(udp + 2) & 0xffff) == port;
        if (vxlan || protocol == ESP) {
            InetAddress source = ipv6
                    ? InetSocketName.toAddress(octets.getLong(ip + 8), octets.getLong(ip + 16))
                    : InetSocketName.toAddress(octets.getInt(ip + 12));
            sources.add(source);
            arrived.merge(COUNTER + InetAddresses.toAddrString(source), 1L, Long::sum);
        }
    }
}
