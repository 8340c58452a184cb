package io.fastdp.diagnostics.packetpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.diagnostics.packetpath.NftRegisters.Value;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.PacketField;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Map;

/**
 * Supplies the values that nftables expressions read from a packet, such as header fields and metadata, when firewall
 * rules are simulated. The values come from a {@link SyntheticPacket}, which is a description of a packet that is never
 * sent. Bytes that the description leaves open are marked as unknown. Pure.
 *
 * @param devices the indexes of this host's network devices, by name
 */
record NftPacketFields(SyntheticPacket packet, Map<String, Integer> devices) {
    private static final int IFNAMSIZ = 16;

    // linux/netfilter/nf_tables.h: enum nft_meta_keys, nft_ct_keys, nft_payload_bases
    private static final int LINK_HEADER = 0;
    private static final int NETWORK_HEADER = 1;
    private static final int TRANSPORT_HEADER = 2;

    // linux/netfilter/nf_conntrack_common.h
    private static final int ESTABLISHED = 2;
    private static final int NEW = 8;
    private static final int IPS_DST_NAT = 32;
    /** The conntrack status of a reply: seen in both directions, assured, confirmed and source-NATed. */
    private static final int REPLY_STATUS = 2 | 4 | 8 | 16 | 128;

    private static final int RTN_UNICAST = 1;
    private static final int RTN_LOCAL = 2;

    boolean isIpv6() {
        return packet.version() == IpVersion.IPV6;
    }

    static Value host(int value) {
        return Value.of(ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(value)
                .array());
    }

    private static Value name(String device) {
        return Value.of(Arrays.copyOf(device.getBytes(UTF_8), IFNAMSIZ));
    }

    private static Value u8(int value) {
        return Value.of((byte) value);
    }

    private static Value be16(int value) {
        return Value.of((byte) (value >>> 8), (byte) value);
    }

    /** Returns a {@code meta} value. The mark is not supplied here, because rules change it. */
    Value meta(int key) {
        return switch (key) {
            case 1 -> be16(packet.version().etherType());
            case 4 -> host(devices.getOrDefault(packet.in(), 0));
            case 5 -> host(devices.getOrDefault(packet.out(), 0));
            case 6 -> name(packet.in());
            case 7 -> name(packet.out());
            case 15 -> Value.of(PacketField.valueOf(packet.version()).octets());
            case 16 ->
                u8(packet.protocol() == IpProtocols.ICMP ? packet.version().icmp() : packet.protocol());
            case 19 -> u8(0); // PACKET_HOST
            case 25 -> u8(0); // no IPsec
            default -> Value.unknown(IFNAMSIZ);
        };
    }

    Value connection(int key) {
        return switch (key) {
            case 0 -> host(packet.isReply() ? ESTABLISHED : NEW);
            case 1 -> u8(packet.isReply() ? 1 : 0);
            case 2 -> host((packet.isReply() ? REPLY_STATUS : 0) | (packet.isTranslated() ? IPS_DST_NAT : 0));
            case 3 -> packet.isReply() ? Value.unknown(Integer.BYTES) : host(0);
            default -> Value.unknown(IFNAMSIZ);
        };
    }

    Value payload(int header, int offset, int length) {
        return switch (header) {
            case LINK_HEADER -> linkHeader().part(offset, length);
            case NETWORK_HEADER -> networkHeader().part(offset, length);
            case TRANSPORT_HEADER -> transportHeader().part(offset, length);
            default -> Value.unknown(length);
        };
    }

    private static void fill(Value header, int at, byte... octets) {
        System.arraycopy(octets, 0, header.octets, at, octets.length);
        Arrays.fill(header.known, at, at + octets.length, true);
    }

    private Value linkHeader() {
        Value header = Value.unknown(14);
        fill(header, 12, meta(1).octets);
        return header;
    }

    private Value networkHeader() {
        Value header = Value.unknown(40);
        fill(header, packet.version().protocolOffset(), meta(16).octets);
        fill(header, packet.version().sourceOffset(), packet.source().getAddress());
        fill(header, packet.version().destinationOffset(), packet.destination().getAddress());
        if (!isIpv6()) {
            fill(header, 0, (byte) 0x45, (byte) 0);
            fill(header, 6, (byte) 0x40, (byte) 0); // not a fragment
        }
        return header;
    }

    private Value transportHeader() {
        Value header = Value.unknown(20);
        boolean isIcmp = packet.protocol() == IpProtocols.ICMP || packet.protocol() == IpProtocols.ICMPV6;
        if (isIcmp) {
            int request = isIpv6() ? 128 : 8;
            int reply = isIpv6() ? 129 : 0;
            fill(header, 0, (byte) (packet.isReply() ? reply : request), (byte) 0);
        } else if (packet.port() > 0) {
            fill(header, packet.isReply() ? 0 : 2, be16(packet.port()).octets);
        }
        if (packet.protocol() == IpProtocols.TCP) {
            fill(header, 13, (byte) (packet.isReply() ? 0x12 : 0x02)); // SYN-ACK or SYN
        }
        return header;
    }

    /** Returns whether an address is local or unicast. Other results of a {@code fib} lookup are unknown. */
    Value addressType(boolean source) {
        InetAddress address = source ? packet.source() : packet.destination();
        return host(packet.localAddresses().contains(address) ? RTN_LOCAL : RTN_UNICAST);
    }
}
