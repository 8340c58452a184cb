package io.fastdp.agent.cli.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.agent.cli.launch.EnvironmentFileCheck;
import io.fastdp.agent.cli.launch.FlagParser;
import io.fastdp.agent.cli.launch.FlagValues;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.agent.cli.launch.LaunchVariable;
import io.fastdp.agent.cli.launch.LaunchWarnings;
import io.fastdp.agent.cli.launch.SettingWarning;
import io.fastdp.agent.feature.NetworkFlags;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.controller.config.Secret;
import io.fastdp.diagnostics.host.EnvironmentFile;
import io.fastdp.diagnostics.host.SystemdArgument;
import io.fastdp.feature.cli.BooleanText;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.flag.Flag;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import io.fastdp.ipam.journal.AllocationStore;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configuration of the systemd service {@code fastdp}: the flags in its unit file, and its environment file. Immutable. */
record ServiceConfig(EnvironmentFile file) {
    /** The configuration of a host on which nothing is installed. */
    static final ServiceConfig INITIAL = new ServiceConfig(EnvironmentFile.parse(
            "# Read by the service fastdp; written by bootstrap-node. 'fastdp launch --help' lists flags.\n"
                    .getBytes(UTF_8)));

    static final String FILE = "/" + EnvironmentFile.OF_SERVICE;
    static final String PASSWORD_FILE = "/etc/fastdp/password";

    /** The flags in {@code ExecStart} of {@code fastdp.service}. A test keeps both the same. */
    static final List<String> UNIT_FLAGS = List.of(
            "--datapath=datapath",
            "--http-addr=127.0.0.1:6784",
            "--status-addr=127.0.0.1:6782",
            "--cni-socket=/run/fastdp/cni.sock",
            "--no-dns",
            "--docker-api=");

    private static final String DOCKER = "FASTDP_DOCKER";
    private static final String FLAGS = "FASTDP_FLAGS";
    private static final String PEERS = "FASTDP_PEERS";
    private static final String PASSWORD_FILE_VARIABLE = "WEAVE_PASSWORD_FILE";

    /** Marks a host that has created or joined its network. {@code --flags} then keeps the flags of that network. */
    private static final String ENROLLED = "FASTDP_KEEP_NETWORK_FLAGS";

    /** The variables that {@code ExecStart} expands after its flags, in that order. */
    static final List<String> UNIT_VARIABLES = List.of(DOCKER, FLAGS, PEERS);

    static ServiceConfig of(InstallHost host) throws IOException {
        return EnvironmentFile.read(host.path(FILE)).map(ServiceConfig::new).orElse(INITIAL);
    }

    /** Applies the options. Settings for which they have no value stay as they are. */
    ServiceConfig updated(InstallOptions options) {
        String range = options.flags()
                .flatMap(flags -> lastValue(SystemdArgument.arguments(flags), LaunchFlag.IPALLOC_RANGE))
                .or(options::range)
                .orElseGet(this::range);
        List<String> flags = new ArrayList<>(List.of(LaunchFlag.IPALLOC_RANGE.with(range)));
        flags.addAll(missingNetworkFlags(options));
        flags.addAll(withoutRange(SystemdArgument.split(options.flags().orElse(file.get(FLAGS)))));
        String peers = SystemdArgument.split(options.peers().orElse(file.get(PEERS))).stream()
                .map(SystemdArgument::source)
                .collect(Collectors.joining(" "));
        EnvironmentFile next = file.with(FLAGS, String.join(" ", flags)).with(PEERS, peers);
        if (options.network().isPresent()) {
            next = next.withUnquoted(ENROLLED, "1");
        }
        if (options.javaHome().isPresent()) {
            next = next.with("FASTDP_JAVA_HOME", options.javaHome().get());
        }
        if (options.has(Option.INSTALL_DOCKER)) {
            next = next.with(DOCKER, "--plugin --docker-api=unix:///var/run/docker.sock --no-dns=false");
        }
        if (options.passwordFile().isPresent()) {
            next = next.without("WEAVE_PASSWORD").withUnquoted(PASSWORD_FILE_VARIABLE, PASSWORD_FILE);
        }
        return new ServiceConfig(next);
    }

    /** Returns those flags of the network to which the host's own flags give no value. */
    private List<String> missingNetworkFlags(InstallOptions options) {
        Map<Flag, String> shared =
                new HashMap<>(options.network().orElse(NetworkFlags.NONE).values());
        if (isEnrolled()) {
            shared.putAll(NetworkFlags.of(FlagParser.parseValid(SystemdArgument.arguments(file.get(FLAGS))))
                    .values());
        }
        FlagValues own =
                FlagParser.parseValid(SystemdArgument.arguments(options.flags().orElse(file.get(FLAGS))));
        return new NetworkFlags(shared)
                .without(flag -> flag == LaunchFlag.IPALLOC_RANGE || own.isGiven(flag))
                .arguments();
    }

    private static List<String> withoutRange(List<SystemdArgument> words) {
        List<String> kept = new ArrayList<>();
        boolean isValue = false;
        for (SystemdArgument word : words) {
            String name = word.text().split("=", 2)[0];
            boolean isRange = !isValue && names(name, LaunchFlag.IPALLOC_RANGE);
            if (!isRange && !isValue) {
                kept.add(word.source());
            }
            isValue = isRange && name.equals(word.text());
        }
        return kept;
    }

