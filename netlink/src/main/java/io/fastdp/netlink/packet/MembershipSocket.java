package io.fastdp.netlink.packet;

import static io.fastdp.netlink.IpProtocols.HOP_BY_HOP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;
import static io.fastdp.netlink.IpProtocols.IGMP;

import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.LibC;
import io.fastdp.netlink.MessageVector;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * A packet socket that receives the multicast control traffic of one link, in both directions: IGMP (which includes
 * DVMRP), MLD, multicast router advertisements, and PIM to all routers. It also receives the RARP broadcasts with
 * which a hypervisor announces a migrated guest. The kernel filters out all other traffic. The socket can send frames on
 * any link.
 */
public final class MembershipSocket extends PacketSocket {

    /** A report can be as long as the largest MTU allows. */
    private static final int LARGEST_RECEIVED = 66 * 1024;

    private static final int LARGEST_SENT = 256;

    private static final int ETHER_TYPE = 12;
    private static final int IPV4_PROTOCOL = 9;
    private static final int IPV4_DESTINATION = 16;
    private static final int IPV6_NEXT_HEADER = 6;
    private static final int IPV6_PAYLOAD = 40;
    private static final int PIM = 103;
    private static final int ALL_PIM_ROUTERS = 0xe000000d;

    /** MLD's query, reports and done message, and the multicast router advertisement. */
    private static final int[] ICMPV6_TYPES = {130, 131, 132, 143, 151};

    private final MessageVector messages = new MessageVector(1, 1, SOCKADDR_LL_BYTES, 0);
    private final NativeMemory received = NativeMemory.ofNetworkOrder(LARGEST_RECEIVED);
    private final ByteBuffer sent = LibC.allocate(LARGEST_SENT);
    private final ByteBuffer destination = linkAddress(0, 0);

    /**
     * A received frame.
     *
     * @param outgoing whether this host has sent it
     * @param octets from the Ethernet header on, without a VLAN tag
     */
    @SuppressWarnings("ArrayRecordComponent") // Nothing compares frames.
    public record Frame(boolean outgoing, byte[] octets) {}

    private MembershipSocket(String name, int fd) {
        super(name, fd);
        messages.receiveInto(received, LARGEST_RECEIVED);
    }

    /**
     * Opens one on a link of the calling thread's network namespace. Needs {@code CAP_NET_RAW}.
     *
     * @param linkName for errors
     * @param receiveBytes how much may wait to be received
     */
    public static MembershipSocket open(LinkIndex link, String linkName, int receiveBytes) throws NetlinkException {
        String name = "socket for IGMP and MLD on " + linkName;
        MembershipSocket socket = new MembershipSocket(name, descriptor(name, LibC.AF_PACKET, LibC.SOCK_RAW));
        return NetlinkCalls.closingOnFailure(socket::close, () -> {
            socket.setReceiveBuffer(receiveBytes);
            socket.filter(controlTraffic());
            // Only a socket for all protocols sees what the host sends.
            socket.bind(ETH_P_ALL, link);
            return socket;
        });
    }

    private static SocketFilter controlTraffic() {
        // The filter is written from its end to its beginning. Each alternative falls back to the one written before.
        SocketFilter.Writer program = new SocketFilter.Writer().drop();
        int refused = program.here();
        int rarp = program.accept()
                .requireHalf(ETHER_TYPE, EtherTypes.RARP, refused)
                .here();
        int next = refused;
        for (int type : ICMPV6_TYPES) {
            next = program.accept().requireIpOctet(IPV6_PAYLOAD, type, next).here();
        }
        next = program.requireIpOctet(IPV6_NEXT_HEADER, ICMPV6, refused).here();
        next = program.accept().requireIpOctet(IPV6_NEXT_HEADER, PIM, next).here();
        int ipv6 = program.accept()
                .requireIpOctet(IPV6_PAYLOAD, ICMPV6, refused)
                .requireIpOctet(IPV6_NEXT_HEADER, HOP_BY_HOP, next)
                .requireHalf(ETHER_TYPE, EtherTypes.IPV6, rarp)
                .here();
        int pim = program.accept()
                .requireIpWord(IPV4_DESTINATION, ALL_PIM_ROUTERS, refused)
                .requireIpOctet(IPV4_PROTOCOL, PIM, refused)
                .here();
        return program.accept()
                .requireIpOctet(IPV4_PROTOCOL, IGMP, pim)
                .requireHalf(ETHER_TYPE, EtherTypes.IPV4, ipv6)
                .requireBit(0, 1, refused)
                .done();
    }

    /**
     * Returns the next frame without waiting, or empty if none has arrived.
     *
     * @throws NetlinkException with {@code ENETDOWN} once after the link went down or was removed
     */
    public Optional<Frame> receive() throws NetlinkException {
        if (checkReceived(receive(messages)) == 0) {
            return Optional.empty();
        }
        byte[] octets = new byte[Math.min(messages.transferred(0), LARGEST_RECEIVED)];
        received.bytes().get(0, octets);
        return Optional.of(new Frame(isOutgoing(messages, 0), octets));
    }

    /**
     * Sends a frame of at most 256 octets out of a link, without waiting. If the link is a port of a bridge, the frame
     * does not pass the bridge.
     *
     * @return false if the kernel has refused or dropped the frame, for example because the link is gone
     */
    public boolean send(byte[] frame, LinkIndex out) throws NetlinkException {
        sent.clear().put(frame).flip();
        destination.put(SLL_PROTOCOL, frame, ETHER_TYPE, Short.BYTES).putInt(SLL_INDEX, out.value());
        enter();
        try {
            return LibC.sendto(fd(), sent, LibC.MSG_DONTWAIT, destination) >= 0;
        } finally {
            leave();
        }
    }

    /** Whether a frame has found the receive buffer full since the previous call. */
    public boolean hasOverrun() throws NetlinkException {
        return takeDrops() != 0;
    }
}
