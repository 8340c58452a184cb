package io.fastdp.dns;

import com.google.common.base.Splitter;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.DnsOptions;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.ipam.address.Cidr;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds DNS queries and summarises responses for tests. */
final class Queries {
    private Queries() {}

    /** @param listen the host of {@code --dns-listen-address}; blank for Docker's bridge */
    static DnsOptions options(String listen) {
        return new DnsOptions(
                "weave.local.",
                Optional.of(new ListenAddress.Tcp(listen, 53)).filter(any -> !listen.isEmpty()),
                "docker0",
                "weave",
                Optional.of(Cidr.parse("10.32.0.0/12")),
                1,
                Duration.ofHours(1),
                Path.of("/"));
    }

    static byte[] of(String name, DnsRecordType type) {
        ByteBuf out = Unpooled.buffer().writeInt(0xabcd_0100).writeShort(1).writeZero(6);
        for (String label : Splitter.on('.').split(name + ".")) {
            out.writeByte(label.length()).writeCharSequence(label, StandardCharsets.US_ASCII);
        }
        return ByteBufUtil.getBytes(out.writeShort(type.intValue()).writeShort(1));
    }

    /**
     * The code, then the addresses of the answer and the types and owners of other records; sorted, with blanks
     * between.
     */
    static String text(byte[] reply) throws Exception {
        ByteBuf in = Unpooled.wrappedBuffer(reply).skipBytes(DnsQuery.HEADER_SIZE);
        DnsRecordDecoder.DEFAULT.decodeQuestion(in);
        List<String> words = new ArrayList<>();
        for (int i = 0; i < in.getShort(6) + in.getShort(8); i++) {
            DnsRawRecord record = DnsRecordDecoder.DEFAULT.decodeRecord(in);
            words.add(
                    record.type().equals(DnsRecordType.A)
                            ? InetAddresses.fromInteger(record.content().readInt())
                                    .getHostAddress()
                            : (i < in.getShort(6) ? "" : "authority:")
                                    + record.type().name() + ":" + record.name());
        }
        words.sort(null);
        DnsResponseCode code = DnsQuery.code(reply);
        words.add(0, code.toString().replaceFirst("\\(.*", ""));
        return String.join(" ", words);
    }
}
