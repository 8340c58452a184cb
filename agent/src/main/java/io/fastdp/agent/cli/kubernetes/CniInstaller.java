package io.fastdp.agent.cli.kubernetes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.file.IoReason;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonSyntaxException;
import io.fastdp.cni.CniVersion;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.feature.cli.Option;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Installs the CNI plugin and its configuration on a host. Files that are already correct are left alone, and others
 * are replaced atomically, because the container runtime may use them at any time. Used once, by one thread.
 */
public final class CniInstaller {
    private static final String PLUGINS = "fastdp-plugin-";
    private static final String PLUGIN = PLUGINS + ProgramVersion.text();
    private static final List<String> NAMES = List.of("weave-net", "weave-ipam");
    public static final String CONFIG = "10-weave.conflist";
    /** The name of a configuration that is not active yet; container runtimes ignore this extension. */
    private static final String PENDING = CONFIG + ".waiting";

    public static final String LEGACY_CONFIG = "10-weave.conf";
    /**
     * The CNI version that Weave Net writes, which its plugin and every {@code portmap} in use support. With a later
     * version CRI-O calls CHECK at startup, and recreates all pods if that fails.
     */
    static final String VERSION = "0.3.0";

    /** The configuration as it was before {@link #prepareForWeaveNet}; container runtimes ignore this extension. */
    private static final String SAVED = CONFIG + ".saved";

    /** The last entry of a configuration's list of plugins, with the comma before it. */
    private static final String BANDWIDTH_ENTRY = """
            ,
                    {
                        "type": "bandwidth",
                        "capabilities": {"bandwidth": true}
                    }\
            """;

    /** Members of a JSON object, whose values may be objects that contain no further ones. */
    private static final String MEMBERS = "(?:[^{}]*\\{[^{}]*})*[^{}]*";
    /** Such an entry in any layout, since operators add it by hand, too. */
    private static final Pattern ANY_BANDWIDTH_ENTRY =
            Pattern.compile(",\\s*\\{" + MEMBERS + "\"type\"\\s*:\\s*\"bandwidth\"" + MEMBERS + "}");

    /** This repeats the default. It marks a version that the operator chose, which {@link #forWeaveNet} resets. */
    private static final String CHOSEN = ", \"disableCheck\": false";

    private static final String ANY_VERSION = "\"cniVersion\"\\s*:\\s*\"[^\"]*\"";

    private final CniFiles files = new CniFiles();

    /** The changes made so far, one line each; empty if everything was installed already. */
    public List<String> done() {
        return files.changes();
    }

    /**
     * Installs the plugin, links the plugin names to it, and removes other versions of it.
     *
     * @throws IOException with a line for the operator
     */
    void plugin(Path program, Path directory) throws IOException {
        Path plugin = directory.resolve(PLUGIN);
        try {
            CniFiles.createDirectory(directory);
            files.copyProgram(program, plugin);
            for (String name : NAMES) {
                files.link(directory.resolve(name), plugin);
            }
            for (Path version : CniFiles.matching(directory, PLUGINS + "*")) {
                if (!version.equals(plugin)) {
                    files.delete(version);
                }
            }
        } catch (IOException e) {
            throw failed("the CNI plugin", directory, Option.PLUGIN_DIR, e);
        }
    }

    /**
     * Installs those standard plugins from the directory {@code source} that the host lacks.
     *
     * @throws IOException with a line for the operator
     */
    void standardPlugins(Path source, StandardPlugins host) throws IOException {
        try {
            host.install(source, files);
        } catch (IOException e) {
            throw failed("the standard CNI plugins", host.directory(), Option.PLUGIN_DIR, e);
        }
    }

    /**
     * Installs the configuration, unless there is one already.
     *
     * @param bandwidth whether the plugin {@code bandwidth} can be used; asked only if the answer is needed
     * @param isPending whether the agent activates it later, since pods are scheduled to a node as soon as it has one
     * @throws IOException with a message for the operator
     */
    void configuration(Path directory, boolean hairpin, BooleanSupplier bandwidth, boolean isPending)
            throws IOException {
        Path config = directory.resolve(CONFIG);
        try {
            CniFiles.createDirectory(directory);
            Path saved = directory.resolve(SAVED);
            if (!Files.exists(config)) {
                files.write(
                        isPending ? directory.resolve(PENDING) : config, content(hairpin, bandwidth.getAsBoolean()));
            } else if (Files.exists(saved)
                    && Arrays.equals(forWeaveNet(saved), Files.readAllBytes(config))
                    && (!ANY_BANDWIDTH_ENTRY
                                    .matcher(Files.readString(saved, ISO_8859_1))
                                    .find()
                            || bandwidth.getAsBoolean())) {
                files.write(config, Files.readAllBytes(saved));
            }
            files.delete(saved);
            files.delete(directory.resolve(LEGACY_CONFIG));
        } catch (IOException e) {
            throw failed("the CNI configuration", directory, Option.CONF_DIR, e);
        }
    }

