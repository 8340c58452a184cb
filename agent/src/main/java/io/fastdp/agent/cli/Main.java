package io.fastdp.agent.cli;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.agent.AgentLifecycle;
import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.container.AttachBridgeCommand;
import io.fastdp.agent.cli.container.AttachCommands;
import io.fastdp.agent.cli.container.AttachedInterfaces;
import io.fastdp.agent.cli.container.BridgeInfoCommands;
import io.fastdp.agent.cli.container.ContainerDirectoryFactory;
import io.fastdp.agent.cli.container.IpCommand;
import io.fastdp.agent.cli.container.PsCommand;
import io.fastdp.agent.cli.datapath.DatapathCommand;
import io.fastdp.agent.cli.diagnostics.BundleCommand;
import io.fastdp.agent.cli.diagnostics.CaptureCommand;
import io.fastdp.agent.cli.diagnostics.DoctorCommand;
import io.fastdp.agent.cli.diagnostics.DropsCommand;
import io.fastdp.agent.cli.diagnostics.EventsCommand;
import io.fastdp.agent.cli.diagnostics.TraceCommand;
import io.fastdp.agent.cli.diagnostics.VerifyCommand;
import io.fastdp.agent.cli.help.BashCompletion;
import io.fastdp.agent.cli.install.BootstrapCommand;
import io.fastdp.agent.cli.install.InviteCommand;
import io.fastdp.agent.cli.kubernetes.HostKernelModules;
import io.fastdp.agent.cli.kubernetes.KubeInitCommand;
import io.fastdp.agent.cli.kubernetes.KubeLaunchCommand;
import io.fastdp.agent.cli.kubernetes.SetupCniCommand;
import io.fastdp.agent.cli.launch.LaunchCommand;
import io.fastdp.agent.cli.launch.ManifestVariables;
import io.fastdp.agent.cli.launch.RangeCheck;
import io.fastdp.agent.cli.launch.RoleCheck;
import io.fastdp.agent.cli.launch.SystemdService;
import io.fastdp.agent.cli.node.AgentCommands;
import io.fastdp.agent.cli.node.HandBackCommand;
import io.fastdp.agent.cli.node.IpamRingCommands;
import io.fastdp.agent.cli.node.KubeRemoveCommand;
import io.fastdp.agent.cli.node.NewPasswordCommand;
import io.fastdp.agent.cli.node.NodesCommand;
import io.fastdp.agent.cli.node.ResetCommand;
import io.fastdp.agent.cli.node.ServiceCommand;
import io.fastdp.agent.feature.Features;
import io.fastdp.agent.kubernetes.KubernetesClusterClient;
import io.fastdp.agent.kubernetes.KubernetesIntegration;
import io.fastdp.base.log.LogOutput;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.config.UnavailableFeatureMessages;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.slf4j.LoggerFactory;

/**
 * The entry point of the {@code fastdp} program: dispatches to the subcommands, of which {@code launch} runs the agent.
 */
public final class Main {

    private final Map<String, String> environment;
    private final Console console;

    Main(Map<String, String> environment, Console console) {
        this.environment = environment;
        this.console = console;
    }

    /**
     * Runs a sub-command and ends the process with its exit status.
     *
     * @param arguments sub-command and its arguments
     */
    public static void main(String[] arguments) {
        if (arguments.length > 0 && arguments[0].endsWith("launch")) {
            // The agent retries name look-ups when the network changes. Java would repeat the last failure for 10 s.
            Security.setProperty("networkaddress.cache.negative.ttl", "0");
        }
        var out = new StandardOutput(new FileOutputStream(FileDescriptor.out), Path.of("/proc/self/fd/1"));
        System.exit(out.finish(run(out.text(), System.err, Arrays.asList(arguments)), System.err));
    }

    /**
     * Runs a client subcommand in this process; not for launching an agent.
     *
     * @param out standard output
     * @param err standard error
     * @return the exit status
     */
    public static int run(PrintStream out, PrintStream err, List<String> arguments) {
        return new Main(System.getenv(), new Console(out, err)).run(arguments);
    }

