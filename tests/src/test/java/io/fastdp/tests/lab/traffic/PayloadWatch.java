package io.fastdp.tests.lab.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.FrameBatch;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.tests.lab.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * Searches the frames that a node sends to the lab's switch for some octets, whatever their encapsulation. It fails
 * instead of missing a frame. Confined to one thread at a time.
 */
public final class PayloadWatch implements AutoCloseable {
    private static final int BUFFER = 16 << 20;
    private static final int ETHERNET = 14;

    private final FrameBatch batch = new FrameBatch(4);
    private final FrameSocket socket;
    private final byte[] payload;
    private final Set<Packet> printed = new HashSet<>();

    /** The outermost header of a packet that has the payload. */
    public record Packet(int protocol, String source, String destination) {
        public boolean isIcmp() {
            return protocol == IpVersion.IPV4.icmp() || protocol == IpVersion.IPV6.icmp();
        }
    }

    private PayloadWatch(FrameSocket socket, byte[] payload) {
        this.socket = socket;
        this.payload = payload.clone();
    }

    public static PayloadWatch on(Node node, byte[] payload) {
        try (RouteNetlink route = RouteNetlink.open(NetlinkKernel.host())) {
            String port = node.underlayPort();
            LinkIndex link = route.links().get(port).orElseThrow().index();
            return new PayloadWatch(FrameSocket.openForHost(link, port, BUFFER), payload);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the packets with the payload that were sent since the last call. Prints the first of each kind. */
    public List<Packet> take() {
        List<Packet> found = new ArrayList<>();
        try {
            while (socket.receive(batch)) {
                for (int i = 0; i < batch.count(); i++) {
                    byte[] frame = new byte[batch.length(i)];
                    batch.memory().bytes().get(batch.offset(i), frame);
                    if (Bytes.indexOf(frame, payload) >= 0) {
                        Packet packet = describe(frame);
                        found.add(packet);
                        if (printed.add(packet)) {
                            System.out.println(
                                    packet + " is readable: " + HexFormat.of().formatHex(frame));
                        }
                    }
                }
            }
            assertThat(socket.drops()).as("frames that the capture has missed").isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found;
    }

    private static Packet describe(byte[] frame) {
        IpVersion version = IpVersion.of(frame[ETHERNET] >> 4 == 6);
        return new Packet(
                frame[ETHERNET + version.protocolOffset()],
                address(frame, version, version.sourceOffset()),
                address(frame, version, version.destinationOffset()));
    }

    private static String address(byte[] frame, IpVersion version, int offset) {
        int at = ETHERNET + offset;
        return IpAddresses.exact(Arrays.copyOfRange(frame, at, at + version.addressLength()))
                .getHostAddress();
    }

    @Override
    public void close() {
        socket.close();
    }
}