    /** Sets the version of the active or pending configuration. All other bytes stay as they are. */
    void setVersion(Path directory, CniVersion version) throws IOException {
        Path config = activeOrPending(directory);
        try {
            String before = Files.readString(config, ISO_8859_1);
            Matcher found = Pattern.compile(ANY_VERSION).matcher(before);
            if (!found.find()) {
                throw new IOException(config + " has no cniVersion; add that key, or remove the file");
            }
            String after = found.replaceAll(
                    versionMember(version.toString()) + (before.contains("\"disableCheck\"") ? "" : CHOSEN));
            if (!after.equals(before)) {
                files.write(config, after.getBytes(ISO_8859_1));
            }
        } catch (IOException e) {
            throw failed("the CNI configuration", directory, Option.CONF_DIR, e);
        }
    }

    /** Whether {@link #setVersion} has changed the configuration. */
    static boolean hasChosenVersion(Path directory) throws IOException {
        Path config = activeOrPending(directory);
        return Files.exists(config) && Files.readString(config, ISO_8859_1).contains("\"disableCheck\"");
    }

    private static Path activeOrPending(Path directory) {
        return directory.resolve(Files.exists(directory.resolve(CONFIG)) ? CONFIG : PENDING);
    }

    private static String versionMember(String version) {
        return "\"cniVersion\": \"" + version + "\"";
    }

    /**
     * Removes fastdp's plugin files and the configuration that uses them; Weave Net's executables stay.
     *
     * @param directory need not exist
     * @param removed receives the paths of the removed files
     */
    public static void remove(Path directory, List<String> removed) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        for (String name : NAMES) {
            Path link = directory.resolve(name);
            boolean ours = Files.isSymbolicLink(link)
                    && Files.readSymbolicLink(link).toString().startsWith(PLUGINS);
            if (ours) {
                removeFile(link, removed);
            }
        }
        for (Path program : CniFiles.matching(directory, PLUGINS + "*")) {
            removeFile(program, removed);
        }
        Path config = directory.resolve(CONFIG);
        if (Files.exists(config) && Files.readString(config).contains("\"weave-net\"")) {
            removeFile(config, removed);
        }
        removeFile(directory.resolve(PENDING), removed);
        removeFile(directory.resolve(SAVED), removed);
    }

    private static void removeFile(Path file, List<String> removed) throws IOException {
        if (Files.deleteIfExists(file)) {
            removed.add(file.toString());
        }
    }

    /**
     * Activates a pending configuration, if there is one.
     *
     * @param directory need not exist
     */
    static void activate(Path directory) throws IOException {
        Path waiting = directory.resolve(PENDING);
        if (Files.exists(waiting)) {
            CniFiles.move(waiting, directory.resolve(CONFIG));
        }
    }

    /**
     * Makes the configuration usable for Weave Net's plugin, which keeps the file that it finds. That plugin names no
     * interface in its result, so {@code bandwidth} would fail for every pod with a bandwidth annotation. A later
     * {@link #configuration} restores the entry.
     *
     * @param directory need not exist
     * @throws IOException with a line for the operator
     */
    public void prepareForWeaveNet(Path directory) throws IOException {
        Path config = directory.resolve(CONFIG);
        try {
            if (Files.exists(config)) {
                byte[] existing = Files.readAllBytes(config);
                byte[] reduced = forWeaveNet(config);
                if (reduced.length < existing.length) {
                    files.write(directory.resolve(SAVED), existing);
                    files.write(config, reduced);
                }
            }
        } catch (IOException e) {
            throw failed("the CNI configuration", directory, Option.CONF_DIR, e);
        }
    }

    /** The content of a file without its entry for {@code bandwidth} and without a chosen version. All other bytes stay as they are. */
    private static byte[] forWeaveNet(Path file) throws IOException {
        return ANY_BANDWIDTH_ENTRY
                .matcher(Files.readString(file, ISO_8859_1))
                .replaceAll("")
                .replaceAll(ANY_VERSION + CHOSEN, versionMember(VERSION))
                .getBytes(ISO_8859_1);
    }

    /** Describes why container runtimes cannot parse the existing configuration, which others may have written. */
    static Optional<String> fault(Path directory) throws IOException {
        Path config = directory.resolve(CONFIG);
        if (!Files.exists(config)) {
            return Optional.empty();
        }
        try {
            List<Object> documents = Json.readAll(Files.readString(config));
            boolean isObject = !documents.isEmpty() && documents.get(0) instanceof Map<?, ?>;
            return isObject ? Optional.empty() : Optional.of(config + " does not contain a JSON object");
        } catch (JsonSyntaxException | CharacterCodingException e) {
            return Optional.of(config + " is not valid JSON, so container runtimes ignore it");
        }
    }

    private static byte[] content(boolean hairpin, boolean bandwidth) {
        return """
                {
                    "cniVersion": "%s",
                    "name": "weave",
                    "plugins": [
                        {
                            "name": "weave",
                            "type": "weave-net",
                            "hairpinMode": %s
                        },
                        {
                            "type": "portmap",
                            "capabilities": {"portMappings": true},
                            "snat": true
                        }%s
                    ]
                }
                """.formatted(VERSION, hairpin, bandwidth ? BANDWIDTH_ENTRY : "").getBytes(UTF_8);
    }

    private static IOException failed(String what, Path where, Option option, IOException cause) {
        return new IOException(
                "cannot install " + what + " in " + where + " (choose another with " + option + "): "
                        + IoReason.of(cause),
                cause);
    }
}