    int run(List<String> arguments) {
        String command = arguments.isEmpty() ? "" : arguments.get(0);
        List<String> rest = arguments.isEmpty() ? List.of() : arguments.subList(1, arguments.size());
        if (command.equals("launch")) {
            return launch(rest); // It has its own grammar, which includes --help.
        }
        if (UnknownCommands.isWeaveNetOnly(command)) {
            // Checked before the help flags, because -h sets a host name in these commands.
            console.err().println(UnknownCommands.message(command));
            return Console.FAILED;
        }
        boolean named =
                rest.contains("-h") && rest.indexOf("-h") + 1 < rest.size() && CommandCatalog.takesName(command);
        boolean asksForHelp = rest.contains("--help") || (rest.contains("-h") && !named);
        if (asksForHelp || List.of("--help", "-h").contains(command)) {
            console.out().print(CommandCatalog.help(command).orElseGet(CommandCatalog::overview));
            return Console.OK;
        }
        try {
            return dispatch(command, rest);
        } catch (UsageException e) {
            console.err().println(e.getMessage());
            return Console.FAILED;
        } catch (IOException e) {
            return console.failed(String.valueOf(e.getMessage()));
        }
    }

    private int launch(List<String> arguments) {
        return new LaunchCommand(environment, console.out(), console.err(), Main::runAgent).run(arguments);
    }

    /**
     * Launches the agent. An overlap with the host's routes is fatal for the default range and for a secondary network,
     * and otherwise a warning.
     */
    private static int runAgent(LaunchConfig config) {
        try {
            RoleCheck.require(config.role(), config.identity().hostRoot());
        } catch (IOException e) {
            LogOutput.standardError().fatal(String.valueOf(e.getMessage()));
            return Console.FAILED;
        }
        Optional<Cidr> range = config.ipam().range();
        if (range.isPresent()) {
            try {
                Optional<String> overlap = RangeCheck.overlap(config.datapath().bridge(), range.get(), List.of());
                if (overlap.isPresent()
                        && (config.role() == NetworkRole.SECONDARY
                                || RangeCheck.rangeIfDefault(config).isPresent())) {
                    LogOutput.standardError()
                            .fatal(overlap.get()
                                    + ": choose another range with --ipalloc-range, the same on all hosts");
                    return Console.FAILED;
                }
                overlap.ifPresent(line -> LoggerFactory.getLogger(Main.class)
                        .warn("{}: an address in both networks is reachable in only one of them", line));
            } catch (IOException e) {
                LoggerFactory.getLogger(Main.class)
                        .warn("Cannot check the range against the host's routes: {}", e.getMessage());
            }
        }
        return AgentLifecycle.runOnHost(config, SystemdService::notifyReady);
    }

    /** Runs what the help does not list, or else the command of this name. */
    private int dispatch(String name, List<String> arguments) throws UsageException, IOException {
        return switch (name) {
            case "" -> throw new UsageException(CommandCatalog.overview().stripTrailing());
            case "--version" -> dispatch(Command.VERSION, arguments);
            case "env", "config" -> withoutProxy();
            case "bootstrap" -> new BootstrapCommand(console).run(arguments);
            default -> {
                Optional<Command> builtIn = Command.named(name);
                yield builtIn.isPresent()
                        ? dispatch(builtIn.get(), arguments)
                        : runFeature(name, arguments).orElseThrow(() -> unknown(name));
            }
        };
    }

