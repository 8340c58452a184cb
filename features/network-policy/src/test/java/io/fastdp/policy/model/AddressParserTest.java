package io.fastdp.policy.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressParserTest {

    @ParameterizedTest
    @CsvSource({
        "10.1.2.3/8, 10.0.0.0, 10.255.255.255",
        "010.001.0.0/16, 10.1.0.0, 10.1.255.255",
        "0.0.0.0/0, 0.0.0.0, 255.255.255.255",
        "::ffff:10.1.2.3/120, 10.1.2.0, 10.1.2.255",
        "fd00::1/64, fd00:0:0:0:0:0:0:0, fd00:0:0:0:ffff:ffff:ffff:ffff",
    })
    void hostBitsOfANetworkAreIgnored(String text, String first, String last) {
        assertThat(AddressParser.prefix(text)).hasValueSatisfying(prefix -> {
            assertThat(prefix.network().getHostAddress()).isEqualTo(first);
            assertThat(prefix.last().getHostAddress()).isEqualTo(last);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "/",
                "/8",
                "10.0.0.0",
                "10.0.0.0/",
                "10.0.0.0/33",
                "10.0.0/8",
                "256.0.0.0/8",
                "10.0.0.0/-1",
                "10.0.0.0/8/8",
                "fd00::/129",
                "fd00:::/64",
                "::ffff:10.1.2.3/95",
                "fd00::%eth0/64",
                "example.com/8",
                ".:1/8",
                "a:b/8",
                "10.0.0.0/ 8"
            })
    void malformedNetworkIsRefused(String text) {
        assertThat(AddressParser.prefix(text)).isEmpty();
    }
}
