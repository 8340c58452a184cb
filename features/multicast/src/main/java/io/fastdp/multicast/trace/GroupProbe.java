package io.fastdp.multicast.trace;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;
import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.packet.DatagramQueue;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.packet.PacketTap;
import io.fastdp.netlink.packet.SocketFilter;
import io.fastdp.netlink.packet.UdpSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The UDP datagrams with which {@code fastdp trace} and {@code fastdp verify} test a multicast group. The payload has the
 * mark, a 32-bit tag that tells the datagrams of one test apart, and a line of text for whoever captures it. Immutable.
 *
 * @param mark a random number that identifies the test
 */
public record GroupProbe(InetAddress group, long mark) {
    private static final byte[] TEXT = " fastdp multicast probe\n".getBytes(US_ASCII);
    private static final int TAG = Long.BYTES;
    private static final int LENGTH = TAG + Integer.BYTES + TEXT.length;
    private static final int SNAP_LENGTH = 128;
    private static final int TAP_BYTES = 1 << 20;

    /** Returns the group that a text names, or empty if the text is not a multicast address. */
    public static Optional<InetAddress> parseGroup(String text) {
        // A zone such as %eth0 names an interface of a container, which does not exist here.
        String address = text.replaceFirst("%.*", "");
        return InetAddresses.isInetAddress(address)
                ? Optional.of(InetAddresses.forString(address)).filter(InetAddress::isMulticastAddress)
                : Optional.empty();
    }

    /** Reads the field {@code group} of another node's request. */
    public static InetAddress groupOf(String text) throws IOException {
        return parseGroup(text)
                .orElseThrow(() -> new IOException("the request has no multicast address in the field group"));
    }

    /** Sends one datagram, and returns the kernel's error if it refuses. */
    public Optional<Errno> send(UdpSocket socket, int port, int tag) throws NetlinkException {
        NativeMemory payload = NativeMemory.ofNetworkOrder(LENGTH);
        payload.bytes().putLong(0, mark).putInt(TAG, tag).put(TAG + Integer.BYTES, TEXT);
        DatagramQueue queue = new DatagramQueue(1);
        queue.add(payload, 0, LENGTH, InetSocketName.high(group), InetSocketName.low(group), port);
        socket.send(queue, UdpSocket.Fragmentation.ALLOWED);
        return queue.failures() == 0 ? Optional.empty() : Optional.of(new Errno(queue.error(0)));
    }

    /** Returns the tag of a UDP payload, or empty if it is not a probe of this test. */
    public OptionalInt tagOf(ByteBuffer bytes, int offset, int length) {
        return length >= LENGTH && bytes.getLong(offset) == mark
                ? OptionalInt.of(bytes.getInt(offset + TAG))
                : OptionalInt.empty();
    }

    /** Returns the tag of a captured frame, or empty if it is not a probe of this test. */
    public OptionalInt tagOf(PacketTap.Packet frame) {
        int offset = ETHERNET_HEADER + payloadOffset();
        return tagOf(ByteBuffer.wrap(frame.octets()), offset, frame.octets().length - offset);
    }

    /**
     * Starts to capture the probes on all devices of the calling thread's network namespace. Probes inside a tunnel are
     * not captured. The capture does not join the group.
     */
    public PacketTap openTap() throws NetlinkException {
        SocketFilter.Writer program = new SocketFilter.Writer().drop();
        int other = program.here();
        program.accept()
                .requireIpWord(payloadOffset() + Integer.BYTES, (int) mark, other)
                .requireIpWord(payloadOffset(), (int) (mark >>> Integer.SIZE), other);
        return PacketTap.open(program.done(), SNAP_LENGTH, TAP_BYTES);
    }

    private int payloadOffset() {
        return IpVersion.of(group).headerLength() + UDP_HEADER;
    }
}
