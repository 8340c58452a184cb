package io.fastdp.agent.cli.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.feature.cli.Console;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutputFileTest {
    private static final OutputFile.Content BREAKS_OFF = out -> {
        out.write('a');
        throw new IOException("the peer is gone");
    };

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Console console = new Console(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));

    @TempDir
    Path folder;

    @Test
    void existingFileIsKept() throws IOException {
        Path file = Files.writeString(folder.resolve("notes"), "mine");

        assertThat(new OutputFile(file.toString(), console).writeWhole(BREAKS_OFF))
                .isEqualTo(Console.FAILED);

        assertThat(file).hasContent("mine");
        assertThat(err.toString(UTF_8)).contains(file + " already exists");
    }

    @Test
    void incompleteFileIsRemovedOnlyIfItMustBeWhole() {
        Path bundle = folder.resolve("bundle");
        Path capture = folder.resolve("capture");

        assertThat(new OutputFile(bundle.toString(), console).writeWhole(BREAKS_OFF))
                .isEqualTo(Console.FAILED);
        assertThat(new OutputFile(capture.toString(), console).write(BREAKS_OFF))
                .isEqualTo(Console.FAILED);

        assertThat(bundle).doesNotExist();
        assertThat(capture).hasContent("a");
        assertThat(err.toString(UTF_8)).contains("cannot write " + bundle + ": the peer is gone");
    }

    @Test
    void standardOutputGetsOnlyTheContent() {
        assertThat(new OutputFile("-", console).writeWhole(to -> to.write('a'))).isEqualTo(Console.OK);

        assertThat(out.toString(UTF_8)).isEqualTo("a");
    }
}
