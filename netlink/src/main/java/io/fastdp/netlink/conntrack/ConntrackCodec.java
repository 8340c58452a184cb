package io.fastdp.netlink.conntrack;

import static io.fastdp.netlink.IpProtocols.ICMP;
import static io.fastdp.netlink.IpProtocols.ICMPV6;

import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.MalformedMessageException;
import io.fastdp.netlink.NetfilterMessage;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes conntrack netlink messages (linux/netfilter/nfnetlink_conntrack.h). Stateless. */
final class ConntrackCodec {
    private static final int NFNL_SUBSYS_CTNETLINK = 1;
    static final int NEW = NetfilterMessage.type(NFNL_SUBSYS_CTNETLINK, 0);
    static final int GET = NetfilterMessage.type(NFNL_SUBSYS_CTNETLINK, 1);
    static final int DELETE = NetfilterMessage.type(NFNL_SUBSYS_CTNETLINK, 2);

    private static final int AF_UNSPEC = 0;
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int IPV4_BYTES = 4;

    private static final int CTA_TUPLE_ORIG = 1;
    private static final int CTA_TUPLE_REPLY = 2;
    private static final int CTA_STATUS = 3;
    private static final int CTA_PROTOINFO = 4;
    private static final int CTA_TIMEOUT = 7;
    private static final int CTA_MARK = 8;
    private static final int CTA_ID = 12;
    private static final int CTA_ZONE = 18;
    private static final int CTA_MARK_MASK = 21;
    private static final int CTA_FILTER = 25;

    private static final int CTA_PROTOINFO_TCP = 1;
    private static final int CTA_PROTOINFO_TCP_STATE = 1;

    private static final int CTA_FILTER_ORIG_FLAGS = 1;
    private static final int CTA_FILTER_REPLY_FLAGS = 2;
    /** The parts of a tuple to compare; net/netfilter/nf_internals.h. */
    private static final int BY_SOURCE = 1;

    private static final int BY_DESTINATION = 2;

    private static final int CTA_TUPLE_IP = 1;
    private static final int CTA_TUPLE_PROTO = 2;
    private static final int CTA_IP_V4_SRC = 1;
    private static final int CTA_IP_V4_DST = 2;
    private static final int CTA_IP_V6_SRC = 3;
    private static final int CTA_IP_V6_DST = 4;
    private static final int CTA_PROTO_NUM = 1;
    private static final int CTA_PROTO_SRC_PORT = 2;
    private static final int CTA_PROTO_DST_PORT = 3;
    /** Identifier, type and code follow each other, for ICMP and for ICMPv6. */
    private static final int CTA_PROTO_ICMP_ID = 4;

    private static final int CTA_PROTO_ICMPV6_ID = 7;

    private ConntrackCodec() {}

    /**
     * Requests connections with the addresses of a filter if they are IPv4. For IPv6 it requests all, because Linux
     * 6.18 returns exactly those without the address.
     */
    static AttributeWriter request(ConnectionFilter filter) {
        Optional<InetAddress> any = Stream.of(filter.original(), filter.reply())
                .flatMap(pattern -> Stream.of(pattern.source(), pattern.destination()))
                .flatMap(Optional::stream)
                .findFirst();
        AttributeWriter to =
                NetfilterMessage.body(any.map(ConntrackCodec::family).orElse(AF_UNSPEC), 0);
        if (any.filter(ConntrackCodec::isIpv4).isPresent()) {
            addresses(CTA_TUPLE_ORIG, filter.original(), to);
            addresses(CTA_TUPLE_REPLY, filter.reply(), to);
            to.nestFlagged(
                    CTA_FILTER,
                    flags -> flags.u32(CTA_FILTER_ORIG_FLAGS, parts(filter.original()))
                            .u32(CTA_FILTER_REPLY_FLAGS, parts(filter.reply())));
        }
        return to;
    }

