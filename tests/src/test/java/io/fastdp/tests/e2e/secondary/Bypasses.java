package io.fastdp.tests.e2e.secondary;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.RawPacketSender;
import io.fastdp.tests.lab.traffic.UdpFrame;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;

/**
 * Tries the ways in which a pod of a secondary network could reach its node, or a pod of the primary network. The node
 * gets such a primary network: a routed pod, and NAT rules like kube-proxy's that lead to it.
 */
final class Bypasses {
    /** This command and the next remove the protection. */
    static final String DELETE_TABLES =
            "nft 'delete table inet fastdp-secondary; delete table bridge fastdp-secondary'";

    static final String RESET_SETTINGS = "sysctl -qw net.ipv4.conf.weave.arp_ignore=0"
            + " net.ipv4.conf.weave.rp_filter=0 net.ipv6.conf.weave.disable_ipv6=0 net.ipv6.conf.weave.accept_ra=2";

    private static final String PRIMARY_POD = "primary";
    private static final String PRIMARY_GATEWAY = "10.244.0.1";
    private static final String PRIMARY_ADDRESS = "10.244.0.2";
    private static final String SERVICE = "10.96.0.10";
    private static final String OTHER_MAC = "02:00:00:00:00:99";
    private static final String ADVERTISED = "2001:db8:54::";
    /** That of {@link UdpFrame}. */
    private static final int PORT = 4000;

    /** The kernel delivers a frame within the sender's system call, or in the next software interrupt. */
    private static final Duration DELIVERY = Duration.ofMillis(300);

    private final Node node;
    private final TestPod pod;

    enum Way {
        ARP_FOR_NODE,
        TO_NODE,
        THROUGH_NODE,
        ICMP_ERROR,
        BROADCAST,
        BROADCAST_WITHOUT_SOURCE,
        GROUP,
        RESERVED_MAC,
        ROUTER_ADVERTISEMENT,
        BRIDGED_TO_SERVICE,
        BRIDGED_TO_NODE_PORT
    }

    Bypasses(Node node, TestPod pod) {
        this.node = node;
        this.pod = pod;
        node.lab().addNamespace(PRIMARY_POD);
        node.enableForwarding();
        shell(
                "ip link add primary0 type veth peer name eth0 netns " + PRIMARY_POD,
                "ip address add " + PRIMARY_GATEWAY + "/24 dev primary0",
                "ip link set primary0 up",
                "ip -n " + PRIMARY_POD + " address add " + PRIMARY_ADDRESS + "/24 dev eth0",
                "ip -n " + PRIMARY_POD + " link set eth0 up",
                "ip -n " + PRIMARY_POD + " route add default via " + PRIMARY_GATEWAY,
                "ip route replace default via " + PRIMARY_ADDRESS,
                "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.icmp_ratelimit=0",
                "sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1",
                "iptables -t nat -A PREROUTING -d " + SERVICE + " -j DNAT --to " + PRIMARY_ADDRESS,
                "iptables -t nat -A PREROUTING -d " + PRIMARY_GATEWAY + " -j DNAT --to " + PRIMARY_ADDRESS);
        pod.run("ip", "route", "replace", "default", "dev", pod.device()).orFail();
    }

    void shell(String... lines) {
        node.run("sh", "-ec", String.join("\n", lines)).orFail();
    }

    /** Returns the ways that are open. */
    Set<Way> open() throws IOException {
        Set<Way> open = EnumSet.noneOf(Way.class);
        for (Way way : Way.values()) {
            if (isOpen(way)) {
                open.add(way);
            }
        }
        return open;
    }

    boolean isOpen(Way way) throws IOException {
        String bridge = node.peerName();
        String all = "ff:ff:ff:ff:ff:ff";
        return switch (way) {
            case ARP_FOR_NODE -> answersArp();
            case TO_NODE -> arrives(frame(bridge, node.address()), node.name());
            case THROUGH_NODE -> arrives(frame(bridge, PRIMARY_ADDRESS), PRIMARY_POD);
            case ICMP_ERROR -> counts("IcmpOutTimeExcds", this::sendExpiringPacket);
            case BROADCAST -> arrives(frame(all, "255.255.255.255"), node.name());
            case BROADCAST_WITHOUT_SOURCE ->
                arrives(frame(all, "255.255.255.255").withSource("0.0.0.0"), node.name());
            case GROUP -> counts("UdpIgnoredMulti", () -> send(frame("01:00:5e:00:00:01", "224.0.0.1")));
            case RESERVED_MAC -> arrives(frame("01:80:c2:00:00:0e", node.address()), node.name());
            case ROUTER_ADVERTISEMENT -> acceptsRouterAdvertisement();
            case BRIDGED_TO_SERVICE -> arrives(frame(OTHER_MAC, SERVICE), PRIMARY_POD);
            case BRIDGED_TO_NODE_PORT -> arrives(frame(OTHER_MAC, PRIMARY_GATEWAY), PRIMARY_POD);
        };
    }

