package io.fastdp.mesh;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LanDiscoveryTest {
    @ParameterizedTest
    @CsvSource({
        "011a7f04c0a8010a, 192.168.1.10",
        "011a7f04c0a8010affff, 192.168.1.10",
        "011a7f10fd000000000000000000000000000001, fd00::1"
    })
    void readsAnAddressAndIgnoresLaterFields(String hex, String host) {
        assertThat(LanDiscovery.decode(HexFormat.of().parseHex(hex))).contains(new InetSocketAddress(host, 6783));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "011a7f",
                "021a7f04c0a8010a",
                "011a7f04c0a801",
                "011a7f03c0a801",
                "011a7fffc0a8010a",
                "01000004c0a8010a",
                "011a7f047f000001",
                "011a7f04a9fe0001",
                "011a7f04e0000001",
                "011a7f0400000000"
            })
    void ignoresMalformedAnnouncementsAndAddressesThatNoPeerCanHave(String hex) {
        assertThat(LanDiscovery.decode(HexFormat.of().parseHex(hex))).isEmpty();
    }
}
