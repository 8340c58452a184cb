package io.fastdp.controller.config;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.Optional;

/**
 * The version of this program. An installation has it in the file {@code version} beside the jars, so that a new commit
 * does not change them. Without that file, as in unit tests, it is the version of the Maven project.
 */
public final class ProgramVersion {
    private static final String TEXT = read();

    private ProgramVersion() {}

    /** One word, such as {@code 0.7.0+ga2795e58} or {@code 0.7.1-alpha.20270105050723.1.g9d0faf6c}. */
    public static String text() {
        return TEXT;
    }

    private static String read() {
        try {
            Optional<Path> file = installedFile();
            if (file.isPresent()) {
                return Files.readString(file.get()).strip();
            }
            try (InputStream in = ProgramVersion.class.getResourceAsStream("version.txt")) {
                return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
            }
        } catch (IOException | URISyntaxException | IllegalArgumentException e) {
            return "unknown"; // A broken installation must not keep the agent from starting.
        }
    }

    private static Optional<Path> installedFile() throws URISyntaxException {
        CodeSource jar = ProgramVersion.class.getProtectionDomain().getCodeSource();
        if (jar == null) {
            return Optional.empty();
        }
        Path file = Path.of(jar.getLocation().toURI()).resolveSibling("version");
        return Files.exists(file) ? Optional.of(file) : Optional.empty();
    }
}
