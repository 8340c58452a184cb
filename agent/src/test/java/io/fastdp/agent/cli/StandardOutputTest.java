package io.fastdp.agent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StandardOutputTest {
    private static final Path FULL = Path.of("/dev/full");

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final PrintStream err = new PrintStream(errors, true, UTF_8);

    private int help(OutputStream stream, Path file) {
        StandardOutput out = new StandardOutput(stream, file);
        return out.finish(Main.run(out.text(), err, List.of("help")), err);
    }

    @Test
    void commandFailsOnAFullDisk() throws IOException {
        try (OutputStream full = Files.newOutputStream(FULL)) {
            assertThat(help(full, FULL)).isEqualTo(74);
        }

        assertThat(errors.toString(UTF_8))
                .startsWith("fastdp: cannot write standard output: ")
                .containsIgnoringCase("no space left");
    }

    @Test
    void completeOutputKeepsTheStatus(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("help");
        try (OutputStream stream = Files.newOutputStream(file)) {
            assertThat(help(stream, file)).isZero();
        }

        assertThat(file).hasContent(CommandCatalog.overview());
    }

    @Test
    void readerMayCloseItsPipeEarly(@TempDir Path directory) throws Exception {
        Path pipe = directory.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        RandomAccessFile reader = new RandomAccessFile(pipe.toFile(), "rw");

        try (OutputStream stream = Files.newOutputStream(pipe)) {
            reader.close();
            assertThat(help(stream, pipe)).isZero();
        }

        assertThat(errors.size()).isZero();
    }
}
