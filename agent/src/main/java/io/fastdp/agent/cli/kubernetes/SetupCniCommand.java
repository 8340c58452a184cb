package io.fastdp.agent.cli.kubernetes;

import com.google.common.collect.Iterables;
import io.fastdp.agent.cli.launch.RoleCheck;
import io.fastdp.cni.CniCommand;
import io.fastdp.cni.CniVersion;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.diagnostics.host.CniNetworks;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.BooleanText;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * {@code fastdp setup-cni}: installs the CNI plugin, and its configuration if there is none. In the container image, it
 * also installs the standard plugins that the host lacks. For a secondary network it installs only the plugin. Used once.
 */
public final class SetupCniCommand {
    // The fallback where the default directory is read-only, as on GKE nodes.
    private static final String FALLBACK_PLUGIN_DIRECTORY = "/home/kubernetes/bin";
    private static final List<String> PACKAGED_PORTMAPS = List.of("/usr/lib/cni/portmap", "/usr/libexec/cni/portmap");
    private static final String NOMAD_DIRECTORY = "opt/cni/config";

    public static final String CONFIG_DIRECTORY = "/" + CniNetworks.DIRECTORY;

    private final Path program;
    private final Path bundled;
    private final BandwidthSupport.KernelProbe kernel;
    private final Map<String, String> environment;
    private final Console console;
    private final CniInstaller installation = new CniInstaller();

    /** @param program the plugin to install */
    public SetupCniCommand(Path program, Map<String, String> environment, Console console) {
        this(program, StandardPlugins.BUNDLED, BandwidthSupport::probeHost, environment, console);
    }

    /**
     * Creates the command with other sources.
     *
     * @param bundled the directory of the standard plugins to install; need not exist
     */
    SetupCniCommand(
            Path program,
            Path bundled,
            BandwidthSupport.KernelProbe kernel,
            Map<String, String> environment,
            Console console) {
        this.program = program;
        this.bundled = bundled;
        this.kernel = kernel;
        this.environment = environment;
        this.console = console;
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments read = Command.SETUP_CNI.parse(arguments).requireWords(0, 0);
        Optional<CniVersion> chosen = version(read);
        String hairpin = variable("HAIRPIN_MODE").orElse("true");
        Optional<Boolean> isHairpin = BooleanText.parse(hairpin);
        if (isHairpin.isEmpty()) {
            return console.failed("HAIRPIN_MODE is \"" + hairpin + "\": neither true nor false");
        }
        if (!Files.isReadable(program)) {
            return console.failed("there is no CNI plugin at " + program + ": build it with scripts/build");
        }
        String root =
                read.option(Option.CNI_ROOT).or(() -> variable("HOST_ROOT")).orElse("");
        NetworkRole role = RoleCheck.requested(environment);
        Path plugins = installPlugin(read.option(Option.PLUGIN_DIR), root);
        if (role == NetworkRole.SECONDARY) {
            // Runtimes and Multus would take a configuration for that of the primary network.
            installation.done().forEach(console.out()::println);
            return Console.OK;
        }
        StandardPlugins standard = new StandardPlugins(plugins);
        installation.standardPlugins(bundled, standard);
        Path configurations = Path.of(root + read.value(Option.CONF_DIR));
        Optional<CniVersion> version = chosen.isPresent() ? chosen : defaultVersion(configurations);
        installation.configuration(
                configurations,
                isHairpin.get(),
                // Old versions of that plugin fail CHECK for a pod without limits.
                () -> version.map(it -> it.isBefore(CniCommand.CHECK.since())).orElse(true)
                        && canLimitBandwidth(standard),
                variable("CNI_CONF").filter("agent"::equals).isPresent());
        if (version.isPresent()) {
            installation.setVersion(configurations, version.get());
        }
        installation.done().forEach(console.out()::println);
        CniInstaller.fault(configurations)
                .ifPresent(fault -> console.note(fault + "; remove it and run this command again"));
        if (!hasPortmap(standard, root)) {
            console.note(
                    "there is no portmap in " + plugins + ", which the configuration needs: " + portmap(root, plugins));
        }
        return Console.OK;
    }