    /**
     * Checks the service's flags, peers and variables as {@code fastdp launch --check} does.
     *
     * @param newPasswordFile the file that is about to be copied to {@link #PASSWORD_FILE}
     * @throws FlagException if the agent would refuse to start
     */
    LaunchConfig validate(Optional<String> newPasswordFile) throws FlagException {
        for (String variable : UNIT_VARIABLES) {
            if (!SystemdArgument.split(file.get(variable)).stream().allMatch(SystemdArgument::closed)) {
                throw FlagException.fatal("a quote in " + variable + " is not closed");
            }
        }
        Map<String, String> variables = new HashMap<>(file.variables());
        // The installed password file may not exist yet, may be in another root, or may be unreadable in a dry run.
        variables.remove(PASSWORD_FILE_VARIABLE);
        if (namesPasswordFile()) {
            variables.put(LaunchVariable.WEAVE_PASSWORD.name(), "placeholder");
        }
        return LaunchCommand.check(arguments(newPasswordFile), variables);
    }

    /**
     * Returns a warning for each line that systemd misreads.
     *
     * @throws FlagException if the agent would refuse to start because of one
     */
    List<SettingWarning> lineWarnings() throws FlagException {
        return EnvironmentFileCheck.run(file, FILE, arguments(), file.variables());
    }

    /** Returns the likely mistakes in flags, variables and the password. */
    List<SettingWarning> launchWarnings(Path root, Optional<String> newPasswordFile) throws FlagException {
        Map<String, String> variables = new HashMap<>(file.variables());
        variables.remove(PASSWORD_FILE_VARIABLE);
        File installed = new File(root.toFile(), file.get(PASSWORD_FILE_VARIABLE));
        if (installed.isFile() && installed.canRead()) {
            variables.put(PASSWORD_FILE_VARIABLE, installed.getPath());
        }
        return LaunchWarnings.of(arguments(newPasswordFile), variables);
    }

    FlagValues values() throws FlagException {
        return LaunchCommand.values(arguments(), file.variables());
    }

    NetworkFlags networkFlags() throws FlagException {
        return NetworkFlags.of(values());
    }

    /** Reads the passwords, the oldest first. */
    List<Secret> passwords(Path root) throws FlagException {
        Map<String, String> variables = new HashMap<>(file.variables());
        if (namesPasswordFile()) {
            variables.put(
                    PASSWORD_FILE_VARIABLE,
                    Path.of(root.toString(), file.get(PASSWORD_FILE_VARIABLE)).toString());
        }
        return LaunchCommand.passwords(LaunchCommand.values(arguments(), variables));
    }

    /** Reads the password from the file that is about to be installed, or else from the flags. */
    Optional<Secret> givenPassword(Optional<String> newPasswordFile) throws FlagException {
        return LaunchCommand.passwords(LaunchCommand.values(arguments(newPasswordFile), Map.of())).stream()
                .findFirst();
    }

    /** Whether an agent or Weave Net has saved its part of a network's range where this service would look for it. */
    boolean hasSavedAddresses(Path root) throws FlagException {
        return AllocationStore.savedRange(root + values().text(LaunchFlag.DB_PREFIX))
                .isPresent();
    }

    boolean isEnrolled() {
        return BooleanText.parse(file.get(ENROLLED)).orElse(false);
    }

    /** Returns the container address range as written. It is empty if the agent allocates no addresses. */
    String range() {
        return flag(LaunchFlag.IPALLOC_RANGE).orElse(LaunchFlag.IPALLOC_RANGE.defaultValue());
    }

    boolean isEmpty() {
        return file.variables().isEmpty();
    }

    /** Whether the environment file names a password file, which {@link #validate} does not read. */
    private boolean namesPasswordFile() {
        return !file.get(PASSWORD_FILE_VARIABLE).isEmpty();
    }

    /** Returns the address of the agent's control API, or of its status pages if that API is off. */
    ListenAddress agentAddress() {
        return Stream.of(
                        flag(LaunchFlag.HTTP_ADDR),
                        flag(LaunchFlag.STATUS_ADDR),
                        Optional.of(LaunchFlag.HTTP_ADDR.defaultValue()))
                .flatMap(text -> text.flatMap(ListenAddress::parse).stream())
                .findFirst()
                .orElseThrow();
    }

    /** Returns the flags that tell {@code fastdp reset} where the agent's devices and state files are. */
    List<String> resetFlags() {
        return Stream.of(LaunchFlag.WEAVE_BRIDGE, LaunchFlag.DATAPATH, LaunchFlag.DB_PREFIX)
                .flatMap(flag -> lastValue(SystemdArgument.arguments(file.get(FLAGS)), flag)
                        .filter(value -> !value.isEmpty())
                        .map(flag::with)
                        .stream())
                .toList();
    }

    private Optional<String> flag(LaunchFlag flag) {
        return lastValue(arguments(), flag);
    }

    private List<String> arguments(Optional<String> newPasswordFile) {
        return Stream.concat(newPasswordFile.map(LaunchFlag.PASSWORD_FILE::with).stream(), arguments().stream())
                .toList();
    }

    private List<String> arguments() {
        List<String> arguments = new ArrayList<>(UNIT_FLAGS);
        UNIT_VARIABLES.forEach(variable -> arguments.addAll(SystemdArgument.arguments(file.get(variable))));
        return arguments;
    }

    /** Finds one flag's value. It skips invalid arguments, which must not prevent a repair or an uninstall. */
    static Optional<String> lastValue(List<String> arguments, LaunchFlag flag) {
        FlagValues values = FlagParser.parseValid(arguments);
        return values.isGiven(flag) ? Optional.of(values.text(flag)) : Optional.empty();
    }

    private static boolean names(String argument, LaunchFlag flag) {
        return flag.dashed().equals(argument) || flag.dashed().equals("-" + argument);
    }
}
