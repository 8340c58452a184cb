package io.fastdp.diagnostics.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TomlDocumentTest {
    private static final String SAMPLE = """
            version = 3 # a comment
            imports = [
              "a.toml", # "not this one"
              'b#.toml',
            ]
            since = 1979-05-27 07:32:00Z
            banner = '''
            [plugins.cri]
            quoted = 'text''''
            escaped = "a \\" b"
            [plugins . 'io.containerd.x']
              cni.bin_dir = "/dotted"
              other = {cni = {conf_dir = "/inline"}, list = [[1, 2], []]}
            [[mirrors]]
              host = ""
            """;

    @Test
    void allSpellingsOfKeysAndValuesAreRead() throws IOException {
        TomlDocument document = TomlDocument.parse(SAMPLE);

        assertThat(document.text("version")).contains("3");
        assertThat(document.texts("imports")).containsExactly("a.toml", "b#.toml");
        assertThat(document.text("plugins", "io.containerd.x", "cni", "bin_dir"))
                .contains("/dotted");
        assertThat(document.text("plugins", "io.containerd.x", "other", "cni", "conf_dir"))
                .contains("/inline");
        assertThat(document.text("mirrors", "host")).isEmpty();
        assertThat(document.has("plugins", "io.containerd.x")).isTrue();
        assertThat(document.has("plugins", "cri")).isFalse();
    }

    @Test
    void aByteOrderMarkIsIgnored(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("config.toml"), "\uFEFFversion = 2");

        assertThat(TomlDocument.read(file).text("version")).contains("2");
    }

    @Test
    void aSyntaxErrorNamesItsLine() {
        assertThatIOException()
                .isThrownBy(() -> TomlDocument.parse("a = 1\nb = \"open\nc = 2"))
                .withMessage("line 2 is not valid TOML");
    }

    @Test
    void deepNestingIsRefused() {
        assertThatIOException().isThrownBy(() -> TomlDocument.parse("a = " + "[".repeat(100_000)));
        assertThatIOException().isThrownBy(() -> TomlDocument.parse("a = {".repeat(100_000)));
    }

    @Test
    void damagedTextFailsOnlyWithAnIoException() {
        Random random = new Random(1);
        for (int i = 0; i < 2000; i++) {
            StringBuilder text = new StringBuilder(SAMPLE.substring(0, 1 + random.nextInt(SAMPLE.length())));
            text.setCharAt(random.nextInt(text.length()), SAMPLE.charAt(random.nextInt(SAMPLE.length())));
            try {
                TomlDocument.parse(text.toString());
            } catch (IOException e) {
                assertThat(e).hasMessageEndingWith("is not valid TOML");
            }
        }
    }
}
