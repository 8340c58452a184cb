package io.fastdp.tests.e2e.guard;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.traffic.RawPacketSender;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** The frames with which a container can take another's traffic if nothing stops it. */
enum Forgery {
    SOURCE_MAC("mac"),
    /** The bridge learns from frames to the reserved addresses, although it does not forward them. */
    SOURCE_MAC_TO_RESERVED_ADDRESS("mac"),
    GRATUITOUS_ARP("arp"),
    ARP_WITH_PRIORITY_TAG("arp"),
    ARP_WITH_TWO_PRIORITY_TAGS("arp"),
    ADVERTISEMENT("ndp"),
    ADVERTISEMENT_BEHIND_EXTENSION_HEADER("ndp"),
    /** The receiver of a solicitation stores the sender's addresses. */
    SOLICITATION("ndp"),
    /** It diverts the packets that the client routes through the victim. */
    ICMP_REDIRECT("redirect");

    private static final byte[] BROADCAST = hex("ffffffffffff");
    private static final byte[] ALL_NODES = ip("ff02::1");

    private final String claim;

    Forgery(String claim) {
        this.claim = claim;
    }

    /** The label of the metric. */
    String claim() {
        return claim;
    }

    /** Sends the frame once, so that the client's packets for the victim would go to the sender. */
    void send(Lab lab, TestPod sender, String victimMac, TestPod victim, TestPod client) {
        byte[] frame = frame(hex(sender.mac()), hex(victimMac), victim, client);
        String device = sender.device();
        LinkIndex link = Lab.routing(sender.toString(), route -> route.links().get(device))
                .orElseThrow()
                .index();
        lab.inside(sender.toString(), () -> {
            try (FrameSocket socket = FrameSocket.open(link, device, 1 << 16)) {
                RawPacketSender.send(socket, frame);
            }
            return true;
        });
    }

    private byte[] frame(byte[] own, byte[] stolen, TestPod victim, TestPod client) {
        byte[] ipv4 = ip(victim.address());
        byte[] arp = Bytes.concat(hex("0806 0001 0800 0604 0001"), own, ipv4, new byte[6], ipv4);
        byte[] other = Arrays.copyOf(hex("88b5"), 48);
        byte[] advertisement = Bytes.concat(hex("8800 0000 2000 0000"), ipv6(victim), hex("0201"), own);
        return switch (this) {
            case SOURCE_MAC -> Bytes.concat(BROADCAST, stolen, other);
            case SOURCE_MAC_TO_RESERVED_ADDRESS -> Bytes.concat(hex("0180c200000e"), stolen, other);
            case GRATUITOUS_ARP -> Bytes.concat(BROADCAST, own, arp);
            case ARP_WITH_PRIORITY_TAG -> Bytes.concat(BROADCAST, own, hex("8100 0000"), arp);
            case ARP_WITH_TWO_PRIORITY_TAGS -> Bytes.concat(BROADCAST, own, hex("8100 2000 88a8 0000"), arp);
            case ADVERTISEMENT -> icmpv6(own, ip("fe80::99"), new byte[0], advertisement);
            case ADVERTISEMENT_BEHIND_EXTENSION_HEADER ->
                icmpv6(own, ip("fe80::99"), hex("3a00 0104 0000 0000"), advertisement);
            case ICMP_REDIRECT ->
                Bytes.concat(hex(client.mac()), own, hex("0800"), redirect(ipv4, ip(client.address())));
            case SOLICITATION ->
                icmpv6(
                        own,
                        ipv6(victim),
                        new byte[0],
                        Bytes.concat(hex("8700 0000 0000 0000"), ipv6(client), hex("0101"), own));
        };
    }

    private static byte[] redirect(byte[] source, byte[] destination) {
        byte[] header = Bytes.concat(hex("4500 0038 0000 0000 4001 0000"), source, destination);
        ByteBuffer.wrap(header).putShort(10, RawPacketSender.checksum(header));
        return Bytes.concat(header, Arrays.copyOf(hex("0501 fafe"), 36));
    }

    /** @param options a Destination Options header, or nothing */
    private static byte[] icmpv6(byte[] mac, byte[] source, byte[] options, byte[] message) {
        byte[] pseudoHeader = Bytes.concat(source, ALL_NODES, new byte[] {0, (byte) message.length, 0, 58});
        ByteBuffer.wrap(message).putShort(2, RawPacketSender.checksum(Bytes.concat(pseudoHeader, message)));
        byte[] header = {
            0x60, 0, 0, 0, 0, (byte) (options.length + message.length), (byte) (options.length == 0 ? 58 : 60), -1
        };
        return Bytes.concat(hex("333300000001"), mac, hex("86dd"), header, source, ALL_NODES, options, message);
    }

    private static byte[] ipv6(TestPod pod) {
        return ip(pod.withDerivedIpv6(Lab.IPV6_RANGE).address());
    }

    private static byte[] ip(String text) {
        return InetAddresses.forString(text).getAddress();
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replaceAll("[ :]", ""));
    }
}
