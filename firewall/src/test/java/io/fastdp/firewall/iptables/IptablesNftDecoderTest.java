package io.fastdp.firewall.iptables;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.nft.NftRule;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IptablesNftDecoderTest {
    /**
     * Reads a recording of the kernel's form of rules that this version of iptables wrote. Each follows the line that
     * {@code iptables-nft-save} prints for it. Version 1.8.13 writes the same as 1.8.11.
     */
    private static Map<String, NftRule> recorded(String version) throws IOException {
        Map<String, List<NftExpression>> rules = new LinkedHashMap<>();
        List<NftExpression> last = new ArrayList<>();
        try (InputStream in = Objects.requireNonNull(
                IptablesNftDecoderTest.class.getResourceAsStream("/golden/iptables-nft-" + version + ".txt"))) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.startsWith("-A ")) {
                    last = new ArrayList<>();
                    rules.put(line, last);
                } else {
                    String[] words = line.strip().split(" ", 2);
                    byte[] attributes = words.length > 1 ? HexFormat.of().parseHex(words[1]) : new byte[0];
                    last.add(new NftExpression(words[0], ByteBuffer.wrap(attributes)));
                }
            }
        }
        Map<String, NftRule> made = new LinkedHashMap<>();
        rules.forEach((line, expressions) -> made.put(line, new NftRule(expressions, "")));
        return made;
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.8.7", "1.8.9", "1.8.11"})
    void rulesOfEachVersionOfIptablesAreRead(String version) throws IOException {
        recorded(version).forEach((line, rule) -> {
            List<String> printed = IptablesSyntax.split(line.replace(" --reject-with icmp-port-unreachable", ""));

            assertThat(IptablesSyntax.canonical(IptablesNftDecoder.words(rule, IpVersion.IPV4)))
                    .as(line)
                    .isEqualTo(IptablesSyntax.canonical(printed.subList(2, printed.size())));
        });
    }

    @Test
    void damagedRulesAreOtherRules() throws IOException {
        Random random = new Random(7);
        List<NftRule> rules = new ArrayList<>(recorded("1.8.7").values());
        rules.addAll(recorded("1.8.11").values());
        for (int i = 0; i < 5000; i++) {
            List<NftExpression> damaged = new ArrayList<>();
            for (NftExpression each : rules.get(random.nextInt(rules.size())).expressions()) {
                byte[] octets = new byte[each.attributes().remaining()];
                each.attributes().get(octets);
                if (octets.length > 0) {
                    octets[random.nextInt(octets.length)] = (byte) random.nextInt();
                }
                damaged.add(
                        new NftExpression(each.name(), ByteBuffer.wrap(octets, 0, random.nextInt(octets.length + 1))));
            }

            assertThat(IptablesNftDecoder.words(new NftRule(damaged, ""), IpVersion.IPV4))
                    .isNotNull();
        }
    }
}
