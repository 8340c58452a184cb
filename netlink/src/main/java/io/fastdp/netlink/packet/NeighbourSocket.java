package io.fastdp.netlink.packet;

import static io.fastdp.netlink.IpProtocols.ICMPV6;

import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * A packet socket that receives either the ARP frames or the IPv6 neighbour discovery frames of one link. The kernel
 * filters out all other traffic. The socket can send frames on any link.
 */
public final class NeighbourSocket extends PacketSocket {
    /** With room for options and trailing pads. */
    private static final int LARGEST = 256;

    private static final int ETHER_TYPE = 12;
    /** Offsets in a frame whose IPv6 header has no extensions; the hop limit is behind the next header. */
    private static final int NEXT_HEADER = 20;

    private static final int ICMPV6_TYPE = 54;
    private static final int SOLICITATION = 135;
    private static final int ADVERTISEMENT = 136;
    /** The hop limit of packets that no router has forwarded. */
    private static final int ON_LINK_HOP_LIMIT = 255;

    private static final SocketFilter DISCOVERY = discovery();

    private final short protocol;
    private final ByteBuffer received = LibC.allocate(LARGEST);

    private NeighbourSocket(String name, int fd, short protocol) {
        super(name, fd);
        this.protocol = protocol;
    }

    private static SocketFilter discovery() {
        // The filter is written from its end to its beginning.
        SocketFilter.Writer program = new SocketFilter.Writer().drop();
        int refused = program.here();
        int advertisement = program.accept()
                .requireHalf(ICMPV6_TYPE, ADVERTISEMENT << Byte.SIZE, refused)
                .here();
        return program.accept()
                .requireHalf(ICMPV6_TYPE, SOLICITATION << Byte.SIZE, advertisement)
                .requireHalf(NEXT_HEADER, ICMPV6 << Byte.SIZE | ON_LINK_HOP_LIMIT, refused)
                .requireHalf(ETHER_TYPE, EtherTypes.IPV6, refused)
                .done();
    }

    /** Opens one for ARP on a link of the calling thread's network namespace. Needs {@code CAP_NET_RAW}. */
    public static NeighbourSocket ofArp(LinkIndex link, String linkName) throws NetlinkException {
        return open("ARP socket on " + linkName, link, (short) EtherTypes.ARP, false);
    }

    /** Opens a socket for IPv6 neighbour discovery; see {@link #ofArp}. */
    public static NeighbourSocket ofDiscovery(LinkIndex link, String linkName) throws NetlinkException {
        return open("socket for neighbour discovery on " + linkName, link, (short) EtherTypes.IPV6, false);
    }

    /**
     * Like {@link #ofDiscovery}, for a link that carries IPv6 traffic. The kernel clones every IPv6 packet for a socket of
     * that protocol, and it drops a cloned first packet of a connection instead of sending it to an NFQUEUE. This socket
     * causes no clones, but its filter runs for the frames of all protocols.
     */
    public static NeighbourSocket tapDiscovery(LinkIndex link, String linkName) throws NetlinkException {
        return open("socket for neighbour discovery on " + linkName, link, (short) EtherTypes.IPV6, true);
    }

    private static NeighbourSocket open(String name, LinkIndex link, short protocol, boolean isTap)
            throws NetlinkException {
        NeighbourSocket socket = new NeighbourSocket(name, descriptor(name, LibC.AF_PACKET, LibC.SOCK_RAW), protocol);
        return NetlinkCalls.closingOnFailure(socket::close, () -> {
            if (protocol == (short) EtherTypes.IPV6) {
                socket.filter(DISCOVERY);
            }
            if (isTap) {
                socket.set("ignore outgoing frames", SOL_PACKET, PACKET_IGNORE_OUTGOING, 1);
            }
            socket.bind(isTap ? ETH_P_ALL : protocol, link);
            return socket;
        });
    }

    /** One frame from its Ethernet header on; waits for it, unless a {@link PacketPoll} has. Empty if the link went down. */
    public Optional<byte[]> receive() throws NetlinkException {
        enter();
        try {
            int length = LibC.read(fd(), received.clear());
            if (length <= 0) {
                return Optional.empty();
            }
            byte[] frame = new byte[LARGEST];
            received.get(0, frame);
            return Optional.of(Arrays.copyOf(frame, Math.min(length, LARGEST)));
        } finally {
            leave();
        }
    }

    /** Sends a frame out of a link. */
    public void send(byte[] frame, LinkIndex out) throws NetlinkException {
        enter();
        try {
            ByteBuffer data = LibC.allocate(frame.length).put(0, frame);
            LibC.checked("send on " + name(), LibC.sendto(fd(), data, 0, linkAddress(protocol, out.value())));
        } finally {
            leave();
        }
    }
}
