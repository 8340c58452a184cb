package io.fastdp.tests.lab.faultplan.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fastdp.tests.lab.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** The directory in which a run leaves its steps, the agents' logs and, after a failure, the state of the nodes. */
public final class Journal {
    private final Path directory;

    private Journal(Path directory) {
        this.directory = directory;
    }

    public static Journal open(String name) {
        try {
            return new Journal(Files.createTempDirectory(Files.createDirectories(Environment.results()), name + "-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Adds a line to {@code steps.log}, with a time that can be compared with those in the agents' logs. */
    public void note(String line) {
        append("steps.log", Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + line + "\n");
    }

    public void append(String name, String text) {
        try {
            Files.writeString(file(name), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String read(String name) {
        try {
            return Files.readString(file(name), ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
