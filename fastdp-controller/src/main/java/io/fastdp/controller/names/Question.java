package io.fastdp.controller.names;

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

/**
 * A DNS query, and the answers that can be made for it. Immutable.
 *
 * @param header the query's id and flags
 * @param section the question as it came, which answers repeat
 * @param udpSize the largest answer that the client takes by UDP
 * @param edns whether the query has an OPT record, which the answer then has, too
 */
record Question(int header, Optional<DnsQuestion> asked, Octets section, int udpSize, boolean edns) {
    /** RFC 1035: octets of a header, and of an answer by UDP without EDNS. */
    private static final int HEADER = 12;

    private static final int PLAIN_SIZE = 512;
    private static final int LARGEST_SIZE = 4096;
    private static final int OPT_LENGTH = 11;

    private static final int RESPONSE = 0x8000;
    private static final int OPCODE = 0x7800;
    private static final int AUTHORITATIVE = 0x0400;
    private static final int TRUNCATED = 0x0200;
    private static final int RECURSION_DESIRED = 0x0100;
    private static final int RECURSION_AVAILABLE = 0x0080;

    /** Empty for what is no query. One that is not understood asks nothing, and is left to other servers. */
    static Optional<Question> read(byte[] octets) {
        ByteBuf in = Unpooled.wrappedBuffer(octets);
        if (octets.length < HEADER || (in.getInt(0) & RESPONSE) != 0) {
            return Optional.empty();
        }
        int header = in.readInt();
        Question other = new Question(header, Optional.empty(), Octets.of(new byte[0]), PLAIN_SIZE, false);
        if ((header & OPCODE) != 0 || in.readUnsignedShort() != 1) {
            return Optional.of(other);
        }
        int records = in.readUnsignedShort() + in.readUnsignedShort() + in.readUnsignedShort();
        try {
            Optional<DnsQuestion> asked = Optional.of(DnsRecordDecoder.DEFAULT.decodeQuestion(in));
            Octets section = Octets.of(Arrays.copyOfRange(octets, HEADER, in.readerIndex()));
            for (; records > 0 && in.isReadable(); records--) {
                DnsRecord record = DnsRecordDecoder.DEFAULT.decodeRecord(in);
                if (record == null) {
                    break;
                }
                ReferenceCountUtil.release(record);
                if (record.type().equals(DnsRecordType.OPT)) {
                    return Optional.of(new Question(
                            header,
                            asked,
                            section,
                            Math.max(PLAIN_SIZE, Math.min(LARGEST_SIZE, record.dnsClass())),
                            true));
                }
            }
            return Optional.of(new Question(header, asked, section, PLAIN_SIZE, false));
        } catch (Exception e) { // all that the library says of its failures
            return Optional.of(other);
        }
    }

    /** An answer with as many of the records as fit; it says if some did not. */
    byte[] answer(DnsResponseCode code, List<DnsRecord> records, int size) {
        ByteBuf out = Unpooled.buffer().writeZero(HEADER).writeBytes(section.toArray());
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
                DnsRecordEncoder.DEFAULT.encodeRecord(
                        new DefaultDnsRawRecord("", DnsRecordType.OPT, LARGEST_SIZE, 0, Unpooled.EMPTY_BUFFER), out);
            }
        } catch (Exception e) {
            throw new IllegalStateException("an answer cannot be encoded", e);
        }
        int flags = RESPONSE
                | RECURSION_AVAILABLE
                | code.intValue()
                | (code.equals(DnsResponseCode.NOERROR) || code.equals(DnsResponseCode.NXDOMAIN) ? AUTHORITATIVE : 0)
                | (written < records.size() ? TRUNCATED : 0);
        out.setInt(0, (header & (0xffff_0000 | OPCODE | RECURSION_DESIRED)) | flags)
                .setShort(4, asked.isPresent() ? 1 : 0)
                .setShort(6, written)
                .setShort(10, edns ? 1 : 0);
        return ByteBufUtil.getBytes(out);
    }
}
