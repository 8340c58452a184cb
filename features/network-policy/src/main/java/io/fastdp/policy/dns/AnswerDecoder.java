package io.fastdp.policy.dns;

import static io.fastdp.netlink.HeaderLengths.UDP_HEADER;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.base.collect.FairTable;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.policy.model.Protocol;
import io.fastdp.policy.names.DnsAnswer;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Turns the IP packets that a DNS server sends to pods, over UDP or TCP, into answers. Confined to one thread. */
final class AnswerDecoder {
    /** The heap that unfinished TCP streams may take. */
    private static final int MAX_STREAM_BYTES = 2 << 20;

    /**
     * Bounds the work that one client causes in a batch, so that a slow agent still keeps up with the others. It holds a
     * burst of 1000 ordinary answers, or two of the largest.
     */
    static final int MAX_BATCH_BYTES = 1 << 17;

    /** A gap that no retransmission fills in this time is a segment that the client has received, but whose copy was lost. */
    static final Duration GAP_TIMEOUT = Duration.ofSeconds(5);

    private static final int TCP_SEQUENCE = 4;
    private static final int TCP_HEADER_LENGTH = 12;
    private static final int TCP_FLAGS = 13;
    private static final int FIN = 1;
    private static final int SYN = 2;
    private static final int RST = 4;

    /** A TCP connection, as the copies of the server's segments show it. */
    record Connection(InetAddress client, int clientPort, InetAddress server, int serverPort) {}

    private final FairTable<InetAddress, Connection, ResponseStream> streams = new FairTable<>(MAX_STREAM_BYTES);

    private final Multiset<InetAddress> batchBytes = HashMultiset.create();

    private final Consumer<Connection> onUnreadable;
    private long now;

    /** @param onUnreadable is called for each segment with data that cannot be read, unless it ends its connection */
    AnswerDecoder(Consumer<Connection> onUnreadable) {
        this.onUnreadable = onUnreadable;
    }

    /** Gives every client a new budget, and sets the time from a monotonic clock. */
    void startBatch(long nanos) {
        now = nanos;
        batchBytes.clear();
    }

    /**
     * The answers that a packet completes; none if it is malformed, or if its client has used up its budget. Conntrack has
     * already reassembled IP fragments.
     */
    List<DnsAnswer> decode(ByteBuffer packet) {
        try {
            IpVersion family = IpVersion.of((packet.get(0) >> 4) == IpVersion.IPV6.number());
            int header = family == IpVersion.IPV6 ? family.headerLength() : (packet.get(0) & 0xf) * Integer.BYTES;
            int protocol = packet.get(family.protocolOffset());
            InetAddress server = IpAddresses.of(bytes(packet.slice(family.sourceOffset(), family.addressLength())));
            InetAddress client =
                    IpAddresses.of(bytes(packet.slice(family.destinationOffset(), family.addressLength())));
            if (batchBytes.add(client, packet.limit()) >= MAX_BATCH_BYTES) {
                return List.of();
            }
            ByteBuffer payload = from(packet, header);
            List<byte[]> messages = protocol == Protocol.UDP.number()
                    ? List.of(bytes(from(payload, UDP_HEADER)))
                    : protocol == Protocol.TCP.number() ? segment(server, client, payload) : List.of();
            return messages.stream()
                    .flatMap(message -> ResponseParser.parse(client, message).stream())
                    .toList();
        } catch (IndexOutOfBoundsException e) {
            return List.of();
        }
    }

    /**
     * A stream counts only from its SYN on. Otherwise a pod could have the content of a TXT record that it controls taken
     * for the start of a message.
     */
    private List<byte[]> segment(InetAddress server, InetAddress client, ByteBuffer segment) {
        Connection connection = new Connection(client, segment.getChar(Short.BYTES), server, segment.getChar(0));
        int flags = segment.get(TCP_FLAGS);
        boolean isSyn = (flags & SYN) != 0;
        int sequence = segment.getInt(TCP_SEQUENCE) + (isSyn ? 1 : 0);
        byte[] data = bytes(from(segment, (segment.get(TCP_HEADER_LENGTH) >> 4 & 0xf) * Integer.BYTES));
        Optional<ResponseStream> known = streams.remove(client, connection);
        if ((flags & RST) != 0) {
            return List.of();
        }
        boolean isReadable = isSyn
                || known.filter(it -> it.missingFor(sequence, now) < GAP_TIMEOUT.toNanos())
                        .isPresent();
        if (!isReadable) {
            if (data.length > 0 && (flags & FIN) == 0) {
                onUnreadable.accept(connection);
            }
            return List.of();
        }
        ResponseStream stream =
                known.filter(it -> !isSyn || it.startsAt(sequence)).orElseGet(() -> new ResponseStream(sequence));
        List<byte[]> messages = stream.add(sequence, data);
        if ((flags & FIN) == 0 || !stream.hasReached(sequence + data.length)) {
            streams.put(new FairTable.Entry<>(client, connection, stream, stream.size()));
        }
        return messages;
    }

    private static ByteBuffer from(ByteBuffer all, int start) {
        return all.slice(start, all.limit() - start);
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.limit()];
        buffer.get(0, bytes);
        return bytes;
    }
}