    /** A restarting Nomad client sends CHECK, and cuts its tasks off if the configuration's version lacks that command. */
    private static Optional<CniVersion> defaultVersion(Path directory) throws IOException {
        boolean isForNomad = directory.toAbsolutePath().normalize().endsWith(NOMAD_DIRECTORY);
        return isForNomad && !CniInstaller.hasChosenVersion(directory) ? CniVersion.of("1.0.0") : Optional.empty();
    }

    private static Optional<CniVersion> version(Arguments read) throws UsageException {
        Optional<String> text = read.option(Option.CNI_VERSION);
        Optional<CniVersion> version = text.map(
                        it -> it.strip().replaceFirst("^v", "").replaceFirst("^\\d+\\.\\d+$", "$0.0"))
                .flatMap(CniVersion::of)
                .filter(it -> !it.isBefore(CniVersion.V0_3_0)); // earlier versions have no chains of plugins
        if (text.isPresent() && version.isEmpty()) {
            throw new UsageException("fastdp: " + Option.CNI_VERSION + " is \"" + text.get() + "\": choose one of "
                    + String.join(
                            ", ",
                            Iterables.skip(
                                    CniVersion.texts(), CniVersion.texts().indexOf(CniInstaller.VERSION))));
        }
        return version;
    }

    /** Below a host root, a link may lead to a file that only the host sees. */
    private static boolean hasPortmap(StandardPlugins plugins, String root) {
        return root.isEmpty()
                ? Files.exists(plugins.directory().resolve(StandardPlugins.PORTMAP))
                : plugins.has(StandardPlugins.PORTMAP);
    }

    private boolean canLimitBandwidth(StandardPlugins plugins) {
        if (!plugins.has(StandardPlugins.BANDWIDTH)) {
            return false;
        }
        Optional<String> obstacle;
        try {
            obstacle = BandwidthSupport.obstacle(plugins.directory().resolve(StandardPlugins.BANDWIDTH), kernel);
        } catch (IOException e) {
            console.note(
                    "cannot test whether this kernel can limit bandwidth: " + e.getMessage()
                            + "; if pods with a bandwidth annotation do not start, remove the plugin bandwidth from the CNI configuration");
            return true;
        }
        obstacle.ifPresent(reason -> console.note("the bandwidth annotations of pods will have no effect: " + reason
                + "; docs/reference/cni.md explains how to enable them later"));
        return obstacle.isEmpty();
    }

    /** Advice on how to install the {@code portmap} plugin. */
    private static String portmap(String root, Path plugins) {
        return PACKAGED_PORTMAPS.stream()
                .filter(file -> Files.exists(Path.of(root + file)))
                .findFirst()
                .map(file -> "run 'ln -s " + file + " " + plugins
                        + "/', and make sure that containerd's bin_dir is that" + " directory")
                .orElseGet(() -> LinuxDistribution.of(Path.of(root + "/")).installCniPlugins());
    }

    /** Installs the plugin, and returns the directory that it was installed in. */
    private Path installPlugin(Optional<String> named, String root) throws IOException {
        Optional<String> given = named.map(root::concat).or(() -> variable("WEAVE_CNI_PLUGIN_DIR"));
        Path first = Path.of(given.orElse(root + Option.PLUGIN_DIR.defaultValue()));
        Path other = Path.of(root + FALLBACK_PLUGIN_DIRECTORY);
        try {
            installation.plugin(program, first);
            return first;
        } catch (IOException e) {
            if (given.isPresent() || !Files.isDirectory(other)) {
                throw e;
            }
            installation.plugin(program, other);
            return other;
        }
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isEmpty());
    }
}
