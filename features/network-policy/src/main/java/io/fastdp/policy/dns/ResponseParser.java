package io.fastdp.policy.dns;

import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.names.DnsAnswer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.dns.DefaultDnsRecordDecoder;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds the addresses that a DNS response gives for its question (RFC 1035). Stateless. */
final class ResponseParser {
    /** Resolvers give up on a longer chain of CNAME records. */
    private static final int MAX_NAMES = 16;

    private static final int RESPONSE = 0x8000;
    private static final int OPCODE_AND_RCODE = 0x780f;
    private static final int CLASS_IN = 1;
    private static final int A = 1;
    private static final int CNAME = 5;
    private static final int AAAA = 28;

    private record AddressRecord(String name, InetAddress address, int ttl) {}

    private ResponseParser() {}

    /** Empty if the message is malformed, reports an error or has no address. Records outside the question's chain are ignored. */
    static Optional<DnsAnswer> parse(InetAddress client, byte[] message) {
        try {
            return parse(client, Unpooled.wrappedBuffer(message));
        } catch (IndexOutOfBoundsException | DecoderException e) {
            return Optional.empty();
        }
    }

    private static Optional<DnsAnswer> parse(InetAddress client, ByteBuf in) {
        int flags = in.skipBytes(Short.BYTES).readUnsignedShort();
        if ((flags & (RESPONSE | OPCODE_AND_RCODE)) != RESPONSE || in.readUnsignedShort() != 1) {
            return Optional.empty();
        }
        int count = in.readUnsignedShort();
        String question = name(in.skipBytes(2 * Short.BYTES));
        in.skipBytes(2 * Short.BYTES);
        Map<String, String> aliases = new HashMap<>();
        List<AddressRecord> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String name = name(in);
            int type = in.readUnsignedShort();
            boolean isInternet = in.readUnsignedShort() == CLASS_IN;
            int ttl = Math.max(0, in.readInt());
            int length = in.readUnsignedShort();
            int start = in.readerIndex();
            in.skipBytes(length);
            if (isInternet && type == CNAME) {
                aliases.putIfAbsent(name, name(in.duplicate().readerIndex(start)));
            } else if (isInternet && isAddress(type, length)) {
                records.add(new AddressRecord(name, IpAddresses.of(ByteBufUtil.getBytes(in, start, length)), ttl));
            }
        }
        List<String> names = chain(question, aliases);
        records.removeIf(each -> !each.name().equals(names.getLast()));
        return records.stream()
                .map(AddressRecord::ttl)
                .max(Integer::compare)
                .map(ttl -> new DnsAnswer(
                        client,
                        names,
                        records.stream().map(AddressRecord::address).toList(),
                        Duration.ofSeconds(ttl)));
    }

    private static boolean isAddress(int type, int length) {
        return (type == A && length == IpVersion.IPV4.addressLength())
                || (type == AAAA && length == IpVersion.IPV6.addressLength());
    }

    private static String name(ByteBuf in) {
        String name = DomainName.normalised(DefaultDnsRecordDecoder.decodeName(in));
        if (name.length() > DomainName.MAX_LENGTH) {
            throw new DecoderException("a name is too long");
        }
        return name;
    }

    private static List<String> chain(String question, Map<String, String> aliases) {
        List<String> names = new ArrayList<>();
        for (String name = question; name != null && names.size() < MAX_NAMES; name = aliases.remove(name)) {
            names.add(name);
        }
        return names;
    }
}
