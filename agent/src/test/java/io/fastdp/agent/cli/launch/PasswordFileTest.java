package io.fastdp.agent.cli.launch;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.Secret;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PasswordFileTest {
    private final List<LaunchConfig> launched = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void itsFirstLineIsThePassword() throws IOException {
        Path file = file("not \"for\" everybody\nsomething else\n");

        assertThat(password(Map.of(), "--password-file=" + file)).contains("not \"for\" everybody");
        assertThat(password(Map.of("WEAVE_PASSWORD_FILE", file.toString()))).contains("not \"for\" everybody");
        assertThat(launched.get(0).optionLine()).doesNotContain("everybody");
    }

    @ParameterizedTest
    @CsvSource({
        "by variable, '', from the file, by variable",
        "by variable, --password-file, from the file, from the file",
        "'', --password=by flag, from the file, by flag",
        "by variable, --password=, from the file, ''"
    })
    void whatIsGivenByFlagWinsAndOfVariablesThePasswordItself(
            String variable, String flag, String content, String expected) throws IOException {
        String file = file(content + "\n").toString();
        Map<String, String> environment = Map.of("WEAVE_PASSWORD", variable, "WEAVE_PASSWORD_FILE", file);
        String[] flags = flag.isEmpty() ? new String[0] : new String[] {flag.replace("-file", "-file=" + file)};

        assertThat(password(environment, flags).orElse("")).isEqualTo(expected);
    }

    /** Nodes of one network may have it from different editors. */
    @ParameterizedTest
    @ValueSource(strings = {"secret\r\n", "\ufeffsecret\r\n", "\ufeffsecret", "secret\rmore"})
    void whatEditorsAddDoesNotBelongToIt(String content) throws Exception {
        assertThat(new PasswordFile(file(content)).read()).isEqualTo("secret");
    }

    @Test
    void utf16WithAByteOrderMarkGivesTheSamePassword() throws Exception {
        for (Charset utf16 : List.of(UTF_16LE, UTF_16BE)) {
            Path file = Files.writeString(directory.resolve("password"), "\ufeffm\u00fcller\r\n", utf16);
            assertThat(new PasswordFile(file).read()).isEqualTo("m\u00fcller");
        }
    }

    @Test
    void otherEncodingsAreRefused() throws IOException {
        for (Charset utf16 : List.of(UTF_16LE, UTF_16BE)) {
            Path file = Files.writeString(directory.resolve("password"), "secret\n", utf16);
            assertThatThrownBy(() -> new PasswordFile(file).read())
                    .hasMessage("The password file " + file
                            + " is UTF-16 text without a byte order mark: save it as UTF-8");
        }
        Path latin = Files.writeString(directory.resolve("password"), "m\u00fcller\n", ISO_8859_1);
        assertThatThrownBy(() -> new PasswordFile(latin).read())
                .hasMessage("The password file " + latin + " cannot be read: it is not UTF-8 text");
    }

    @ParameterizedTest
    @CsvSource({
        "'# of the office', looks like a comment",
        "secret # office, seems to end in a comment",
        "WEAVE_PASSWORD=secret, begins with the name of a setting",
        "$(cat secret), looks like a variable or command that was not expanded",
        "-----BEGIN KEY-----, looks like the header of a key file",
        "sec\u200bret, contains an invisible character",
        "//a#b$c=, ''",
        "'secret ', begins or ends with whitespace",
        "'\"secret\"', is in quotes",
        "\u201csecret\u201d, is in quotes",
        "not \"for\" you, ''"
    })
    void whatMayBeASlipCountsAndIsTold(String password, String doubt) {
        assertThat(PasswordFile.likelyMistake(password).orElse("")).isEqualTo(doubt);
    }

    @Test
    void withoutAPasswordInItNobodyStarts() throws IOException {
        Path empty = file("\nsecond\n");
        Path missing = directory.resolve("missing");

        assertThatThrownBy(() -> new PasswordFile(missing).read()).hasMessage("There is no password file " + missing);
        assertThatThrownBy(() -> new PasswordFile(empty).read())
                .hasMessageStartingWith("The first line of the password file " + empty + " is empty");
        assertThatThrownBy(() -> new PasswordFile(directory).read())
                .hasMessageStartingWith("The password file " + directory + " cannot be read: ");
        assertThat(run(Map.of(), "--password-file=" + missing)).isEqualTo(1);
        assertThat(launched).isEmpty();
    }

    @Test
    void oneThatAllCanReadIsPublic() throws IOException {
        Path file = file("secret");

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(new PasswordFile(file).isWorldReadable()).isTrue();

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
        assertThat(new PasswordFile(file).isWorldReadable()).isFalse();
    }

    private Path file(String content) throws IOException {
        return Files.writeString(directory.resolve("password"), content);
    }

    private Optional<String> password(Map<String, String> environment, String... flags) {
        assertThat(run(environment, flags)).isZero();
        return launched.get(launched.size() - 1).mesh().password().map(Secret::reveal);
    }

    private int run(Map<String, String> environment, String... flags) {
        PrintStream printed = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
        List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.add("--name=00:00:00:00:00:01");
        return new LaunchCommand(environment, printed, printed, config -> {
                    launched.add(config);
                    return 0;
                })
                .run(arguments);
    }
}
