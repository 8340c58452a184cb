package io.fastdp.tests.lab.traffic;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameQueue;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.packet.PacketPoll;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.tests.lab.policy.ConnectionProbe;
import io.fastdp.tests.lab.policy.PolicyNetwork;
import io.fastdp.tests.lab.policy.ProbeRunner;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;

/** Sends SCTP INIT packets and echo requests between pods, without needing SCTP in the kernel. */
public final class RawPacketSender {
    private static final int ETHERNET = 14;
    private static final int IPV4 = 20;
    private static final int SCTP = 132;
    private static final int ICMP = 1;
    private static final int ECHO_REQUEST = 8;
    private static final int SLOT = 128;
    private static final long LIMIT_MILLIS = 60_000;
    private static final int AGAIN_MILLIS = 200;

    private final ProbeRunner.Ends network;
    private final Function<InetAddress, MacAddress> macs;

    public RawPacketSender(PolicyNetwork network) {
        this(network, address -> PolicyNetwork.mac(List.of(address.getHostAddress())));
    }

    /** @param macs the MAC addresses of the pods */
    public RawPacketSender(ProbeRunner.Ends network, Function<InetAddress, MacAddress> macs) {
        this.network = network;
        this.macs = macs;
    }

    /** Those that arrived. */
    public Set<ConnectionProbe> send(Collection<ConnectionProbe> probes) throws IOException {
        List<ConnectionProbe> order = new ArrayList<>(probes);
        order.sort((one, other) -> Boolean.compare(one.allowed(), other.allowed()));
        Set<ConnectionProbe> wanted =
                order.stream().filter(ConnectionProbe::allowed).collect(Collectors.toSet());
        Map<String, FrameSocket> sockets = new LinkedHashMap<>();
        Set<ConnectionProbe> arrived = new HashSet<>();
        try {
            for (ConnectionProbe probe : order) {
                for (String end : List.of(probe.source(), probe.destination())) {
                    if (!sockets.containsKey(end)) {
                        sockets.put(end, open(end));
                    }
                }
            }
            try (PacketPoll poll = PacketPoll.open(sockets.values().toArray(FrameSocket[]::new))) {
                long start = System.nanoTime();
                do {
                    for (int number = 0; number < order.size(); number++) {
                        if (!arrived.contains(order.get(number))) {
                            send(sockets.get(order.get(number).source()), frame(order.get(number), number));
                        }
                    }
                    while (poll.await(AGAIN_MILLIS) != 0) {
                        for (Map.Entry<String, FrameSocket> each : sockets.entrySet()) {
                            receive(each.getKey(), each.getValue(), order, arrived);
                        }
                    }
                } while (!arrived.containsAll(wanted) && (System.nanoTime() - start) / 1_000_000 < LIMIT_MILLIS);
            }
        } finally {
            sockets.values().forEach(FrameSocket::close);
        }
        return arrived;
    }

    private FrameSocket open(String pod) throws IOException {
        try (RouteNetlink route = network.inside(pod, () -> RouteNetlink.open(NetlinkKernel.host()))) {
            LinkIndex link = route.links().get("eth0").map(Link::index).orElseThrow();
            return network.inside(pod, () -> FrameSocket.open(link, "eth0", 1 << 20));
        }
    }

    public static void send(FrameSocket socket, byte[] frame) throws IOException {
        NativeMemory memory = NativeMemory.ofNetworkOrder(SLOT);
        memory.bytes().put(0, frame);
        FrameQueue queue = new FrameQueue(1);
        queue.add(memory, 0, frame.length);
        socket.send(queue);
    }

    /** A frame tells its probe by the source port, or the id of the request. */
    private static void receive(
            String pod, FrameSocket socket, List<ConnectionProbe> probes, Set<ConnectionProbe> arrived)
            throws IOException {
        FrameBatch batch = new FrameBatch(16);
        if (!socket.receive(batch)) {
            return;
        }
        ByteBuffer bytes = batch.memory().bytes();
        for (int frame = 0; frame < batch.count(); frame++) {
            if (batch.length(frame) < ETHERNET + IPV4 + 8) {
                continue;
            }
            int ip = batch.offset(frame) + ETHERNET;
            int protocol = Byte.toUnsignedInt(bytes.get(ip + 9));
            // Errors come back for what the kernel does not serve, and are no requests.
            boolean request = protocol == ICMP && bytes.get(ip + IPV4) == ECHO_REQUEST;
            if (protocol == SCTP || request) {
                int number = Short.toUnsignedInt(bytes.getShort(ip + IPV4 + (request ? 4 : 0)));
                byte[] destination = new byte[4];
                bytes.get(ip + 16, destination);
                ConnectionProbe probe = probes.get(number % probes.size());
                if (probe.destination().equals(pod)
                        && Arrays.equals(destination, probe.to().getAddress())) {
                    arrived.add(probe);
                }
            }
        }
    }

    private byte[] frame(ConnectionProbe probe, int number) {
        byte[] payload = probe.protocol().equals("ICMP") ? echoRequest(number) : init(probe, number);
        ByteBuffer frame = ByteBuffer.allocate(ETHERNET + IPV4 + payload.length);
        write(macs.apply(probe.to()), frame);
        write(macs.apply(probe.from()), frame);
        frame.putShort((short) 0x0800);
        ByteBuffer header = ByteBuffer.allocate(IPV4)
                .putShort((short) 0x4500)
                .putShort((short) (IPV4 + payload.length))
                .putInt(number << Short.SIZE)
                .put((byte) 64)
                .put((byte) (probe.protocol().equals("ICMP") ? ICMP : SCTP))
                .putShort((short) 0)
                .put(probe.from().getAddress())
                .put(probe.to().getAddress());
        header.putShort(10, checksum(header.array()));
        return frame.put(header.array()).put(payload).array();
    }

    private static void write(MacAddress address, ByteBuffer to) {
        address.writeTo(to);
    }

    private static byte[] echoRequest(int number) {
        ByteBuffer request = ByteBuffer.allocate(16).putInt(ECHO_REQUEST << 24).putShort((short) number);
        return request.putShort(2, checksum(request.array())).array();
    }

    /** RFC 9260: the common header and a chunk INIT. */
    private static byte[] init(ConnectionProbe probe, int number) {
        ByteBuffer packet = ByteBuffer.allocate(32)
                .putShort((short) number)
                .putShort((short) probe.port())
                .putLong(0)
                .putInt(0x0100_0014)
                .putInt(number + 1)
                .putInt(65536)
                .putInt(0x000a_000a)
                .putInt(1);
        CRC32C checksum = new CRC32C();
        checksum.update(packet.array());
        return packet.putInt(8, Integer.reverseBytes((int) checksum.getValue())).array();
    }

    /** RFC 1071. */
    public static short checksum(byte[] octets) {
        int sum = 0;
        for (int i = 0; i < octets.length; i += 2) {
            sum += (octets[i] & 0xff) << Byte.SIZE | (octets[i + 1] & 0xff);
        }
        while (sum >>> Short.SIZE != 0) {
            sum = (sum & 0xffff) + (sum >>> Short.SIZE);
        }
        return (short) ~sum;
    }
}
