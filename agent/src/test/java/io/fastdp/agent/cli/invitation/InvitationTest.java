package io.fastdp.agent.cli.invitation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.base.Splitter;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.controller.config.Secret;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InvitationTest {
    private static final Invitation SAMPLE = new Invitation(
            List.of("192.0.2.1:6783", "[2001:db8::1]:6783", "host-1.example:7000"),
            List.of(Secret.of(" old \"pässword\" "), Secret.of("new")),
            new NetworkFlags(Map.of(
                    LaunchFlag.IPALLOC_RANGE,
                    "10.9.0.0/16",
                    Features.flagNamed("ebpf").orElseThrow(),
                    "true",
                    LaunchFlag.RESTRICT_API,
                    "false",
                    LaunchFlag.MIN_PROTOCOL_VERSION,
                    "1")));
    private static final String TEXT = SAMPLE.text().reveal();

    @ParameterizedTest
    @ValueSource(strings = {"", "\n", " \r\n", "\r\n> > ", "=\r\n", "-\n", "\u00a0", "\u200b"})
    void survivesWrappingAtAnyPlace(String lineBreak) throws IOException {
        String mail =
                "Hello,\n" + String.join(lineBreak, Splitter.fixedLength(7).split(TEXT)) + "\nRegards";

        assertThat(read(mail)).isEqualTo(SAMPLE);
    }

    @Test
    void survivesWindowsAndBeingQuotedInAReply() throws IOException {
        assertThat(Invitation.read(new ByteArrayInputStream(TEXT.getBytes(StandardCharsets.UTF_16))))
                .isEqualTo(SAMPLE);
        assertThat(read("\ufeff" + TEXT.toUpperCase(Locale.ROOT) + "\r\n> " + TEXT))
                .isEqualTo(SAMPLE);
    }

    @Test
    void statesTheProtectionsThatAnEarlierReleaseLacksByDefault() throws IOException {
        Invitation plain = new Invitation(SAMPLE.addresses(), SAMPLE.passwords(), NetworkFlags.NONE);

        assertThat(read(plain.text().reveal()).flags().arguments())
                .containsExactly("--min-protocol-version=2", "--restrict-api");
    }

    @Test
    void readsFormatOne() throws IOException {
        assertThat(
                        read(
                                "fastdp_invitation_1_"
                                        + "pmrgczdeojsxg43fomrduwzcme5dcis5fqrhaylton3w64teomrduwzcoarf2lbcmzwgcz3tei5hwitnor2seorcheydait5pvtr6elp_end"))
                .isEqualTo(new Invitation(
                        List.of("a:1"), List.of(Secret.of("p")), new NetworkFlags(Map.of(LaunchFlag.MTU, "900"))));
    }

    @Test
    void everyLostOrChangedCharacterIsNoticed() {
        // The last character of base 32 may hold bits without a meaning.
        for (int at = "fastdp_invitation_1_".length(); at < TEXT.lastIndexOf('_') - 1; at++) {
            String head = TEXT.substring(0, at);
            String tail = TEXT.substring(at + 1);
            for (String damaged : List.of(head, head + tail, head + (TEXT.charAt(at) == 'a' ? 'b' : 'a') + tail)) {
                assertRefused(damaged, "is damaged");
            }
        }
    }

    @Test
    void otherInputIsNamed() {
        assertRefused("\n", "is empty");
        assertRefused("Permission denied", "holds no invitation");
        assertRefused(TEXT.replace("_1_", "_2_"), "newer release");
        assertRefused(TEXT + with(LaunchFlag.MTU, "900"), "several different");
        assertRefused(TEXT.repeat(5000), "larger than 1 MiB");
    }

    @Test
    void carriesOnlyTheSettingsOfANetwork() {
        assertRefused(with(LaunchFlag.HTTP_ADDR, ":6784"), "--http-addr");
        assertRefused(with(LaunchFlag.MTU, "900 --http-addr=:6784"), "special characters");
    }

    @Test
    void doesNotPrintItsPasswords() {
        assertThat(SAMPLE + " " + SAMPLE.text()).doesNotContain("pässword", TEXT);
    }

    private static String with(LaunchFlag flag, String value) {
        return new Invitation(SAMPLE.addresses(), SAMPLE.passwords(), new NetworkFlags(Map.of(flag, value)))
                .text()
                .reveal();
    }

    private static void assertRefused(String text, String message) {
        assertThatIOException().isThrownBy(() -> read(text)).withMessageContaining(message);
    }

    private static Invitation read(String text) throws IOException {
        return Invitation.read(new ByteArrayInputStream(text.getBytes(UTF_8)));
    }
}
