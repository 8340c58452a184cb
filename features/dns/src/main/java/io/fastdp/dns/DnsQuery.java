package io.fastdp.dns;

import io.fastdp.mesh.wire.Octets;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordEncoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.netty.util.ReferenceCountUtil;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A parsed DNS query, with methods that encode responses to it. Immutable.
 *
 * @param header the query's id and flags
 * @param section the question section as received, which responses repeat
 * @param udpSize the largest response that the client accepts over UDP
 * @param ednsVersion present if the query has an OPT record, in which case the response has one too
 */
record DnsQuery(int header, Optional<DnsQuestion> question, Octets section, int udpSize, OptionalInt ednsVersion) {
    /** The size of a DNS header in bytes (RFC 1035). */
    static final int HEADER_SIZE = 12;

    /** The largest UDP response without EDNS (RFC 1035). */
    private static final int MAX_PLAIN_UDP_SIZE = 512;

    private static final int MAX_EDNS_SIZE = 4096;
    private static final int OPT_LENGTH = 11;

    private static final int ANSWER_COUNT = 6;
    private static final int AUTHORITY_COUNT = 8;

    private static final int RESPONSE = 0x8000;
    private static final int OPCODE = 0x7800;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int RECURSION_AVAILABLE = 0x0080;
    private static final int RCODE = 0x000f;

    /**
     * Parses a message; empty if it is not a query. A query that cannot be parsed has no question, and is left to the
     * upstream servers.
     */
    static Optional<DnsQuery> parse(byte[] octets) {
        ByteBuf in = Unpooled.wrappedBuffer(octets);
        if (octets.length < HEADER_SIZE || (in.getInt(0) & RESPONSE) != 0) {
            return Optional.empty();
        }
        int header = in.readInt();
        DnsQuery unparsed =
                new DnsQuery(header, Optional.empty(), Octets.EMPTY, MAX_PLAIN_UDP_SIZE, OptionalInt.empty());
        if ((header & OPCODE) != 0 || in.readUnsignedShort() != 1) {
            return Optional.of(unparsed);
        }
        int records = in.readUnsignedShort() + in.readUnsignedShort() + in.readUnsignedShort();
        try {
            Optional<DnsQuestion> asked = Optional.of(DnsRecordDecoder.DEFAULT.decodeQuestion(in));
            Octets section = Octets.of(Arrays.copyOfRange(octets, HEADER_SIZE, in.readerIndex()));
            for (; records > 0 && in.isReadable(); records--) {
                DnsRecord record = DnsRecordDecoder.DEFAULT.decodeRecord(in);
                if (record == null) {
                    break;
                }
                ReferenceCountUtil.release(record);
                if (record.type().equals(DnsRecordType.OPT)) {
                    return Optional.of(new DnsQuery(
                            header,
                            asked,
                            section,
                            Math.clamp(record.dnsClass(), MAX_PLAIN_UDP_SIZE, MAX_EDNS_SIZE),
                            OptionalInt.of((int) (record.timeToLive() >>> 16) & 0xff)));
                }
            }
            return Optional.of(new DnsQuery(header, asked, section, MAX_PLAIN_UDP_SIZE, OptionalInt.empty()));
        } catch (Exception e) { // Netty's decoder declares nothing more specific
            return Optional.of(unparsed);
        }
    }

    /** The response code in the header of a reply. */
    static DnsResponseCode code(byte[] reply) {
        return DnsResponseCode.valueOf(reply[3] & RCODE);
    }

    /** The same reply for a client that gets no recursion. */
    static byte[] withoutRecursion(byte[] reply) {
        byte[] changed = reply.clone();
        changed[3] = (byte) (changed[3] & ~RECURSION_AVAILABLE);
        return changed;
    }

    /** An authoritative response with as many records as fit. The TC flag is set if some do not. */
    byte[] answer(List<DnsRecord> records, int size) {
        return encode(DnsResponseCode.NOERROR, AUTHORITATIVE, records, ANSWER_COUNT, size);
    }

    /**
     * NXDOMAIN, or NOERROR for a name without such records, with the SOA record by which resolvers cache that (RFC
     * 2308).
     */
    byte[] negative(DnsResponseCode code, DnsRecord soa, int size) {
        return encode(code, AUTHORITATIVE, List.of(soa), AUTHORITY_COUNT, size);
    }

    /** An error response without records. */
    byte[] error(DnsResponseCode code) {
        return encode(code, 0, List.of(), ANSWER_COUNT, MAX_PLAIN_UDP_SIZE);
    }

    /** @param countAt the header offset of the record count of their section */
    private byte[] encode(DnsResponseCode code, int moreFlags, List<DnsRecord> records, int countAt, int size) {
        boolean edns = ednsVersion.isPresent();
        ByteBuf out = Unpooled.buffer().writeZero(HEADER_SIZE).writeBytes(section.toArray());
        int written = 0;
        try {
            for (DnsRecord record : records) {
                int before = out.writerIndex();
                DnsRecordEncoder.DEFAULT.encodeRecord(record, out);
                if (out.writerIndex() > size - (edns ? OPT_LENGTH : 0)) {
                    out.writerIndex(before);
                    break;
                }
                written++;
            }
            if (edns) {
                // RFC 6891: the first octet of the TTL holds the upper bits of the code, the second our version, 0.
                long ttl = (long) (code.intValue() >>> 4) << 24;
                DnsRecordEncoder.DEFAULT.encodeRecord(
                        new DefaultDnsRawRecord("", DnsRecordType.OPT, MAX_EDNS_SIZE, ttl, Unpooled.EMPTY_BUFFER), out);
            }
        } catch (Exception e) {
            throw new IllegalStateException("an answer cannot be encoded", e);
        }
        int flags = RESPONSE
                | RECURSION_AVAILABLE
                | (code.intValue() & RCODE)
                | moreFlags
                | (written < records.size() ? TRUNCATED : 0);
        out.setInt(0, (header & (0xffff_0000 | OPCODE | RECURSION_DESIRED)) | flags)
                .setShort(4, question.isPresent() ? 1 : 0)
                .setShort(countAt, written)
                .setShort(10, edns ? 1 : 0);
        return ByteBufUtil.getBytes(out);
    }
}