    private int dispatch(Command command, List<String> arguments) throws UsageException, IOException {
        return switch (command) {
            case LAUNCH -> launch(arguments);
            case STATUS -> status(arguments);
            case NODES -> new NodesCommand(client(), console).run(arguments);
            case REPORT -> agent().report(arguments);
            case CONNECT -> agent().connect(arguments);
            case FORGET -> agent().forget(arguments);
            case ATTACH -> attachments().attach(arguments);
            case DETACH -> attachments().detach(arguments);
            case EXPOSE -> attachments().expose(arguments);
            case HIDE -> attachments().hide(arguments);
            case ATTACH_BRIDGE -> new AttachBridgeCommand(client(), console).attach(arguments, environment);
            case DETACH_BRIDGE -> new AttachBridgeCommand(client(), console).detach(arguments, environment);
            case IP -> new IpCommand(addresses(), console).run(arguments);
            case PS ->
                new PsCommand(addresses(), AttachedInterfaces.ofHost(), names().ofNode(), console).run(arguments);
            case PRIME -> new IpamRingCommands(addresses(), console).prime(arguments);
            case RMPEER -> new IpamRingCommands(addresses(), console).removePeers(arguments);
            case VERSION -> agent().version(arguments);
            case DOCTOR ->
                new DoctorCommand(
                                environment,
                                CommandContext.agentAddress(environment),
                                console,
                                DoctorCommand.isTerminal())
                        .run(arguments);
            case VERIFY ->
                new VerifyCommand(CommandContext.agentAddress(environment), console, DoctorCommand.isTerminal())
                        .run(arguments);
            case DROPS -> new DropsCommand(client(), names(), console).run(arguments);
            case CAPTURE -> new CaptureCommand(client(), names(), console).run(arguments);
            case TRACE -> trace(arguments);
            case DATAPATH -> new DatapathCommand(NetlinkKernel.host(), console).run(arguments);
            case SETUP_CNI -> setupCni(arguments);
            case KUBE_INIT -> kubeInit(arguments);
            case KUBE_LAUNCH -> kubeLaunch(arguments);
            case KUBE_REMOVE -> kubeRemove(arguments);
            case INVITE -> new InviteCommand(environment, console).run(arguments);
            case NEW_PASSWORD -> new NewPasswordCommand(console).run(arguments);
            case HELP -> help(arguments);
            case COMPLETION -> completion(arguments);
            case STOP -> new ServiceCommand(command.toString(), console).run(arguments);
            case START -> start(arguments);
            case BUNDLE ->
                new BundleCommand(client(), environment, Path.of(SetupCniCommand.CONFIG_DIRECTORY), console)
                        .run(arguments);
            case EVENTS -> new EventsCommand(client(), console).run(arguments);

            case HAND_BACK -> new HandBackCommand(client(), console).run(arguments);
            case RESET -> reset(arguments);
            case BRIDGE_TYPE -> new BridgeInfoCommands(console).type(arguments);
            case DOCKER_BRIDGE_IP -> new BridgeInfoCommands(console).dockerAddress(arguments, environment);
        };
    }

    private static UsageException unknown(String command) {
        return new UsageException(UnknownCommands.message(command));
    }

    private int help(List<String> arguments) throws UsageException {
        if (arguments.size() > 1) {
            throw new UsageException(Command.HELP.usage());
        }
        String topic = String.join("", arguments);
        if (topic.isEmpty()) {
            console.out().print(CommandCatalog.overview());
        } else if (topic.equals(Option.ALL_COMMANDS.toString())) {
            console.out().print(CommandCatalog.helpOfAll());
        } else {
            console.out().print(CommandCatalog.help(topic).orElseThrow(() -> unknown(topic)));
        }
        return Console.OK;
    }

    private int completion(List<String> arguments) throws UsageException {
        Command.COMPLETION.requireNoArguments(arguments);
        console.out().print(BashCompletion.script(CommandCatalog.commands()));
        return Console.OK;
    }

    /** Prints no settings, so that {@code eval $(weave env)} and {@code docker $(weave config)} use Docker directly. */
    private int withoutProxy() {
        console.err().println(UnavailableFeatureMessages.PROXY);
        return Console.OK;
    }

    /** Starts the service. With an argument, Weave Net's command started a container, which fastdp does not support. */
    private int start(List<String> arguments) throws UsageException, IOException {
        if (!arguments.isEmpty()) {
            throw unknown("start");
        }
        return new ServiceCommand("start", console).run(arguments);
    }

    private int setupCni(List<String> arguments) throws UsageException, IOException {
        RoleCheck.require(RoleCheck.requested(environment), environment.getOrDefault("HOST_ROOT", ""));
        return new SetupCniCommand(plugin(), environment, console).run(arguments);
    }

