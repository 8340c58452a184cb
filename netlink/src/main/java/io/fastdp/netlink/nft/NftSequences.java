package io.fastdp.netlink.nft;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The conditions and statements of {@link NftRule.Builder} that take several expressions. Stateless. */
final class NftSequences {
    private static final int DESTINATION = 16; // RFC 791
    private static final int ADDRESS = 4;
    private static final int IP_CHECKSUM = 10;
    private static final int DESTINATION6 = 24; // RFC 8200
    private static final int ADDRESS6 = 16;
    private static final int TCP_CHECKSUM = 16; // RFC 793
    private static final int PORT = 2; // RFC 793, 768: of the destination, and how long
    private static final byte PACKET_HOST = 0; // linux/if_packet.h

    private NftSequences() {}

    static NftExpression[] inNetwork(int offset, IpPrefix network, boolean is) {
        byte[] value = network.network().getAddress();
        byte[] mask = network.last().getAddress();
        for (int i = 0; i < mask.length; i++) {
            mask[i] = (byte) ~(mask[i] ^ value[i]);
        }
        return new NftExpression[] {
            NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, offset, value.length),
            NftExpression.and(mask),
            NftExpression.compare(is, value)
        };
    }

    static NftExpression[] destinationPort(int protocol, int port) {
        return new NftExpression[] {
            NftExpression.meta(Nft.NFT_META_L4PROTO),
            NftExpression.compare(true, new byte[] {(byte) protocol}),
            NftExpression.payload(Nft.NFT_PAYLOAD_TRANSPORT_HEADER, PORT, PORT),
            NftExpression.compare(true, new byte[] {(byte) (port >>> 8), (byte) port})
        };
    }

    static NftExpression[] inState(int bits, boolean is) {
        return new NftExpression[] {
            NftExpression.connectionState(),
            NftExpression.and(host(bits)),
            NftExpression.compare(!is, new byte[Integer.BYTES])
        };
    }

    static NftExpression[] markPacket(int mask, int value) {
        return new NftExpression[] {
            NftExpression.meta(Nft.NFT_META_MARK),
            NftExpression.andThenXor(host(~mask), host(value & mask)),
            NftExpression.setMeta(Nft.NFT_META_MARK)
        };
    }

    static NftExpression[] markConnection(int bits, boolean set) {
        return new NftExpression[] {
            NftExpression.connection(Nft.NFT_CT_MARK, Nft.NFT_REG_1),
            NftExpression.andThenXor(host(~bits), host(set ? bits : 0)),
            NftExpression.setConnection(Nft.NFT_CT_MARK)
        };
    }

    static NftExpression[] toHost(MacAddress bridge) {
        return new NftExpression[] {
            NftExpression.constant(new byte[] {PACKET_HOST}),
            NftExpression.setMeta(Nft.NFT_META_PKTTYPE),
            NftExpression.constant(FieldValue.mac(bridge).octets()),
            NftExpression.write(Nft.NFT_PAYLOAD_LL_HEADER, 0, MacAddress.BYTES, 0, false)
        };
    }

    static NftExpression[] serviceBits(int bits, boolean set) {
        // The preceding octet is included, since the checksum is computed over 16-bit words.
        return new NftExpression[] {
            NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2),
            NftExpression.andThenXor(new byte[] {(byte) 0xff, (byte) ~bits}, new byte[] {0, (byte) (set ? bits : 0)}),
            NftExpression.write(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2, IP_CHECKSUM, false)
        };
    }

    static NftExpression[] trafficClassBits(int bits, boolean set) {
        byte[] kept = {(byte) ~(bits >>> 4), (byte) ~(bits << 4)};
        byte[] turned = set ? new byte[] {(byte) (bits >>> 4), (byte) (bits << 4)} : new byte[2];
        return new NftExpression[] {
            NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2),
            NftExpression.andThenXor(kept, turned),
            NftExpression.write(Nft.NFT_PAYLOAD_NETWORK_HEADER, 0, 2, 0, false)
        };
    }

    static NftExpression[] restoreDestination(boolean ipv4) {
        // The kernel answers a frame of a bridge directly: it does not translate the source back.
        return new NftExpression[] {
            NftExpression.original(ipv4 ? Nft.NFT_CT_DST_IP : Nft.NFT_CT_DST_IP6),
            ipv4
                    ? NftExpression.write(Nft.NFT_PAYLOAD_NETWORK_HEADER, DESTINATION, ADDRESS, IP_CHECKSUM, true)
                    : NftExpression.write(Nft.NFT_PAYLOAD_NETWORK_HEADER, DESTINATION6, ADDRESS6, 0, true),
            NftExpression.original(Nft.NFT_CT_PROTO_DST),
            NftExpression.write(Nft.NFT_PAYLOAD_TRANSPORT_HEADER, PORT, PORT, TCP_CHECKSUM, false)
        };
    }

    static NftExpression[] destinationIn(String set) {
        return new NftExpression[] {
            NftExpression.payload(Nft.NFT_PAYLOAD_NETWORK_HEADER, DESTINATION, ADDRESS), NftExpression.in(set)
        };
    }

    /** Loads an interface's index. It is computed, because the program {@code nft} would print the constant as a name. */
    static NftExpression[] index(LinkIndex link) {
        return new NftExpression[] {
            NftExpression.meta(Nft.NFT_META_IIF),
            NftExpression.or(Integer.MAX_VALUE, Nft.NFT_REG_1),
            NftExpression.andThenXor(host(-1), host(Integer.MAX_VALUE ^ link.value()))
        };
    }

    /** A number in the host's byte order. */
    static byte[] host(int value) {
        return FieldValue.u32(value).octets();
    }

    /** The address and port to which these expressions translate the destination, if both are constants. */
    static Optional<InetSocketAddress> newDestination(List<NftExpression> expressions) {
        Map<Integer, byte[]> registers = new HashMap<>();
        for (NftExpression each : expressions) {
            each.loadTo(registers);
            Optional<InetSocketAddress> destination = each.newDestination(registers);
            if (destination.isPresent()) {
                return destination;
            }
        }
        return Optional.empty();
    }
}
