package io.fastdp.diagnostics.runtime;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.file.Directories;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A running containerd or CRI-O. Only the process tells which of a host's configuration files is in use.
 *
 * @param directory its directory in {@code /proc}
 * @param name {@code containerd} or {@code crio}
 * @param executable the path of its program
 */
record RuntimeProcess(Path directory, String name, String executable, List<String> arguments) {
    static final String CRIO = "crio";
    private static final Set<String> NAMES = Set.of("containerd", CRIO);
    private static final int BLOCK_BYTES = 1 << 18;

    /**
     * Lists the runtimes that root runs in this network namespace. Rootless runtimes and those inside containers do not
     * use this node's plugin.
     *
     * @throws IOException if a runtime runs but may not be inspected
     */
    static List<RuntimeProcess> list(Path proc) throws IOException {
        List<RuntimeProcess> found = new ArrayList<>();
        for (Path process : Directories.matching(proc, "[0-9]*")) {
            Optional<String> name = runtimeName(process);
            if (name.isPresent()) {
                inspect(process, name.get()).ifPresent(found::add);
            }
        }
        return found;
    }

    private static Optional<String> runtimeName(Path process) {
        try {
            String name = Files.readString(process.resolve("comm"), ISO_8859_1).strip();
            boolean matches = NAMES.contains(name)
                    && Files.readString(process.resolve("status"), ISO_8859_1).contains("\nUid:\t0\t");
            return matches ? Optional.of(name) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // the process has exited
        }
    }

    private static Optional<RuntimeProcess> inspect(Path process, String name) throws IOException {
        try {
            Path ownNamespace = Files.readSymbolicLink(process.resolveSibling("self/ns/net"));
            if (!Files.readSymbolicLink(process.resolve("ns/net")).equals(ownNamespace)) {
                return Optional.empty();
            }
            String executable = Files.readSymbolicLink(process.resolve("exe")).toString();
            String commandLine = new String(Files.readAllBytes(process.resolve("cmdline")), UTF_8);
            return Optional.of(new RuntimeProcess(process, name, executable, List.of(commandLine.split("\0", -1))));
        } catch (AccessDeniedException e) {
            throw new IOException("run as root", e);
        } catch (IOException e) {
            return Optional.empty(); // the process has exited
        }
    }

    /** The values of a flag with these names, in any spelling that Go programs accept. */
    List<String> flags(String... names) {
        List<String> found = new ArrayList<>();
        for (int i = 1; i < arguments.size(); i++) {
            String[] parts = arguments.get(i).split("=", 2);
            if (parts[0].startsWith("-") && List.of(names).contains(parts[0].replaceFirst("^--?", ""))) {
                if (parts.length == 2) {
                    found.add(parts[1]);
                } else if (i + 1 < arguments.size()) {
                    found.add(arguments.get(i + 1));
                }
            }
        }
        return found;
    }

    /** The last value of a flag, as an absolute path on the host. */
    Optional<Path> pathFlag(String... names) throws IOException {
        List<String> given = flags(names);
        if (given.isEmpty() || given.getLast().isEmpty()) {
            return Optional.empty();
        }
        Path path = Path.of(given.getLast());
        return Optional.of(
                path.isAbsolute()
                        ? path
                        : Files.readSymbolicLink(directory.resolve("cwd")).resolve(path));
    }

    /** Whether its program contains this ASCII text. Reads tens of megabytes. */
    boolean programContains(String text) throws IOException {
        try (InputStream program = Files.newInputStream(directory.resolve("exe"))) {
            String overlap = "";
            for (byte[] block = program.readNBytes(BLOCK_BYTES);
                    block.length > 0;
                    block = program.readNBytes(BLOCK_BYTES)) {
                String window = overlap + new String(block, ISO_8859_1);
                if (window.contains(text)) {
                    return true;
                }
                overlap = window.substring(Math.max(0, window.length() - text.length()));
            }
            return false;
        }
    }
}
