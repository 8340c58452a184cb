package io.fastdp.diagnostics.drops;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.mesh.testing.Fuzzing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PacketFlowTest {
    private static final byte[] UDP = HexFormat.of().parseHex("4500001c00004000401100000a2000010a200002");
    private static final byte[] ARP =
            HexFormat.of().parseHex("00010800060400010200000000010a2000010000000000000a200002");
    private static final byte[] TCP6 =
            HexFormat.of().parseHex("6000000000140640" + "fd" + "0".repeat(29) + "1fd" + "0".repeat(29) + "2");

    private static Optional<String> text(byte[] network, String transport) {
        return PacketFlow.parse(
                        ByteBuffer.wrap(network), ByteBuffer.wrap(HexFormat.of().parseHex(transport)))
                .map(flow -> flow.text(InetAddresses::toAddrString));
    }

    @Test
    void headersGiveTheEnds() {
        assertThat(text(UDP, "0035c000")).contains("10.32.0.1 to 10.32.0.2, 49152/udp");
        assertThat(text(TCP6, "c0000050")).contains("fd00::1 to fd00::2, 80/tcp");
        assertThat(text(ARP, "")).contains("10.32.0.1 to 10.32.0.2, arp");
    }

    @Test
    void laterFragmentHasNoPort() {
        assertThat(text(UDP, "")).contains("10.32.0.1 to 10.32.0.2, udp");
    }

    @Test
    void arbitraryHeadersThrowNothing() {
        assertThat(Fuzzing.run(
                        1,
                        List.of(UDP, ARP, TCP6),
                        IOException.class,
                        input -> PacketFlow.parse(ByteBuffer.wrap(input), ByteBuffer.wrap(input))))
                .isPositive();
    }
}