    /** Requests the connections of both IP versions that have all these bits in their mark. */
    static AttributeWriter requestMarked(int bits) {
        AttributeWriter all = NetfilterMessage.body(AF_UNSPEC, 0);
        // A kernel without CONFIG_NF_CONNTRACK_MARK refuses these attributes, even with an empty mask.
        return bits == 0 ? all : all.be32(CTA_MARK, bits).be32(CTA_MARK_MASK, bits);
    }

    static AttributeWriter setTimeout(TrackedConnection connection, Duration timeout) {
        return name(connection).be32(CTA_TIMEOUT, (int) timeout.toSeconds());
    }

    static AttributeWriter clearMark(TrackedConnection connection, int bits) {
        return name(connection).be32(CTA_MARK, 0).be32(CTA_MARK_MASK, bits);
    }

    /** Returns empty for another protocol, and for a state that {@link TcpEntry.State} lacks. */
    static Optional<TcpEntry> readTcp(ByteBuffer payload) {
        AttributeReader info = NetfilterMessage.attributes(payload);
        AttributeReader timeout = NetfilterMessage.attributes(payload);
        if (!info.seek(CTA_PROTOINFO) || !timeout.seek(CTA_TIMEOUT)) {
            return Optional.empty();
        }
        AttributeReader protocol = info.nested();
        if (!protocol.seek(CTA_PROTOINFO_TCP)) {
            return Optional.empty();
        }
        AttributeReader tcp = protocol.nested();
        if (!tcp.seek(CTA_PROTOINFO_TCP_STATE)) {
            return Optional.empty();
        }
        Duration left = Duration.ofSeconds(Integer.toUnsignedLong(timeout.be32()));
        return TcpEntry.State.of(tcp.u8()).map(state -> new TcpEntry(read(payload), state, left));
    }

    private static void addresses(int attribute, TuplePattern pattern, AttributeWriter to) {
        if (parts(pattern) != 0) {
            to.nestFlagged(
                    attribute,
                    tuple -> tuple.nestFlagged(CTA_TUPLE_IP, ip -> {
                        pattern.source().ifPresent(address -> source(address, ip));
                        pattern.destination().ifPresent(address -> destination(address, ip));
                    }));
        }
    }

    private static int parts(TuplePattern pattern) {
        return (pattern.source().isPresent() ? BY_SOURCE : 0)
                | (pattern.destination().isPresent() ? BY_DESTINATION : 0);
    }

    private static boolean isIpv4(InetAddress address) {
        return address.getAddress().length == IPV4_BYTES;
    }

    private static int family(InetAddress address) {
        return isIpv4(address) ? AF_INET : AF_INET6;
    }

    private static void source(InetAddress address, AttributeWriter ip) {
        ip.ip(isIpv4(address) ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, address);
    }

    private static void destination(InetAddress address, AttributeWriter ip) {
        ip.ip(isIpv4(address) ? CTA_IP_V4_DST : CTA_IP_V6_DST, address);
    }

    /** Identifies the connection in the default zone that has this tuple in either direction. */
    static AttributeWriter name(ConnectionTuple tuple) {
        return NetfilterMessage.body(family(tuple.source()), 0)
                .nestFlagged(
                        CTA_TUPLE_ORIG,
                        to -> to.nestFlagged(CTA_TUPLE_IP, ip -> {
                                    source(tuple.source(), ip);
                                    destination(tuple.destination(), ip);
                                })
                                .nestFlagged(CTA_TUPLE_PROTO, proto -> protocol(tuple, proto)));
    }

    /** Identifies one connection for the kernel. Without a tuple the request would apply to all. */
    static AttributeWriter name(TrackedConnection connection) {
        AttributeWriter name = name(connection.original()).be32(CTA_ID, connection.id());
        // A kernel without CONFIG_NF_CONNTRACK_ZONES refuses the attribute, even for the default zone.
        return connection.zone() == 0 ? name : name.be16(CTA_ZONE, connection.zone());
    }

