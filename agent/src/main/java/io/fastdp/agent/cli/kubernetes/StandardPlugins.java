package io.fastdp.agent.cli.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import com.google.common.hash.Hashing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Installs and removes the standard CNI plugins that the container image brings, in one plugin directory of a host. It
 * never changes a plugin that another program installed.
 *
 * <p>An installed plugin is a symbolic link, such as {@code portmap}, to a file whose name ends with a digest of its
 * content. A plugin is fastdp's only while both the link and the digest are intact. That detects a package manager,
 * which replaces the link, as well as {@code cp}, which writes through it (ADR 49).
 *
 * @param directory the host's plugin directory
 */
public record StandardPlugins(Path directory) {
    /** Where {@code scripts/lib/cni-plugins} puts the plugins in the image. Other installations have none. */
    static final Path BUNDLED = Path.of("/usr/lib/fastdp/cni");

    static final String PORTMAP = "portmap";
    static final String BANDWIDTH = "bandwidth";
    /** containerd calls it for every pod, although no configuration names it. */
    private static final String LOOPBACK = "loopback";

    private static final List<String> NAMES = List.of(LOOPBACK, PORTMAP, BANDWIDTH);
    private static final int DIGEST_DIGITS = 16;

    /** A plugin of fastdp's that was not removed, because the network with this configuration needs it. */
    public record Kept(Path plugin, Path configuration) {}

    /** Whether the host has a plugin. A link counts even if it leads out of the directories that a pod can see. */
    boolean has(String name) {
        return Files.exists(directory.resolve(name), NOFOLLOW_LINKS);
    }

    /** Installs the plugins of {@code source} that are missing, and updates those that are fastdp's. */
    void install(Path source, CniFiles files) throws IOException {
        for (String name : NAMES) {
            Path program = source.resolve(name);
            if (!Files.exists(program)) {
                continue;
            }
            boolean isOurs = isOurs(name);
            if (isOurs || !has(name)) {
                Path copy = directory.resolve(copyName(name, program));
                files.copyProgram(program, copy);
                if (isOurs) {
                    files.link(directory.resolve(name), copy);
                } else {
                    files.linkIfAbsent(directory.resolve(name), copy);
                }
            }
            for (Path unused : unusedCopies(name)) {
                files.delete(unused);
            }
        }
    }

    /**
     * Removes fastdp's plugins, except those that another network needs. That network's installer may have skipped them
     * because they were there.
     *
     * @param configurations the host's CNI configuration directory, from which fastdp's configuration is gone
     * @param removed receives the paths of the removed files
     */
    public List<Kept> remove(Path configurations, List<String> removed) throws IOException {
        List<Kept> kept = new ArrayList<>();
        for (String name : NAMES) {
            Path link = directory.resolve(name);
            if (isOurs(name)) {
                Optional<Path> user = configurationThatNeeds(name, configurations);
                if (user.isPresent()) {
                    kept.add(new Kept(link, user.get()));
                } else {
                    Files.delete(link);
                    removed.add(link.toString());
                }
            }
            for (Path unused : unusedCopies(name)) {
                Files.delete(unused);
                removed.add(unused.toString());
            }
        }
        return kept;
    }

    private static Optional<Path> configurationThatNeeds(String name, Path configurations) throws IOException {
        for (Path file : CniFiles.matching(configurations, "*.{conf,conflist,json}")) {
            // A file that cannot be read, such as a link out of the pod's mounts, may name any plugin.
            if (name.equals(LOOPBACK)
                    || !Files.isRegularFile(file)
                    || !Files.isReadable(file)
                    || Files.readString(file, ISO_8859_1).contains('"' + name + '"')) {
                return Optional.of(file);
            }
        }
        return Optional.empty();
    }

    private boolean isOurs(String name) throws IOException {
        Optional<Path> copy = linkedCopy(name);
        return copy.isPresent() && (Files.notExists(copy.get()) || copy.get().endsWith(copyName(name, copy.get())));
    }

    /** The file that a plugin's link leads to, if fastdp named that file. */
    private Optional<Path> linkedCopy(String name) throws IOException {
        Path link = directory.resolve(name);
        return Files.isSymbolicLink(link)
                ? Optional.of(Files.readSymbolicLink(link))
                        .filter(target -> target.toString().startsWith(prefix(name)))
                        .map(directory::resolve)
                : Optional.empty();
    }

    private List<Path> unusedCopies(String name) throws IOException {
        List<Path> copies = CniFiles.matching(directory, prefix(name) + "*");
        linkedCopy(name).ifPresent(copies::remove);
        return copies;
    }

    private static String copyName(String name, Path content) throws IOException {
        String digest = Hashing.sha256().hashBytes(Files.readAllBytes(content)).toString();
        return prefix(name) + digest.substring(0, DIGEST_DIGITS);
    }

    private static String prefix(String name) {
        return "fastdp-" + name + "-";
    }
}
