package io.fastdp.base.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicFileTest {
    @TempDir
    Path directory;

    @Test
    void readerOfTheOldContentIsNotDisturbed() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");
        String large = "new".repeat(100_000);

        try (InputStream reader = Files.newInputStream(file)) {
            AtomicFile.write(file, large);

            assertThat(reader).hasContent("old");
        }
        assertThat(file).hasContent(large);
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    void fullDiskLeavesTheOldContent() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");
        Files.createSymbolicLink(directory.resolve("file.new"), Path.of("/dev/full"));

        assertThatThrownBy(() -> AtomicFile.write(file, "new")).isInstanceOf(IOException.class);

        assertThat(file).hasContent("old");
    }
}
