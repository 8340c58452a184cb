package io.fastdp.tests.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * An Ethernet frame with an empty UDP datagram over IPv4 or IPv6, for addresses and tags that the sender's kernel would
 * not use.
 *
 * @param vlan the VLAN id, or 0 for a frame without a tag
 */
public record UdpFrame(String sourceMac, String destinationMac, String source, String destination, int vlan) {
    private static final byte UDP = 17;
    private static final byte TTL = 64;
    private static final short PORT = 4000;
    private static final short UDP_HEADER = 8;

    /** The frame that one pod would send to the other. */
    public static UdpFrame between(TestPod from, TestPod to) {
        return new UdpFrame(from.mac(), to.mac(), from.address(), to.address(), 0);
    }

    public UdpFrame withVlan(int id) {
        return new UdpFrame(sourceMac, destinationMac, source, destination, id);
    }

    public UdpFrame withSource(String address) {
        return new UdpFrame(sourceMac, destinationMac, address, destination, vlan);
    }

    /** Whether a captured packet is this datagram. */
    public boolean matches(CapturedPacket packet) {
        return packet.isUdp() && packet.isFrom(source) && packet.isTo(destination) && packet.vlan() == vlan;
    }

    /** Sends the frame on an interface of a node or a pod. */
    public void send(Lab lab, String namespace, String device) {
        LinkIndex link = Lab.routing(
                namespace, route -> route.links().get(device).orElseThrow().index());
        lab.inside(namespace, () -> {
            try (FrameSocket socket = FrameSocket.openForHost(link, device, 1 << 16)) {
                RawPacketSender.send(socket, bytes());
                assertThat(socket.unsent()).as("frames that the kernel refused").isZero();
            }
            return this;
        });
    }

    private byte[] bytes() throws IOException {
        byte[] from = InetAddress.getByName(source).getAddress();
        byte[] to = InetAddress.getByName(destination).getAddress();
        ByteBuffer frame = ByteBuffer.allocate(128);
        MacAddress.parse(destinationMac).writeTo(frame);
        MacAddress.parse(sourceMac).writeTo(frame);
        if (vlan != 0) {
            frame.putShort((short) 0x8100).putShort((short) vlan);
        }
        short checksum = 0;
        if (from.length == 4) {
            ByteBuffer header = ByteBuffer.allocate(20).putInt(0x4500_0000 + 20 + UDP_HEADER);
            header.putInt(0).put(TTL).put(UDP).putShort((short) 0).put(from).put(to);
            header.putShort(10, RawPacketSender.checksum(header.array()));
            frame.putShort((short) 0x0800).put(header.array());
        } else {
            frame.putShort((short) 0x86dd).putInt(0x6000_0000).putShort(UDP_HEADER);
            frame.put(UDP).put(TTL).put(from).put(to);
            // The checksum is optional only over IPv4. It covers the pseudo-header of RFC 8200, section 8.1.
            ByteBuffer covered = ByteBuffer.allocate(48).put(from).put(to);
            covered.putInt(UDP_HEADER).putInt(UDP).putShort(PORT).putShort(PORT).putShort(UDP_HEADER);
            checksum = RawPacketSender.checksum(covered.array());
        }
        frame.putShort(PORT).putShort(PORT).putShort(UDP_HEADER).putShort(checksum);
        return Arrays.copyOf(frame.array(), frame.position());
    }
}