    private int kubeLaunch(List<String> arguments) throws IOException {
        RoleCheck.require(RoleCheck.requested(environment), new ManifestVariables(environment).hostRoot());
        return new KubeLaunchCommand(environment, console, kubeHost(), AgentLifecycle::run).run(arguments);
    }

    private int kubeRemove(List<String> arguments) throws UsageException, IOException {
        NetworkRole role = RoleCheck.requested(environment);
        Optional<String> other = arguments.isEmpty()
                ? RoleCheck.conflict(role, new ManifestVariables(environment).hostRoot())
                : Optional.empty();
        if (other.isPresent()) {
            console.out().println("nothing to remove: " + other.get());
            return Console.OK;
        }
        return new KubeRemoveCommand(
                        environment,
                        console,
                        role == NetworkRole.PRIMARY ? KubeRemoveCommand::removeAll : ResetCommand::removeAll,
                        Path.of(ManifestVariables.CNI_SOCKET).resolveSibling("."),
                        () -> Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(500)))
                .run(arguments);
    }

    private int reset(List<String> arguments) throws UsageException, IOException {
        // Without the variable, the command removes the node's network in either role.
        Optional<String> other = RoleCheck.requested(environment) == NetworkRole.SECONDARY
                ? RoleCheck.conflict(NetworkRole.SECONDARY, "")
                : Optional.empty();
        return other.isPresent()
                ? console.failed(other.get() + "; to remove that network, unset SECONDARY_NETWORK")
                : new ResetCommand(client(), console).run(arguments);
    }

    private int kubeInit(List<String> arguments) throws UsageException, IOException {
        RoleCheck.require(RoleCheck.requested(environment), new ManifestVariables(environment).hostRoot());
        return new KubeInitCommand(
                        new HostKernelModules(),
                        Sysctl.directory(),
                        environment,
                        console,
                        variables -> new SetupCniCommand(plugin(), variables, console).run(List.of()))
                .run(arguments);
    }

    private KubeLaunchCommand.Host kubeHost() {
        return new KubeLaunchCommand.Host() {
            @Override
            public Optional<String> overlap(String bridge, Cidr range, List<IpPrefix> services) throws IOException {
                return RangeCheck.overlap(bridge, range, services);
            }

            @Override
            public KubernetesClusterClient cluster() throws IOException {
                return KubernetesIntegration.of(environment, RoleCheck.requested(environment));
            }

            @Override
            public int prepare() throws IOException {
                try {
                    return kubeInit(List.of());
                } catch (UsageException e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }

    /** The CNI plugin's executable, in the installation directory that the launcher script sets. */
    private static Path plugin() {
        return Path.of(System.getProperty("fastdp.home", "."), "bin", "fastdp-cni");
    }

    /** Only a topic that is not built in loads the features. */
    private int status(List<String> arguments) throws UsageException, IOException {
        OptionalInt status =
                AgentCommands.PAGES.containsAll(arguments) ? OptionalInt.empty() : runFeature("status", arguments);
        return status.isPresent() ? status.getAsInt() : agent().status(arguments);
    }

    private int trace(List<String> arguments) throws UsageException, IOException {
        OptionalInt status = runFeature("trace", arguments);
        return status.isPresent() ? status.getAsInt() : new TraceCommand(client(), names(), console).run(arguments);
    }

    private OptionalInt runFeature(String name, List<String> arguments) throws UsageException, IOException {
        return Features.run(name, arguments, new CommandContext(console, environment));
    }

    private AgentCommands agent() throws IOException {
        return new AgentCommands(client(), console);
    }

    private AttachCommands attachments() throws IOException {
        return new AttachCommands(new CommandContext(console, environment));
    }

    private ContainerDirectoryFactory names() throws IOException {
        return new ContainerDirectoryFactory(client(), environment);
    }

    private IpamApiClient addresses() throws IOException {
        return new IpamApiClient(client(), console);
    }

    private AgentClient client() throws IOException {
        return new AgentClient(CommandContext.agentAddress(environment));
    }
}
