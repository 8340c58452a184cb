package io.fastdp.diagnostics.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import java.util.List;
import org.junit.jupiter.api.Test;

class AnonymizerTest {
    private final Anonymizer aliases = new Anonymizer(List.of());

    @Test
    void mappedIpv4AddressGetsThePseudonymOfThePlainOne() {
        Anonymizer fresh = new Anonymizer(List.of());

        assertThat(fresh.anonymize("[::ffff:172.17.0.11]:6783"))
                .isEqualTo("[::ffff:" + fresh.anonymize("172.17.0.11") + "]:6783");
    }

    @Test
    void imageKeepsOnlyItsNameAndTag() {
        String text = "\"image\": \"registry.example.com:5000/payments/fastdp:0.6.0\"";
        Anonymizer fresh = new Anonymizer(List.of());

        fresh.learn(text);

        assertThat(fresh.anonymize(text)).isEqualTo("\"image\": \"name-1:5000/name-2/fastdp:0.6.0\"");
    }

    @Test
    void theSameAddressBecomesTheSame() {
        String mac = aliases.anonymize("4a:0f:f6:ec:1c:93");
        String address = aliases.anonymize("203.0.113.7");

        assertThat(aliases.anonymize("peer 4A:0F:F6:EC:1C:93 at 203.0.113.7:6783, 203.0.113.7."))
                .isEqualTo("peer " + mac + " at " + address + ":6783, " + address + ".");
        assertThat(mac).isNotEqualTo("4a:0f:f6:ec:1c:93");
        assertThat(address).isNotEqualTo("203.0.113.7");
    }

    @Test
    void privateAddressesKeepTheirSubnets() {
        byte[] one = InetAddresses.forString(aliases.anonymize("10.32.5.1")).getAddress();
        byte[] same = InetAddresses.forString(aliases.anonymize("10.32.5.200")).getAddress();

        assertThat(one[0]).isEqualTo((byte) 10);
        assertThat(same).startsWith(one[0], one[1], one[2]).isNotEqualTo(one);
    }

    @Test
    void aNetworkStaysOne() {
        String network = aliases.anonymize("10.32.4.0/22 dev weave");

        assertThat(network).startsWith("10.").endsWith(".0/22 dev weave").doesNotStartWith("10.32.4.0");
        assertThat(aliases.anonymize("10.32.5.1/22")).endsWith("/22");
    }

    @Test
    void addressesAreFoundInSentencesAndSettings() {
        String line =
                "name:4a:0f:f6:ec:1c:93 4a:0f:f6:ec:1c:93: gone, to:2001:db8::7 2001:db8::7: gone [2001:db8::7]:80";

        assertThat(aliases.anonymize(line)).doesNotContain("4a:0f").doesNotContain("2001");
    }

    @Test
    void addressesOfEveryHostStay() {
        String line = "0.0.0.0/0 127.0.0.1 255.255.0.0 ::1 :: 14:05:07 version 1.2.3 ff:ff:ff:ff:ff:ff";

        assertThat(aliases.anonymize(line)).isEqualTo(line);
    }

    @Test
    void addressesOfIpv6AreReplacedInAnyNotation() {
        String alias = aliases.anonymize("2001:db8::7");

        assertThat(alias).startsWith("fd00::").isNotEqualTo("2001:db8::7");
        assertThat(InetAddresses.isInetAddress(alias)).isTrue();
        assertThat(aliases.anonymize("2001:0db8:0:0:0:0:0:7")).isEqualTo(alias);
    }

    @Test
    void namesAreReplacedOnceTheyAreKnown() {
        aliases.learn(
                "->[10.0.0.1:6783|4a:0f:f6:ec:1c:93(berlin-1)]: added; pod shop/cart-7f is new; \"NickName\":\"paris\"");

        assertThat(aliases.anonymize("berlin-1 to paris.example.org, shop/cart-7f, weave"))
                .isEqualTo("name-1 to name-4.example.org, name-2/name-3, weave");
    }
}
