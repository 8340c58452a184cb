package io.fastdp.agent.cli.install;

import io.fastdp.agent.cli.invitation.Invitation;
import io.fastdp.agent.cli.node.HandBackCommand;
import io.fastdp.agent.cli.node.ResetCommand;
import io.fastdp.diagnostics.host.ServiceJournal;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.flag.FlagException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp bootstrap}: runs single steps for the installer script {@code bootstrap-node}, such as checking the
 * host and waiting for the agent. The script always calls the {@code fastdp} program that it was shipped with. This
 * command is therefore internal and may change between releases.
 */
public record BootstrapCommand(Console console) {
    static final String USAGE = """
            usage: fastdp bootstrap plan DIRECTORY [OPTION ...] | await [--peers] | joined | ready | reset [--force] | hand-back
                   | advise-dns | adopt-dns | release-dns
                   internal steps of bootstrap-node; run that script instead\
            """;

    /**
     * The exit status of {@code plan} if it found problems that {@code --force} may override, and of {@code joined} if a
     * connection is not in the kernel. The JVM itself never exits with it.
     */
    static final int PROBLEMS = 10;

    /** The exit status of {@code adopt-dns} and {@code release-dns} if they have changed Docker's settings. */
    private static final int CHANGED = 11;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** Runs one step and returns its exit status. */
    public int run(List<String> arguments) throws UsageException, IOException {
        if (arguments.size() >= 2 && arguments.get(0).equals("plan")) {
            return plan(Path.of(arguments.get(1)), InstallOptions.parse(arguments.subList(2, arguments.size())));
        }
        if (arguments.isEmpty()) {
            throw new UsageException(USAGE);
        }
        InstallHost host = InstallHost.of(Optional.empty());
        ServiceConfig config = ServiceConfig.of(host);
        AgentClient agent = new AgentClient(config.agentAddress());
        AgentStartupWaiter startup = new AgentStartupWaiter(host, agent);
        DockerNameServer docker = new DockerNameServer(host, console.out());
        List<String> rest = new ArrayList<>(arguments.subList(1, arguments.size()));
        return switch (arguments.get(0)) {
            case "await" -> await(startup, config, rest.contains("--peers"));
            case "joined" -> joined(JoinOutcome.await(agent, POLL_INTERVAL));
            case "ready" -> startup.isReady() ? Console.OK : Console.FAILED;
            case "advise-dns" -> {
                startup.dnsAddress().ifPresent(docker::advise);
                yield Console.OK;
            }
            case "adopt-dns" -> startup.dnsAddress().map(docker::adopt).orElse(false) ? CHANGED : Console.OK;
            case "release-dns" -> docker.release() ? CHANGED : Console.OK;
            case "reset" -> {
                rest.addAll(config.resetFlags());
                yield new ResetCommand(agent, console).run(rest);
            }
            case "hand-back" -> new HandBackCommand(agent, console).run(rest);
            default -> throw new UsageException(USAGE);
        };
    }

    /** Prints the results of the checks, and writes the new files to {@code staging} for the script to install. */
    private int plan(Path staging, Arguments arguments) {
        try {
            InstallOptions options = InstallOptions.of(arguments);
            InstallHost host = InstallHost.of(options.root());
            List<InstallCheckResult> notices = new ArrayList<>();
            FirstInstallation first = new FirstInstallation(host, options, staging, notices::add);
            if (arguments.option(Option.INSTALL_NEW).isPresent()) {
                options = new Enrolment(host, options, staging)
                        .create(NamedConfiguration.parse(arguments.value(Option.INSTALL_NEW)));
            } else if (arguments.has(Option.INSTALL_JOIN)) {
                options = new Enrolment(host, options, staging).join(Invitation.read(System.in));
            } else if (first.applies()) {
                options = first.resolve();
            }
            InstallPlan plan = InstallPlan.of(host, options).after(notices);
            plan.notices().forEach(notice -> notice.print(console.out()));
            Files.write(staging.resolve("fastdp.env"), plan.config().file().content());
            return plan.hasProblems() ? PROBLEMS : Console.OK;
        } catch (IOException | FlagException e) {
            console.err().println("bootstrap-node: " + e.getMessage());
            return Console.FAILED;
        }
    }

    private int joined(JoinOutcome outcome) {
        console.out().println(outcome.line());
        return outcome.isHealthy() ? Console.OK : outcome.isConnected() ? PROBLEMS : Console.FAILED;
    }

    /** On failure, prints only the reason. The script puts it into a message that says whether it rolled back. */
    private int await(AgentStartupWaiter startup, ServiceConfig config, boolean gavePeers) throws IOException {
        if (!startup.await(POLL_INTERVAL)) {
            console.err().println(ServiceJournal.lastFatalError().orElse("see 'journalctl -u fastdp'"));
            return Console.FAILED;
        }
        // After --new or --join, an invitation divides the range.
        startup.report(gavePeers || !config.isEnrolled(), console.out());
        return Console.OK;
    }
}
