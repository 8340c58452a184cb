package io.fastdp.diagnostics.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentFileTest {
    static Stream<Arguments> values() {
        return Stream.of(
                arguments("A=b c", "b c"),
                arguments(" \tA \t= \tb  c \t", "b  c"),
                arguments("A=b\\ ", "b "),
                arguments("A=b\\c\\\\", "bc\\"),
                arguments("A=b \"c d\"", "b \"c d\""),
                arguments("A=\"b\" 'c' d 'e'", "bcd 'e'"),
                arguments("A=' b\\\"\\\nc '", " b\\\"\\\nc "),
                arguments("A=\"\\\" \\\\ \\` \\$ \\n\"", "\" \\ ` $ \\n"),
                arguments("A=\"b\nc\"", "b\nc"),
                arguments("A=\"b \\\nc\"", "b c"),
                arguments("A=b \\\n c", "b  c"),
                arguments("A=first\nA=last", "last"),
                arguments("# A=no\n ; A='no\n\nA=büro", "büro"),
                arguments("A=", ""));
    }

    @ParameterizedTest
    @MethodSource("values")
    void valuesAreReadAsSystemdReadsThem(String text, String value) {
        assertThat(parse(text).variables()).isEqualTo(Map.of("A", value));
        assertThat(parse(text).firstError("env")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("values")
    void byteOrderMarkAndWindowsLineEndingsAreDropped(String text, String value) {
        EnvironmentFile file = parse("\ufeff" + (text + "\n").replace("\n", "\r\n"));

        assertThat(file.get("A")).isEqualTo(value);
        assertThat(text(file)).isEqualTo(text + "\n");
    }

    @ParameterizedTest
    @MethodSource("values")
    void aWrittenValueIsReadBack(String text, String value) {
        assertThat(parse(text(parse("").with("B", text).with("C", value))).variables())
                .isEqualTo(Map.of("B", text, "C", value));
    }

    @Test
    void changesLeaveAllOtherLinesInPlace() {
        String before = "# B\u00fcro\nA=1\n\nB='2' \n; why\nA=3\nC=\"4\n5\"\nD=6";

        EnvironmentFile changed = EnvironmentFile.parse(before.getBytes(ISO_8859_1))
                .with("A", "7")
                .without("C")
                .with("E", "8");

        assertThat(new String(changed.content(), ISO_8859_1))
                .isEqualTo("# B\u00fcro\n\nB='2' \n; why\nA=\"7\"\nD=6\nE=\"8\"\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"A=1\\", "# A=1 \\"})
    void aTrailingBackslashDoesNotSwallowAnAddedVariable(String line) {
        String written = text(parse(line).with("B", "2"));

        assertThat(written).isEqualTo(line + "\n\nB=\"2\"\n");
        assertThat(text(parse(written))).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(strings = {"export WEAVE_MTU=1400", "WEAVE-MTU=1400", "--mtu=1400", "WEAVE_MTU: 1400"})
    void aLineThatSystemdIgnoresIsAnError(String line) {
        assertThat(parse("# comment\nA='1\n2'\n" + line).firstError("env"))
                .get()
                .asString()
                .startsWith("env, line 4: systemd ignores this line because it is not NAME=VALUE: ")
                .doesNotContain("1400");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FASTDP_PEERS=192.0.2.1 # office",
                "FASTDP_PEERS=\"192.0.2.1\" # office",
                "FASTDP_PEERS='192.0.2.1'\t#office",
                "FASTDP_PEERS= # none",
                "WEAVE_MTU=1400 # jumbo",
                "WEAVE_PASSWORD=\"secret\" # of all"
            })
    void aCommentAfterAValueIsAnError(String line) {
        assertThat(parse("# Written by hand\n" + line + "\r\n").firstError("env"))
                .contains("env, line 2: systemd would read the comment as a part of "
                        + line.substring(0, line.indexOf('=')) + ": move it to its own line");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "WEAVE_PASSWORD=with #this in it",
                "WEAVE_PASSWORD=#this",
                "WEAVE_PASSWORD=\"with #this in it\"",
                "FASTDP_FLAGS=--nickname=\"rack #4\"",
                "FASTDP_FLAGS=--nickname=rack#4"
            })
    void aNumberSignInAValueIsNoComment(String line) {
        assertThat(parse(line).firstError("env")).isEmpty();
    }

    @Test
    void anUnclosedQuoteIsAnError() {
        assertThat(parse("WEAVE_MTU=1400\nFASTDP_FLAGS=\"--log-level=debug\nFASTDP_PEERS=192.0.2.1\n")
                        .firstError("env"))
                .contains("env, line 2: a quote is not closed: add the closing quote");
    }

    @Test
    void utf16IsAnError() {
        assertThat(EnvironmentFile.parse("\ufeffA=1\r\n".getBytes(UTF_16LE)).firstError("env"))
                .contains("env is UTF-16 text: save it as UTF-8");
    }

    @Test
    void aValueIsSplitAtUnquotedWhitespace() {
        assertThat(SystemdArgument.split(" a\t--b='c \"d'\ne\\ f \"\" 'g h"))
                .containsExactly(
                        new SystemdArgument("a", "a", true),
                        new SystemdArgument("--b=c \"d", "--b='c \"d'", true),
                        new SystemdArgument("e f", "e\\ f", true),
                        new SystemdArgument("", "\"\"", true),
                        new SystemdArgument("g h", "'g h", false));
    }

    private static EnvironmentFile parse(String text) {
        return EnvironmentFile.parse(text.getBytes(UTF_8));
    }

    private static String text(EnvironmentFile file) {
        return new String(file.content(), UTF_8);
    }
}
