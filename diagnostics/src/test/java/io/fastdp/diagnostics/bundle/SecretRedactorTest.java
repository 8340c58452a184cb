package io.fastdp.diagnostics.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SecretRedactorTest {
    private final SecretRedactor secrets = new SecretRedactor();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WEAVE_PASSWORD=hunter2x",
                "WEAVE_PASSWORD=\"hunter2x\"",
                "Environment=\"WEAVE_PASSWORD=hunter2x\" \"B=c\"",
                "fastdp launch --password hunter2x 10.0.0.1",
                "fastdp launch --password=hunter2x 10.0.0.1",
                "{\"password\":\"hunter2x\",\"a\":1}",
                "    token: hunter2x",
                "client-key-data: hunter2x",
                "https://user:hunter2x@proxy:80/",
                "Authorization: Bearer hunter2x",
                "\tenc cbc(aes) 0x68756e746572327868756e7465723278",
                "-----BEGIN PRIVATE KEY-----\nhunter2x\n-----END PRIVATE KEY-----",
                "-----BEGIN PRIVATE KEY-----\nhunter2x",
                "ca: LS0tLS1CRUdJhunter2x==",
                "eyJhbGciOiJSUzI1NiJ9.eyJhunter2x.c2ln",
            })
    void secretsAreRemovedByTheirLooksAndNames(String line) {
        assertThat(secrets.redact(line, false))
                .contains("<redacted>")
                .doesNotContain("hunter2x")
                .doesNotContain("68756e74");
    }

    @Test
    void ringOfTheReportKeepsItsAddresses() {
        String entry = "{\"Token\": \"10.32.0.0\", \"Size\": 524288}";

        assertThat(new SecretRedactor().redact(entry, false)).isEqualTo(entry);
    }

    @Test
    void aSecretOfTheSettingsIsRemovedWhereverItStands() {
        secrets.learn("A=b\nWEAVE_PASSWORD=\"correct \\\"horse\\\" battery\"\nFASTDP_FLAGS=\"--password=staple7 --x\"");

        assertThat(secrets.redact("said correct \"horse\" battery, staple7 and c3RhcGxlNw==", false))
                .isEqualTo("said <redacted>, <redacted> and <redacted>==");
    }

    @Test
    void aSettingIsRemovedToTheEndOfItsLine() {
        assertThat(secrets.redact("WEAVE_PASSWORD=two words\nB=c", true)).isEqualTo("WEAVE_PASSWORD=<redacted>\nB=c");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "client-key-data: LS0tLS1CRUdJTiBLRVktLS0tLQpNSUdIQWdFQU1CTUdCeXFHU000OUFnRUdDQ3FHU000OUF3RUhCRzB3YXdJQgpodW50ZXIyeAotLS0tLUVORCBLRVktLS0tLQo="
            })
    void eachLineOfAKeyIsRemoved(String settings) {
        String line = "MIGHAgEAMBMGByqGSM49AgEGCCqGSM49AwEHBG0wawIB";
        secrets.learn(settings.formatted("-----BEGIN KEY-----\n" + line + "\nhunter2x\n-----END KEY-----\n"));

        assertThat(secrets.redact("read \\n" + line + "\\n, then hunter2x", false))
                .isEqualTo("read \\<redacted>\\n, then <redacted>");
    }

    @Test
    void aShortPasswordIsRemovedWhereItStandsAlone() {
        secrets.learn("WEAVE_PASSWORD=abc");

        assertThat(secrets.redact("abc, abcdef", false)).isEqualTo("<redacted>, abcdef");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"Token\":170131456,\"Peer\":\"x\"}",
                "WEAVE_PASSWORD_FILE=/etc/fastdp/password",
                "there is no secret here",
                "ct_label(0x0123456789abcdef)"
            })
    void whatIsNoSecretStays(String line) {
        assertThat(secrets.redact(line, false)).isEqualTo(line);
    }
}