    private static void protocol(ConnectionTuple tuple, AttributeWriter to) {
        to.u8(CTA_PROTO_NUM, tuple.protocol());
        if (tuple.protocol() == ICMP || tuple.protocol() == ICMPV6) {
            int id = tuple.protocol() == ICMP ? CTA_PROTO_ICMP_ID : CTA_PROTO_ICMPV6_ID;
            to.be16(id, tuple.sourcePort())
                    .u8(id + 1, tuple.destinationPort() >>> Byte.SIZE)
                    .u8(id + 2, tuple.destinationPort() & 0xff);
        } else {
            to.be16(CTA_PROTO_SRC_PORT, tuple.sourcePort()).be16(CTA_PROTO_DST_PORT, tuple.destinationPort());
        }
    }

    static TrackedConnection read(ByteBuffer payload) {
        AttributeReader from = NetfilterMessage.attributes(payload);
        @Nullable ConnectionTuple original = null;
        @Nullable ConnectionTuple reply = null;
        int id = 0;
        int zone = 0;
        int status = 0;
        int mark = 0;
        while (from.next()) {
            switch (from.type()) {
                case CTA_TUPLE_ORIG -> original = readTuple(from.nested());
                case CTA_TUPLE_REPLY -> reply = readTuple(from.nested());
                case CTA_STATUS -> status = from.be32();
                case CTA_MARK -> mark = from.be32();
                case CTA_ID -> id = from.be32();
                case CTA_ZONE -> zone = from.be16();
                default -> {
                    // timeouts, counters, states of TCP
                }
            }
        }
        if (original == null || reply == null) {
            throw new MalformedMessageException(0, "CTA_TUPLE_ORIG, CTA_TUPLE_REPLY", "one is missing");
        }
        return new TrackedConnection(id, zone, original, reply, status, mark);
    }

    private static ConnectionTuple readTuple(AttributeReader from) {
        Optional<AttributeReader> ip = Optional.empty();
        Optional<AttributeReader> proto = Optional.empty();
        while (from.next()) {
            if (from.type() == CTA_TUPLE_IP) {
                ip = Optional.of(from.nested());
            } else if (from.type() == CTA_TUPLE_PROTO) {
                proto = Optional.of(from.nested());
            }
        }
        if (ip.isEmpty() || proto.isEmpty()) {
            throw new MalformedMessageException(0, "CTA_TUPLE_IP, CTA_TUPLE_PROTO", "one is missing");
        }
        return readTuple(ip.get(), proto.get());
    }

    private static ConnectionTuple readTuple(AttributeReader ip, AttributeReader proto) {
        @Nullable InetAddress source = null;
        @Nullable InetAddress destination = null;
        while (ip.next()) {
            switch (ip.type()) {
                case CTA_IP_V4_SRC, CTA_IP_V6_SRC -> source = ip.ip();
                case CTA_IP_V4_DST, CTA_IP_V6_DST -> destination = ip.ip();
                default -> {
                    // none known
                }
            }
        }
        if (source == null || destination == null) {
            throw new MalformedMessageException(0, "CTA_TUPLE_IP", "an address is missing");
        }
        int protocol = 0;
        int sourcePort = 0;
        int destinationPort = 0;
        while (proto.next()) {
            switch (proto.type()) {
                case CTA_PROTO_NUM -> protocol = proto.u8();
                case CTA_PROTO_SRC_PORT, CTA_PROTO_ICMP_ID, CTA_PROTO_ICMPV6_ID -> sourcePort = proto.be16();
                case CTA_PROTO_DST_PORT -> destinationPort = proto.be16();
                case CTA_PROTO_ICMP_ID + 1, CTA_PROTO_ICMPV6_ID + 1 -> destinationPort |= proto.u8() << Byte.SIZE;
                case CTA_PROTO_ICMP_ID + 2, CTA_PROTO_ICMPV6_ID + 2 -> destinationPort |= proto.u8();
                default -> {
                    // none known
                }
            }
        }
        return new ConnectionTuple(source, destination, protocol, sourcePort, destinationPort);
    }
}
