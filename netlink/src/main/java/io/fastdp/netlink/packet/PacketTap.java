package io.fastdp.netlink.packet;

import io.fastdp.netlink.LibC;
import io.fastdp.netlink.MessageVector;
import io.fastdp.netlink.NativeMemory;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Captures packets as tcpdump does: a packet socket ({@code packet(7)}) that receives copies of the packets that match
 * a filter, on all links of a network namespace and in both directions. It never delays traffic: packets that do not
 * fit into its buffer are counted and skipped.
 */
public final class PacketTap extends PacketSocket {
    private static final int SO_TIMESTAMPNS = 35;

    /** A timestamp (32 octets) and {@code struct tpacket_auxdata} (40), each with its header. */
    private static final int CONTROL_BYTES = 72;

    private static final int CONTROL_HEADER = 16;
    private static final int TP_LENGTH = 4;
    private static final int TP_TCI = 16;
    private static final int TP_TPID = 18;
    private static final int TP_STATUS_VLAN_VALID = 0x10;
    private static final int TAG_PROTOCOL = 0x8100;
    private static final int ADDRESSES_BYTES = 12;
    private static final int TAG_BYTES = 4;

    private static final int SLOTS = 64;

    private final int snapLength;
    private final MessageVector messages = new MessageVector(SLOTS, SLOTS, SOCKADDR_LL_BYTES, CONTROL_BYTES);
    private final NativeMemory memory;

    /**
     * A packet on one link.
     *
     * @param outgoing whether the packet was sent on the link rather than received
     * @param time the kernel's timestamp
     * @param length octets, of which not all need to have been copied
     * @param octets from the Ethernet header on
     */
    @SuppressWarnings("ArrayRecordComponent") // Nothing compares packets.
    public record Packet(LinkIndex link, boolean outgoing, Instant time, int length, byte[] octets) {}

    private PacketTap(String name, int fd, int snapLength) {
        super(name, fd);
        this.snapLength = snapLength;
        this.memory = NativeMemory.ofNetworkOrder(SLOTS * snapLength);
        messages.receiveInto(memory, snapLength);
    }

    /**
     * Opens one on all links of the calling thread's network namespace, also on those that come later. Needs {@code CAP_NET_RAW}.
     *
     * @param snapLength octets of each packet that are copied at most
     * @param receiveBytes how much may wait to be received
     */
    public static PacketTap open(SocketFilter filter, int snapLength, int receiveBytes) throws NetlinkException {
        String name = "tap on all links";
        // Protocol 0: nothing arrives before the filter is there.
        PacketTap tap = new PacketTap(name, descriptor(name, LibC.AF_PACKET, LibC.SOCK_RAW), snapLength);
        return NetlinkCalls.closingOnFailure(tap::close, () -> {
            tap.setReceiveBuffer(receiveBytes);
            tap.set("enable timestamps", LibC.SOL_SOCKET, SO_TIMESTAMPNS, 1);
            tap.set("enable VLAN tag reporting", SOL_PACKET, PACKET_AUXDATA, 1);
            tap.filter(filter);
            tap.bind(ETH_P_ALL, LinkIndex.NONE);
            return tap;
        });
    }

    /** Opens a tap that receives nothing. It makes {@code /proc/net/packet} show that a link is being captured. */
    public static PacketTap idleOn(LinkIndex link) throws NetlinkException {
        String name = "tap on link " + link;
        PacketTap tap = new PacketTap(name, descriptor(name, LibC.AF_PACKET, LibC.SOCK_RAW), 1);
        return NetlinkCalls.closingOnFailure(tap::close, () -> {
            tap.bind(0, link);
            return tap;
        });
    }

    /** Returns the packets that have arrived, without waiting. */
    public List<Packet> receive() throws NetlinkException {
        int received = checkReceived(receive(messages));
        List<Packet> packets = new ArrayList<>(received);
        for (int slot = 0; slot < received; slot++) {
            packets.add(packet(slot));
        }
        return packets;
    }

    private Packet packet(int slot) {
        byte[] octets = new byte[Math.min(messages.transferred(slot), snapLength)];
        memory.bytes().get(slot * snapLength, octets);
        int length = octets.length;
        Instant time = Instant.EPOCH;
        ByteBuffer control = messages.controls();
        int at = messages.controlOffset(slot);
        int end = at + messages.controlLength(slot);
        while (at + CONTROL_HEADER <= end) {
            int data = at + CONTROL_HEADER;
            int level = control.getInt(at + Long.BYTES);
            int type = control.getInt(at + Long.BYTES + Integer.BYTES);
            if (level == LibC.SOL_SOCKET && type == SO_TIMESTAMPNS) {
                time = Instant.ofEpochSecond(control.getLong(data), control.getLong(data + Long.BYTES));
            } else if (level == SOL_PACKET && type == PACKET_AUXDATA) {
                length = control.getInt(data + TP_LENGTH);
                if ((control.getInt(data) & TP_STATUS_VLAN_VALID) != 0 && octets.length >= ADDRESSES_BYTES) {
                    octets = tagged(octets, control.getShort(data + TP_TPID), control.getShort(data + TP_TCI));
                    length += TAG_BYTES;
                }
            }
            // Lengths count the header, and what follows begins at a multiple of 8.
            at += Math.max(CONTROL_HEADER, ((int) control.getLong(at) + Long.BYTES - 1) & -Long.BYTES);
        }
        return new Packet(
                link(messages, slot), isOutgoing(messages, slot), time, Math.max(length, octets.length), octets);
    }

    /** The kernel delivers the VLAN tag separately. */
    private static byte[] tagged(byte[] octets, short protocol, short tag) {
        byte[] whole = new byte[octets.length + TAG_BYTES];
        System.arraycopy(octets, 0, whole, 0, ADDRESSES_BYTES);
        Bytes.putShort(whole, ADDRESSES_BYTES, protocol == 0 ? TAG_PROTOCOL : protocol);
        Bytes.putShort(whole, ADDRESSES_BYTES + Short.BYTES, tag);
        System.arraycopy(octets, ADDRESSES_BYTES, whole, ADDRESSES_BYTES + TAG_BYTES, octets.length - ADDRESSES_BYTES);
        return whole;
    }

    /** Packets that the filter took since the start, and for which there was no room. To be called by the receiving thread. */
    public long drops() throws NetlinkException {
        return readDrops();
    }
}
