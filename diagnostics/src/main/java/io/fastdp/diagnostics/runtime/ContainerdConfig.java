package io.fastdp.diagnostics.runtime;

import io.fastdp.base.file.Directories;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.runtime.CniSearchPaths.Setting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the CNI directories from containerd's configuration file and the files that it imports.
 *
 * <p>The major versions combine these files differently. In containerd 1, a later file that mentions the CRI plugin
 * replaces all of that plugin's settings. In containerd 2, it replaces only the keys that it sets.
 */
final class ContainerdConfig {
    private static final Path USUAL_FILE = Path.of("/etc/containerd/config.toml");
    /** The program of k3s or RKE2, below the data directory. k3s erases the arguments of its containerd. */
    private static final Pattern RANCHER_PROGRAM = Pattern.compile("(/.*)/data/[^/]+/bin/(containerd|k3s)\\b.*");
    /** The name of the Go module of containerd 2, which its program contains. */
    private static final String MODULE_OF_VERSION_2 = "github.com/containerd/containerd/v2";

    /** The name of the CRI plugin's table in version 1 of the file format. */
    private static final String TABLE_1 = "cri";

    private static final String TABLE_2 = "io.containerd.grpc.v1.cri";
    /** Since version 3 of the file format, which needs containerd 2. */
    private static final String TABLE_3 = "io.containerd.cri.v1.runtime";

    private final Path root;
    private final Path mainFile;
    /** In the order in which containerd applies them. */
    private final Map<Path, TomlDocument> files = new LinkedHashMap<>();

    private ContainerdConfig(Path root, Path mainFile) {
        this.root = root;
        this.mainFile = mainFile;
    }

    /** Returns empty if this containerd has its CRI plugin disabled, as Docker's does, and so runs no pods. */
    static Optional<CniSearchPaths> read(Path root, RuntimeProcess process) throws IOException {
        Path mainFile = mainFile(root, process);
        ContainerdConfig config = new ContainerdConfig(root, mainFile);
        if (!mainFile.equals(USUAL_FILE) || !Files.notExists(config.below(mainFile))) {
            config.load();
        }
        if (config.disablesCri()) {
            return Optional.empty();
        }
        CniSearchPaths version1 = config.asVersion1();
        CniSearchPaths version2 = config.asVersion2();
        boolean isVersion2 =
                config.formatVersion() > 2 || version1.equals(version2) || process.programContains(MODULE_OF_VERSION_2);
        return Optional.of(isVersion2 ? version2 : version1);
    }

    /** Whether this containerd uses another file than the one of the operating system's package. */
    static boolean hasOwnFile(Path root, RuntimeProcess process) throws IOException {
        return !mainFile(root, process).equals(USUAL_FILE);
    }

    private static Path mainFile(Path root, RuntimeProcess process) throws IOException {
        Optional<Path> given = process.pathFlag("config", "c");
        if (given.isPresent()) {
            return given.get();
        }
        Matcher rancher = RANCHER_PROGRAM.matcher(process.executable());
        return rancher.matches() && Files.exists(Path.of(root.toString(), rancher.group(1), "agent"))
                ? Path.of(rancher.group(1), "agent/etc/containerd/config.toml")
                : USUAL_FILE;
    }

    /** Follows the imports breadth first, and reads each file once. */
    private void load() throws IOException {
        Deque<Path> pending = new ArrayDeque<>(List.of(mainFile));
        while (!pending.isEmpty()) {
            Path file = pending.remove();
            if (!files.containsKey(file)) {
                TomlDocument document = TomlDocument.read(below(file));
                files.put(file, document);
                for (String imported : document.texts("imports")) {
                    pending.addAll(expand(file.resolveSibling(imported).normalize()));
                }
            }
        }
    }

    /** Expands the wildcards of an import, in alphabetical order. */
    private List<Path> expand(Path pattern) throws IOException {
        Path parent = pattern.getParent();
        if (parent == null || !pattern.toString().contains("*")) {
            return List.of(pattern);
        }
        List<Path> matches = new ArrayList<>();
        for (Path directory : expand(parent)) {
            for (Path entry :
                    Directories.matching(below(directory), pattern.getFileName().toString())) {
                matches.add(directory.resolve(entry.getFileName()));
            }
        }
        matches.sort(null);
        return Collections.unmodifiableList(matches);
    }

    private boolean disablesCri() {
        return files.values().stream()
                .flatMap(document -> document.texts("disabled_plugins").stream())
                .anyMatch(Set.of(TABLE_1, TABLE_2, TABLE_3)::contains);
    }

    private int formatVersion() {
        return files.values().stream()
                .mapToInt(ContainerdConfig::formatVersion)
                .max()
                .orElse(1);
    }

    private static int formatVersion(TomlDocument document) {
        return document.text("version")
                .filter(text -> text.matches("\\d{1,4}"))
                .map(Integer::parseInt)
                .orElse(1);
    }

    private CniSearchPaths asVersion1() {
        String table = formatVersion() < 2 ? TABLE_1 : TABLE_2;
        CniSearchPaths paths = defaults(mainFile);
        for (Map.Entry<Path, TomlDocument> file : files.entrySet()) {
            if (file.getValue().has("plugins", table)) {
                paths = apply(defaults(file.getKey()), file, table);
            }
        }
        return paths;
    }

    private CniSearchPaths asVersion2() {
        List<String> tables = List.of(TABLE_1, TABLE_2, TABLE_3);
        CniSearchPaths paths = defaults(mainFile);
        for (Map.Entry<Path, TomlDocument> file : files.entrySet()) {
            // containerd converts an older file to the current format, but ignores old table names in a newer file.
            int oldest = Math.clamp(formatVersion(file.getValue()), 1, tables.size());
            for (String table : tables.subList(oldest - 1, tables.size())) {
                List<String> list = file.getValue().texts("plugins", table, "cni", "bin_dirs");
                Setting plugins = paths.plugins().overriddenBy("bin_dirs", list, file.getKey());
                paths = apply(new CniSearchPaths(paths.runtime(), plugins, paths.configuration()), file, table);
            }
        }
        return paths;
    }

    private static CniSearchPaths defaults(Path file) {
        return new CniSearchPaths(
                "containerd",
                Setting.byDefault("bin_dir", CniDirectories.USUAL.plugins(), file),
                Setting.byDefault("conf_dir", CniDirectories.USUAL.configuration(), file));
    }

    private static CniSearchPaths apply(CniSearchPaths paths, Map.Entry<Path, TomlDocument> file, String table) {
        List<String> plugins = file.getValue().texts("plugins", table, "cni", "bin_dir");
        List<String> configuration = file.getValue().texts("plugins", table, "cni", "conf_dir");
        return new CniSearchPaths(
                paths.runtime(),
                paths.plugins().overriddenBy("bin_dir", plugins, file.getKey()),
                paths.configuration().overriddenBy("conf_dir", configuration, file.getKey()));
    }

    private Path below(Path onHost) {
        return Path.of(root.toString(), onHost.toString());
    }
}
