package io.fastdp.policy.dns;

import static com.google.common.net.InetAddresses.forString;
import static io.fastdp.policy.testing.DnsMessages.framed;
import static io.fastdp.policy.testing.DnsMessages.response;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Collections2;
import com.google.common.primitives.Bytes;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.policy.dns.AnswerDecoder.Connection;
import io.fastdp.policy.names.DnsAnswer;
import io.fastdp.policy.testing.DnsMessages;
import io.fastdp.policy.testing.DnsMessages.Answer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnswerDecoderTest {
    private static final String POD = "10.32.0.5";
    private static final int SYN_ACK = 0x12;
    private static final int ACK = 0x10;
    private static final int FIN = 0x11;
    /** The sequence numbers wrap around within the first message. */
    private static final int FIRST = -10;

    private static final byte[] SIMPLE = response("a.example", List.of(new Answer("a.example", "192.0.2.1", 5)));
    private static final byte[] CHAIN = response(
            "WWW.Example.com",
            List.of(
                    new Answer("edge.cdn.net", "2001:db8::1", 20),
                    new Answer("www.example.COM", "www.cdn.net", 300),
                    new Answer("www.cdn.net", "edge.cdn.net", 300),
                    new Answer("edge.cdn.net", "192.0.2.7", 30),
                    new Answer("other.example.com", "192.0.2.66", 30)));

    private final List<Connection> unreadable = new ArrayList<>();
    private final AnswerDecoder decoder = new AnswerDecoder(unreadable::add);
    private long now;

    private static byte[] ip(String client, int protocol, byte[] payload) {
        byte[] address = forString(client).getAddress();
        byte[] header = address.length == 4
                ? ByteBuffer.allocate(20)
                        .put(0, (byte) 0x45)
                        .put(9, (byte) protocol)
                        .put(16, address)
                        .array()
                : ByteBuffer.allocate(40)
                        .put(0, (byte) 0x60)
                        .put(6, (byte) protocol)
                        .put(24, address)
                        .array();
        return Bytes.concat(header, payload);
    }

    private static byte[] udp(String client, byte[] message) {
        return ip(client, 17, Bytes.concat(new byte[8], message));
    }

    private static byte[] tcp(String client, int port, int sequence, int flags, byte[] data) {
        ByteBuffer header = ByteBuffer.allocate(20)
                .putShort((short) 53)
                .putShort((short) port)
                .putInt(sequence);
        return ip(
                client,
                6,
                Bytes.concat(header.put(12, (byte) 0x50).put(13, (byte) flags).array(), data));
    }

    private List<DnsAnswer> decode(byte[] packet) {
        decoder.startBatch(now);
        return decoder.decode(ByteBuffer.wrap(packet));
    }

    @Test
    void clientThatHasUsedUpItsBudgetLeavesThoseOfOthers() {
        byte[] packet = udp(POD, SIMPLE);
        for (int bytes = 0; bytes < AnswerDecoder.MAX_BATCH_BYTES; bytes += packet.length) {
            assertThat(decoder.decode(ByteBuffer.wrap(packet))).hasSize(1);
        }

        assertThat(decoder.decode(ByteBuffer.wrap(packet))).isEmpty();
        assertThat(decoder.decode(ByteBuffer.wrap(udp("10.32.0.6", SIMPLE)))).hasSize(1);
        decoder.startBatch(now);
        assertThat(decoder.decode(ByteBuffer.wrap(packet))).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {POD, "fd00:32::5"})
    void answerHasTheChainOfTheQuestionAndItsAddresses(String client) {
        assertThat(decode(udp(client, CHAIN)))
                .containsExactly(new DnsAnswer(
                        forString(client),
                        List.of("www.example.com", "www.cdn.net", "edge.cdn.net"),
                        List.of(forString("2001:db8::1"), forString("192.0.2.7")),
                        Duration.ofSeconds(30)));
    }

    @Test
    void queriesErrorsAndLoopsHaveNoAnswer() {
        byte[] failure = SIMPLE.clone();
        failure[3] |= 2;
        byte[] loop = response(
                "a.example", List.of(new Answer("a.example", "b.example", 5), new Answer("b.example", "a.example", 5)));

        for (byte[] message :
                List.of(DnsMessages.query("a.example"), failure, loop, Arrays.copyOf(SIMPLE, SIMPLE.length - 1))) {
            assertThat(decode(udp(POD, message))).isEmpty();
        }
    }

    @Test
    void segmentsMayComeInAnyOrderAndOverlap() {
        byte[] stream = Bytes.concat(framed(SIMPLE), framed(CHAIN));
        List<int[]> parts =
                List.of(new int[] {0, 1}, new int[] {1, 60}, new int[] {30, 90}, new int[] {90, stream.length});
        int port = 0;
        for (List<int[]> order : Collections2.permutations(parts)) {
            List<DnsAnswer> answers = new ArrayList<>(decode(tcp(POD, ++port, FIRST - 1, SYN_ACK, new byte[0])));
            for (int[] part : order) {
                byte[] data = Arrays.copyOfRange(stream, part[0], part[1]);
                answers.addAll(decode(tcp(POD, port, FIRST + part[0], part[1] == stream.length ? FIN : ACK, data)));
            }

            assertThat(answers).extracting(each -> each.names().get(0)).containsExactly("a.example", "www.example.com");
        }
    }

    @Test
    void streamWhoseStartWasNotSeenTeachesNothingAndIsReported() {
        assertThat(decode(tcp(POD, 40_000, FIRST, ACK, framed(SIMPLE)))).isEmpty();

        assertThat(unreadable).containsExactly(new Connection(forString(POD), 40_000, forString("0.0.0.0"), 53));
    }

    @Test
    void connectionThatEndsIsNotReported() {
        byte[] answer = framed(SIMPLE);
        decode(tcp(POD, 1, FIRST - 1, SYN_ACK, new byte[0]));
        decode(tcp(POD, 1, FIRST, FIN, answer));

        decode(tcp(POD, 1, FIRST, FIN, answer));
        decode(tcp(POD, 1, FIRST + answer.length + 1, ACK, new byte[0]));

        assertThat(unreadable).isEmpty();
    }

    @Test
    void streamWithALastingGapIsReported() {
        byte[] answer = framed(SIMPLE);
        decode(tcp(POD, 1, FIRST - 1, SYN_ACK, new byte[0]));
        now += Duration.ofHours(1).toNanos();
        decode(tcp(POD, 1, FIRST + answer.length, ACK, answer));
        assertThat(unreadable).isEmpty();

        now += AnswerDecoder.GAP_TIMEOUT.toNanos();

        assertThat(decode(tcp(POD, 1, FIRST + 2 * answer.length, ACK, answer))).isEmpty();
        assertThat(unreadable).hasSize(1);
    }

    @Test
    void gapsThatRetransmissionsFillAreNotReported() {
        byte[] answer = framed(SIMPLE);
        decode(tcp(POD, 1, FIRST - 1, SYN_ACK, new byte[0]));

        for (int sequence = FIRST; sequence < FIRST + 4 * answer.length; sequence += 2 * answer.length) {
            decode(tcp(POD, 1, sequence + answer.length, ACK, answer));
            now += 2 * AnswerDecoder.GAP_TIMEOUT.toNanos();
            assertThat(decode(tcp(POD, 1, sequence, ACK, answer))).hasSize(2);
        }

        assertThat(unreadable).isEmpty();
    }

    @Test
    void onePodsStreamsDoNotDisplaceAnothers() {
        decode(tcp(POD, 1, FIRST - 1, SYN_ACK, new byte[0]));
        byte[] unfinished = Arrays.copyOf(framed(new byte[60_000]), 50_000);
        for (int port = 1; port <= 100; port++) {
            decode(tcp("10.32.0.6", port, FIRST - 1, SYN_ACK, unfinished));
        }

        assertThat(decode(tcp(POD, 1, FIRST, ACK, framed(SIMPLE)))).hasSize(1);
        byte[] rest = Bytes.concat(new byte[10_002], framed(SIMPLE));
        assertThat(decode(tcp("10.32.0.6", 1, FIRST + unfinished.length, ACK, rest)))
                .as("evicted")
                .isEmpty();
        assertThat(decode(tcp("10.32.0.6", 100, FIRST + unfinished.length, ACK, rest)))
                .hasSize(1);
    }

    @Test
    void noPacketMakesItThrow() {
        List<byte[]> valid = List.of(
                udp(POD, CHAIN),
                udp("fd00::1", SIMPLE),
                tcp(POD, 1, FIRST - 1, SYN_ACK, framed(CHAIN)),
                tcp(POD, 1, FIRST + 200, ACK, framed(SIMPLE)));
        List<Integer> sizes = new ArrayList<>(List.of(0));

        Fuzzing.run(
                1,
                valid,
                IOException.class,
                packet -> sizes.set(0, sizes.get(0) + decode(packet).size()));

        assertThat(sizes.get(0)).as("answers among the mutations").isPositive();
    }
}
