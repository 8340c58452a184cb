package io.fastdp.diagnostics.host;

import io.fastdp.base.file.Directories;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Lists the CNI configuration files of a host as container runtimes see them. */
public final class CniNetworks {
    /** The configuration directory, relative to the host's root. */
    public static final String DIRECTORY = "etc/cni/net.d";

    private CniNetworks() {}

    /** Returns the file names in the order of precedence. Container runtimes use only the first file. */
    public static List<String> list(Path root) throws IOException {
        return names(root.resolve(DIRECTORY));
    }

    /** Returns the name of the first file in a configuration directory that uses fastdp's plugin. */
    public static Optional<String> ours(Path directory) throws IOException {
        for (String name : names(directory)) {
            Path file = directory.resolve(name);
            if (Files.isRegularFile(file)
                    && Files.readString(file, StandardCharsets.ISO_8859_1).contains("\"weave-net\"")) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static List<String> names(Path directory) throws IOException {
        return Directories.matching(directory, "*.{conf,conflist,json}").stream()
                .map(file -> file.getFileName().toString())
                .sorted()
                .toList();
    }
}
