package io.fastdp.ebpf;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.InternetChecksum;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/** A TCP frame with correct checksums, and the VXLAN packet around it. */
record TestFrame(
        MacAddress toMac, MacAddress fromMac, InetSocketAddress from, InetSocketAddress to, int flags, int payload) {
    static final int ACK = 0x10;
    static final int VXLAN_PORT = 6784;
    private static final int TCP = 6;
    private static final int UDP = 17;

    /** One end of a tunnel. */
    record TunnelEnd(MacAddress mac, InetAddress address, int shortId) {}

    TestFrame reversed() {
        return new TestFrame(fromMac, toMac, to, from, flags, payload);
    }

    TestFrame withMacs(MacAddress newTo, MacAddress newFrom) {
        return new TestFrame(newTo, newFrom, from, to, flags, payload);
    }

    TestFrame withDestination(InetSocketAddress other) {
        return new TestFrame(toMac, fromMac, from, other, flags, payload);
    }

    TestFrame withFlags(int others) {
        return new TestFrame(toMac, fromMac, from, to, others, payload);
    }

    TestFrame withPayload(int bytes) {
        return new TestFrame(toMac, fromMac, from, to, flags, bytes);
    }

    byte[] bytes() {
        byte[] source = from.getAddress().getAddress();
        ByteBuffer checked = ByteBuffer.allocate(2 * source.length + 4 + 20 + payload);
        checked.put(source)
                .put(to.getAddress().getAddress())
                .putShort((short) TCP)
                .putShort((short) (20 + payload));
        int start = checked.position();
        checked.putShort((short) from.getPort())
                .putShort((short) to.getPort())
                .putInt(1000)
                .putInt(2001);
        checked.put((byte) 0x50).put((byte) flags).putShort((short) 512);
        checked.putShort(start + 16, InternetChecksum.of(0, checked.array(), 0, checked.capacity()));
        return frame(toMac, fromMac, from.getAddress(), to.getAddress(), TCP, checked.position(start));
    }

    byte[] inTunnel(TunnelEnd sender, TunnelEnd receiver) {
        byte[] inner = bytes();
        ByteBuffer udp = ByteBuffer.allocate(16 + inner.length);
        udp.putShort((short) 50000)
                .putShort((short) VXLAN_PORT)
                .putShort((short) udp.capacity())
                .putShort((short) 0);
        udp.putInt(0x0800_0000)
                .putInt((receiver.shortId() << 12 | sender.shortId()) << 8)
                .put(inner);
        return frame(receiver.mac(), sender.mac(), sender.address(), receiver.address(), UDP, udp.flip());
    }

    private static byte[] frame(
            MacAddress toMac, MacAddress fromMac, InetAddress from, InetAddress to, int protocol, ByteBuffer content) {
        boolean ipv4 = from instanceof Inet4Address;
        int length = content.remaining();
        ByteBuffer frame = ByteBuffer.allocate(14 + (ipv4 ? 20 : 40) + length);
        toMac.writeTo(frame);
        fromMac.writeTo(frame);
        if (ipv4) {
            frame.putShort((short) 0x0800)
                    .putShort((short) 0x4500)
                    .putShort((short) (20 + length))
                    .putInt(0);
            frame.put((byte) 64)
                    .put((byte) protocol)
                    .putShort((short) 0)
                    .put(from.getAddress())
                    .put(to.getAddress());
            frame.putShort(24, InternetChecksum.of(0, frame.array(), 14, 20));
        } else {
            frame.putShort((short) 0x86dd).putInt(0x6000_0000).putShort((short) length);
            frame.put((byte) protocol).put((byte) 64).put(from.getAddress()).put(to.getAddress());
        }
        return frame.put(content).array();
    }
}
