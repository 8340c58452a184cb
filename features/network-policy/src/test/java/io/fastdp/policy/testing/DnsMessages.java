package io.fastdp.policy.testing;

import com.google.common.base.Splitter;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Shorts;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Encodes DNS messages (RFC 1035). */
public final class DnsMessages {
    /** A record whose value is an address, or else the target of a CNAME. */
    public record Answer(String name, String value, int ttl) {}

    private DnsMessages() {}

    public static byte[] query(String name) {
        return header(0x0100, name, 0).toByteArray();
    }

    /** A response in which a record's name is compressed if it is that of the question. */
    public static byte[] response(String name, List<Answer> answers) {
        ByteArrayDataOutput out = header(0x8180, name, answers.size());
        for (Answer each : answers) {
            boolean isAddress = InetAddresses.isInetAddress(each.value());
            byte[] data = isAddress ? InetAddresses.forString(each.value()).getAddress() : name(each.value());
            out.write(each.name().equals(name) ? new byte[] {(byte) 0xc0, 12} : name(each.name()));
            out.writeShort(!isAddress ? 5 : data.length == 4 ? 1 : 28);
            out.writeShort(1);
            out.writeInt(each.ttl());
            out.write(framed(data));
        }
        return out.toByteArray();
    }

    private static ByteArrayDataOutput header(int flags, String name, int answers) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        List.of(7, flags, 1, answers, 0, 0).forEach(out::writeShort);
        out.write(name(name));
        out.writeInt(0x0001_0001);
        return out;
    }

    private static byte[] name(String name) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        for (String label : Splitter.on('.').split(name + ".")) {
            out.write(label.length());
            out.write(label.getBytes(StandardCharsets.US_ASCII));
        }
        return out.toByteArray();
    }

    /** The name in the question of a message. */
    public static String question(byte[] message) {
        StringBuilder name = new StringBuilder();
        for (int at = 12; message[at] != 0; at += 1 + message[at]) {
            name.append(at == 12 ? "" : ".")
                    .append(new String(message, at + 1, message[at], StandardCharsets.US_ASCII));
        }
        return name.toString();
    }

    /** The data after its length, as messages are sent over TCP. */
    public static byte[] framed(byte[] data) {
        return Bytes.concat(Shorts.toByteArray((short) data.length), data);
    }
}
