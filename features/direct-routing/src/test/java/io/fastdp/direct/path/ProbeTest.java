package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.mesh.testing.Fuzzing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeTest {
    private static final long TOKEN = 0x0102030405060708L;
    private static final Probe.Digests DIGESTS = new Probe.Digests(0xa, 0xb);
    private static final Probe IPV4 = probe("10.32.0.1", "10.40.0.1", false);
    private static final Probe IPV6 = probe("fd00::a20:1", "fd00::a28:1", true);

    // These packets were computed from RFC 768, 791 and 8200, not by the encoder. Their lengths are odd.
    private static final String IPV4_BYTES = "4500004100004000401126630a2000010a280001" + "c0000009002d1911"
            + "020001020304050607080000000000000007000000000000000a000000000000000b000000";
    private static final String IPV6_BYTES =
            "60000000002d1140fd00000000000000000000000a200001fd00000000000000000000000a280001" + "c0000009002d1f0e"
                    + "020101020304050607080000000000000007000000000000000a000000000000000b000000";

    private static Probe probe(String source, String destination, boolean reply) {
        return new Probe(
                InetAddresses.forString(source),
                InetAddresses.forString(destination),
                reply,
                TOKEN,
                7,
                DIGESTS,
                Probe.Kind.ORDINARY);
    }

    private static Optional<Probe> decode(String hex) {
        return Probe.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex)));
    }

    /** The one's complement sum of RFC 1071, which is 0xffff for bytes that include their correct checksum. */
    private static int sum(int initial, byte[] bytes, int from, int to) {
        int sum = initial;
        for (int at = from; at < to; at++) {
            sum += Byte.toUnsignedInt(bytes[at]) << (at % 2 == 0 ? 8 : 0);
            sum = sum > 0xffff ? sum - 0xffff : sum;
        }
        return sum;
    }

    @Test
    void wireFormatIsFixed() {
        assertThat(HexFormat.of().formatHex(IPV4.encode(65, 49152))).isEqualTo(IPV4_BYTES);
        assertThat(HexFormat.of().formatHex(IPV6.encode(85, 49152))).isEqualTo(IPV6_BYTES);
        assertThat(decode(IPV4_BYTES)).contains(IPV4);
        assertThat(decode(IPV6_BYTES)).contains(IPV6);
    }

    /** These packets were computed from RFC 791 and 9293. */
    @ParameterizedTest
    @CsvSource({
        "SYN_ACK, false, 4500002800004000400626870a2000010a280001c0000009010203040506070850120400c76b0000",
        "ACK, true, 4500002800004000400626870a2000010a280001c0030009010203040506070850100400c76a0000"
    })
    void wireFormatOfTcpProbesIsFixed(Probe.Kind kind, boolean reply, String bytes) {
        Probe probe = outOfState(IPV4, kind, reply);

        assertThat(HexFormat.of().formatHex(probe.encode(1400, 1))).isEqualTo(bytes);
        assertThat(decode(bytes)).contains(probe);
    }

    private static Probe outOfState(Probe ends, Probe.Kind kind, boolean reply) {
        return new Probe(
                ends.source(), ends.destination(), reply, TOKEN, Probe.UNNUMBERED, new Probe.Digests(0, 0), kind);
    }

    @Test
    void checksumsAreCorrectForAnyContentAndSize() {
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            Probe ends = i % 2 == 0 ? IPV4 : IPV6;
            int size = i < 2 ? 65_535 : 82 + random.nextInt(1500);

            byte[] packet = new Probe(
                            ends.source(),
                            ends.destination(),
                            false,
                            random.nextLong(),
                            random.nextLong(),
                            DIGESTS,
                            Probe.Kind.ORDINARY)
                    .encode(size, random.nextInt(65_536));

            assertThat(packet.length).isEqualTo(size);
            int header = ends.isIpv6() ? 40 : 20;
            assertThat(sum(17 + size - header, packet, ends.isIpv6() ? 8 : 12, size))
                    .isEqualTo(0xffff);
            if (!ends.isIpv6()) {
                assertThat(sum(0, packet, 0, header)).isEqualTo(0xffff);
            }
        }
    }

    @Test
    void checksumOfZeroIsSentAsAllOnes() {
        int checksum = Short.toUnsignedInt(ByteBuffer.wrap(IPV6.encode(85, 0)).getShort(46));

        byte[] packet = IPV6.encode(85, checksum);

        assertThat(ByteBuffer.wrap(packet).getShort(46)).isEqualTo((short) 0xffff);
    }

    @Test
    void sizeBelowTheMinimumGivesAWholeProbe() {
        assertThat(Probe.decode(ByteBuffer.wrap(IPV4.encode(0, 1)))).contains(IPV4);
    }

    @Test
    void decodingStartsAtThePositionOfTheBuffer() {
        assertThat(Probe.decode(ByteBuffer.wrap(HexFormat.of().parseHex("ffffff" + IPV6_BYTES))
                        .position(3)))
                .contains(IPV6);
    }

    @Test
    void truncatedProbeIsRefused() {
        for (Probe probe : List.of(IPV4, IPV6)) {
            byte[] whole = probe.encode(0, 1);
            for (int length = 0; length < whole.length; length++) {
                assertThat(Probe.decode(ByteBuffer.wrap(whole, 0, length))).isEmpty();
            }
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "IPv4 options, false, 0, 70",
        "TCP, false, 9, 6",
        "other port, false, 23, 7",
        "other version, false, 28, 1",
        "IPv6 extension header, true, 6, 44",
        "other port over IPv6, true, 43, 7",
        "other version over IPv6, true, 48, 1"
    })
    void otherPacketIsRefused(String name, boolean ipv6, int offset, byte value) {
        byte[] packet = (ipv6 ? IPV6 : IPV4).encode(100, 1);
        packet[offset] = value;

        assertThat(Probe.decode(ByteBuffer.wrap(packet))).as(name).isEmpty();
    }

    @Test
    void corruptedInputIsDecodedOrRefused() {
        List<byte[]> seeds = List.of(
                IPV4.encode(0, 1),
                IPV6.encode(0, 1),
                outOfState(IPV6, Probe.Kind.ACK, false).encode(0, 1));
        int accepted = Fuzzing.run(1, seeds, IOException.class, input -> {
            Probe probe = Probe.decode(ByteBuffer.wrap(input)).orElseThrow(IOException::new);
            assertThat(Probe.decode(ByteBuffer.wrap(probe.encode(0, 1)))).contains(probe);
        });

        assertThat(accepted).isPositive();
    }
}