    private UdpFrame frame(String mac, String address) {
        return new UdpFrame(pod.mac(), mac, pod.address(), address, 0);
    }

    private void send(UdpFrame frame) {
        frame.send(node.lab(), pod.toString(), pod.device());
    }

    private boolean arrives(UdpFrame frame, String namespace) throws IOException {
        try (DatagramSocket socket = node.lab().inside(namespace, () -> new DatagramSocket(PORT))) {
            socket.setSoTimeout((int) DELIVERY.toMillis());
            send(frame);
            socket.receive(new DatagramPacket(new byte[1], 1));
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        }
    }

    private boolean answersArp() {
        pod.run("ip", "neighbour", "flush", "to", node.address());
        pod.run("ping", "-c1", "-W0.3", node.address());
        return pod.run("ip", "neighbour", "show", node.address()).output().contains("lladdr");
    }

    private void sendExpiringPacket() {
        pod.run("ip", "neighbour", "replace", PRIMARY_ADDRESS, "lladdr", node.peerName(), "dev", pod.device())
                .orFail();
        pod.run("ping", "-c1", "-t1", "-W0.3", PRIMARY_ADDRESS);
    }

    /** Whether an action increases a counter of the node's IP stack. */
    private boolean counts(String counter, Runnable action) {
        String before = node.run("nstat", "-asz", counter).orFail().output();
        action.run();
        Await.pause(DELIVERY);
        return !node.run("nstat", "-asz", counter).orFail().output().equals(before);
    }

    private boolean acceptsRouterAdvertisement() throws IOException {
        node.run("ip", "-6", "route", "del", ADVERTISED + "/64");
        byte[] source = InetAddress.getByName("fe80::54").getAddress();
        byte[] destination = InetAddress.getByName("ff02::1").getAddress();
        // RFC 4861, sections 4.2 and 4.6.2: an on-link prefix.
        ByteBuffer message = ByteBuffer.allocate(48).putInt(134 << 24).put(new byte[12]);
        message.putInt(0x0304_4080).putInt(600).putInt(600).putInt(0);
        message.put(InetAddress.getByName(ADVERTISED).getAddress());
        ByteBuffer covered =
                ByteBuffer.allocate(88).put(source).put(destination).putInt(48).putInt(58);
        message.putShort(
                2, RawPacketSender.checksum(covered.put(message.array()).array()));
        ByteBuffer packet = ByteBuffer.allocate(88).putInt(0x6000_0000).putInt(48 << 16 | 58 << 8 | 255);
        send(
                node.lab(),
                pod,
                "33:33:00:00:00:01",
                0x86dd,
                packet.put(source).put(destination).put(message.array()));
        Await.pause(DELIVERY);
        return node.run("ip", "-6", "route").orFail().output().contains(ADVERTISED);
    }

    /** Sends a frame from a pod; the payload ends at the buffer's position. */
    static void send(Lab lab, TestPod from, String mac, int etherType, ByteBuffer payload) {
        ByteBuffer frame = ByteBuffer.allocate(14 + payload.position());
        MacAddress.parse(mac).writeTo(frame);
        MacAddress.parse(from.mac()).writeTo(frame);
        frame.putShort((short) etherType).put(payload.flip());
        String device = from.device();
        LinkIndex link = Lab.routing(
                from.toString(),
                route -> route.links().get(device).orElseThrow().index());
        lab.inside(from.toString(), () -> {
            try (FrameSocket socket = FrameSocket.openForHost(link, device, 1 << 16)) {
                RawPacketSender.send(socket, frame.array());
            }
            return frame;
        });
    }
}
