package io.fastdp.diagnostics.trace;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.trace.ProbeMatcher.IcmpError;
import io.fastdp.diagnostics.trace.ProbeMatcher.Kind;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.packet.ProbePacket;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ProbeMatcherTest {
    private static final Inet4Address SOURCE = address("10.32.0.1");
    private static final Inet4Address DESTINATION = address("10.40.0.1");
    private static final Inet4Address HERE = address("172.17.0.11");
    private static final Inet4Address THERE = address("172.17.0.12");
    private static final int MARK = 0x80ff_0102;
    private static final int SOURCE_PORT = 61_001;
    private static final int ESP = 50;
    private static final int VXLAN = 7001;
    private static final int SLEEVE = 7000;

    private static Inet4Address address(String text) {
        return (Inet4Address) InetAddresses.forString(text);
    }

    private static ProbePacket probe(int protocol) {
        return new ProbePacket(SOURCE, DESTINATION, protocol, SOURCE_PORT, 80, MARK);
    }

    private static ProbePacket probeOfIpv6(int protocol) {
        return new ProbePacket(
                InetAddresses.forString("fd00::1"),
                InetAddresses.forString("fd00::2"),
                protocol,
                SOURCE_PORT,
                80,
                MARK);
    }

    private static byte[] frame(byte[] packet) {
        return ByteBuffer.allocate(14 + packet.length)
                .putShort(12, (short) 0x0800)
                .put(14, packet)
                .array();
    }

    private static byte[] packet(Inet4Address from, Inet4Address to, int protocol, byte[] body) {
        return ByteBuffer.allocate(20 + body.length)
                .put((byte) 0x45)
                .put(9, (byte) protocol)
                .put(12, from.getAddress())
                .put(16, to.getAddress())
                .put(20, body)
                .array();
    }

    /** Encapsulates a frame as nodes do, after an overlay header of {@code header} bytes. */
    private static byte[] carried(Inet4Address from, Inet4Address to, int port, int header, byte[] frame) {
        byte[] body = ByteBuffer.allocate(8 + header + frame.length)
                .putShort((short) port)
                .putShort((short) port)
                .putShort(8, (short) (port == VXLAN ? 0x0800 : 0))
                .put(8 + header, frame)
                .array();
        return frame(packet(from, to, IpProtocols.UDP, body));
    }

    private static Optional<Kind> kind(int protocol, byte[] frame) {
        return new ProbeMatcher(probe(protocol), Optional.empty(), SLEEVE)
                .find(frame)
                .map(ProbeMatcher.Found::kind);
    }

    @ParameterizedTest
    @ValueSource(ints = {IpProtocols.ICMP, IpProtocols.TCP, IpProtocols.UDP})
    void packetIsFoundAsItIsAndInBothOverlays(int protocol) {
        byte[] frame = frame(probe(protocol).octets());

        assertThat(kind(protocol, frame)).contains(Kind.THERE);
        assertThat(kind(protocol, carried(HERE, THERE, VXLAN, 8, frame))).contains(Kind.THERE);
        assertThat(kind(protocol, carried(HERE, THERE, SLEEVE, 20, frame))).contains(Kind.THERE);
    }

    @ParameterizedTest
    @ValueSource(ints = {IpProtocols.ICMP, IpProtocols.TCP, IpProtocols.UDP})
    void packetOfIpv6IsFoundAsItIsAndInBothOverlays(int protocol) {
        byte[] packet = probeOfIpv6(protocol).octets();
        byte[] frame =
                ByteBuffer.wrap(frame(packet)).putShort(12, (short) 0x86dd).array();
        ProbeMatcher matcher = new ProbeMatcher(probeOfIpv6(protocol), Optional.empty(), SLEEVE);

        assertThat(List.of(frame, carried(HERE, THERE, VXLAN, 8, frame), carried(HERE, THERE, SLEEVE, 20, frame)))
                .map(each -> matcher.find(each).orElseThrow())
                .containsOnly(new ProbeMatcher.Found(
                        Kind.THERE,
                        InetAddresses.forString("fd00::1"),
                        new InetSocketAddress("fd00::2", protocol == IpProtocols.ICMP ? 0 : 80),
                        IcmpError.NONE));
    }

    @ParameterizedTest
    @CsvSource({"1, OTHER", "3, HOST_UNREACHABLE", "4, PORT_UNREACHABLE"})
    void icmpv6ErrorIsARefusal(byte code, IcmpError error) {
        ProbePacket probe = probeOfIpv6(IpProtocols.TCP);
        byte[] complaint = ByteBuffer.allocate(14 + 48 + 60)
                .putShort(12, (short) 0x86dd)
                .put(14, (byte) 0x60)
                .put(14 + 6, (byte) IpProtocols.ICMPV6)
                .put(14 + 40, (byte) 1)
                .put(14 + 41, code)
                .put(14 + 48, probe.octets())
                .array();

        assertThat(new ProbeMatcher(probe, Optional.empty(), SLEEVE).find(complaint))
                .get()
                .extracting(ProbeMatcher.Found::kind, ProbeMatcher.Found::error)
                .containsExactly(Kind.REFUSAL, error);
    }

    @Test
    void packetWithAnotherMarkIsIgnored() {
        ProbePacket other = new ProbePacket(SOURCE, DESTINATION, IpProtocols.TCP, SOURCE_PORT, 80, MARK + 5);

        assertThat(kind(IpProtocols.TCP, frame(other.octets()))).isEmpty();
    }

    @Test
    void repliesAndRefusalsAreDistinguished() {
        ByteBuffer accepted = ByteBuffer.allocate(20).putInt(8, MARK + 1).put(13, (byte) 0x12);
        ByteBuffer reset = ByteBuffer.allocate(20).putInt(8, MARK + 1).put(13, (byte) 0x14);
        byte[] complaint = ByteBuffer.allocate(8 + 48)
                .put((byte) 3)
                .put(8, probe(IpProtocols.TCP).octets())
                .array();

        assertThat(kind(IpProtocols.TCP, frame(packet(DESTINATION, SOURCE, IpProtocols.TCP, accepted.array()))))
                .contains(Kind.ANSWER);
        assertThat(kind(IpProtocols.TCP, frame(packet(DESTINATION, SOURCE, IpProtocols.TCP, reset.array()))))
                .contains(Kind.REFUSAL);
        assertThat(kind(IpProtocols.TCP, frame(packet(HERE, SOURCE, IpProtocols.ICMP, complaint))))
                .contains(Kind.REFUSAL);
    }

    @Test
    void encryptedFramesAreCountedByTheirDirectionOnly() {
        ProbeMatcher matcher = new ProbeMatcher(probe(IpProtocols.TCP), Optional.of(THERE), SLEEVE);

        assertThat(matcher.find(frame(packet(HERE, THERE, ESP, new byte[60]))).map(ProbeMatcher.Found::kind))
                .contains(Kind.SEALED);
        assertThat(matcher.find(frame(packet(THERE, HERE, ESP, new byte[60]))).map(ProbeMatcher.Found::kind))
                .contains(Kind.UNSEALED);
        assertThat(kind(IpProtocols.TCP, frame(packet(HERE, THERE, ESP, new byte[60]))))
                .isEmpty();
    }

    @Test
    void anyFrameIsRead() {
        ProbeMatcher matcher = new ProbeMatcher(probe(IpProtocols.UDP), Optional.of(THERE), SLEEVE);
        byte[] frame = frame(probe(IpProtocols.UDP).octets());

        int read = Fuzzing.run(
                1,
                List.of(frame, carried(HERE, THERE, VXLAN, 8, frame), carried(HERE, THERE, SLEEVE, 20, frame)),
                UnsupportedOperationException.class,
                matcher::find);

        assertThat(read).isPositive();
    }

    @Test
    void sleeveIsRecognisedByTheLocalPortWhateverThePeerUses() {
        byte[] sent =
                carried(HERE, THERE, SLEEVE, 20, frame(probe(IpProtocols.TCP).octets()));
        ByteBuffer.wrap(sent).putShort(14 + 20 + 2, (short) 40_000);
        byte[] received = carried(THERE, HERE, SLEEVE, 20, new byte[60]);
        ByteBuffer.wrap(received).putShort(14 + 20, (short) 40_000);
        ProbeMatcher encrypted = new ProbeMatcher(probe(IpProtocols.TCP), Optional.of(THERE), SLEEVE);

        assertThat(kind(IpProtocols.TCP, sent)).contains(Kind.THERE);
        assertThat(encrypted.find(sent).map(ProbeMatcher.Found::kind)).contains(Kind.SEALED);
        assertThat(encrypted.find(received).map(ProbeMatcher.Found::kind)).contains(Kind.UNSEALED);
    }

    @Test
    void vxlanToAPeerIsRecognisedOnOurPortOfSleeve() {
        byte[] sent =
                carried(HERE, THERE, VXLAN, 8, frame(probe(IpProtocols.TCP).octets()));
        ByteBuffer.wrap(sent).putShort(14 + 20 + 2, (short) SLEEVE);

        assertThat(kind(IpProtocols.TCP, sent)).contains(Kind.THERE);
    }
}
