package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.testing.Fuzzing;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OfferTest {
    private static final String BYTES = "02" + "09" + "0102030405060708" + "02aabbccddee" + "0a200001";
    private static final Offer OFFER = new Offer(
            0x0102030405060708L,
            MacAddress.parse("02:aa:bb:cc:dd:ee"),
            Cidr.parseAddress("10.32.0.1"),
            true,
            true,
            true);

    private static Optional<Offer> decode(String hex) {
        return Offer.decode(HexFormat.of().parseHex(hex));
    }

    @Test
    void wireFormatIsFixed() {
        assertThat(HexFormat.of().formatHex(OFFER.encode())).isEqualTo(BYTES);
        assertThat(HexFormat.of().formatHex(OFFER.wantingReply(false).encode())).isEqualTo("0208" + BYTES.substring(4));
        assertThat(decode(BYTES)).contains(OFFER);
    }

    @ParameterizedTest
    @CsvSource({"0a, false, true", "0c, true, false", "0e, false, false"})
    void flagsExcludeIpVersions(String flags, boolean ipv4, boolean ipv6) {
        Offer offer = new Offer(OFFER.token(), OFFER.mac(), OFFER.probeAddress(), ipv4, ipv6, false);

        assertThat(HexFormat.of().formatHex(offer.encode())).isEqualTo("02" + flags + BYTES.substring(4));
        assertThat(Offer.decode(offer.encode())).contains(offer);
    }

    @Test
    void offerOfAPeerThatIgnoresTcpProbesIsRefused() {
        assertThat(decode("0201" + BYTES.substring(4))).isEmpty();
    }

    @Test
    void fieldsAndFlagsOfLaterReleasesAreIgnored() {
        assertThat(decode("02f8" + BYTES.substring(4) + "cafe")).contains(OFFER.wantingReply(false));
    }

    @Test
    void truncatedOfferIsRefused() {
        for (int length = 0; length < BYTES.length(); length += 2) {
            assertThat(decode(BYTES.substring(0, length))).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"01", "03"})
    void otherVersionIsRefused(String version) {
        assertThat(decode(version + BYTES.substring(2))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"000000000000", "ffffffffffff", "01005e000001"})
    void macAddressOfNoInterfaceIsRefused(String mac) {
        assertThat(decode(BYTES.replace("02aabbccddee", mac))).isEmpty();
    }

    @Test
    void corruptedInputIsDecodedOrRefused() {
        int accepted = Fuzzing.run(1, List.of(OFFER.encode()), IOException.class, input -> {
            Offer offer = Offer.decode(input).orElseThrow(IOException::new);
            assertThat(Offer.decode(offer.encode())).contains(offer);
        });

        assertThat(accepted).isPositive();
    }
}
