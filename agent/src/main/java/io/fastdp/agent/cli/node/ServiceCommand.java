package io.fastdp.agent.cli.node;

import io.fastdp.base.process.ChildProcess;
import io.fastdp.diagnostics.host.ServiceUnit;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * {@code fastdp start} and {@code fastdp stop}: start or stop the agent's systemd service. The kernel keeps forwarding
 * while the agent is stopped.
 */
public final class ServiceCommand {
    private final String verb;
    private final List<Path> units;
    private final Supervisor supervisor;
    private final Console console;

    /** Creates the command for the verb {@code start} or {@code stop}. */
    public ServiceCommand(String verb, Console console) {
        this(
                verb,
                ServiceUnit.UNITS,
                command -> new ChildProcess(new ProcessBuilder(command).inheritIO())
                        .run()
                        .status(),
                console);
    }

    ServiceCommand(String verb, List<Path> units, Supervisor supervisor, Console console) {
        this.verb = verb;
        this.units = units;
        this.supervisor = supervisor;
        this.console = console;
    }

    /** Runs {@code systemctl} and waits for it. */
    @FunctionalInterface
    interface Supervisor {
        /** Returns the exit status. */
        int run(List<String> command) throws IOException, InterruptedException;
    }

    public int run(List<String> arguments) throws UsageException, IOException {
        Command.named(verb).orElseThrow().requireNoArguments(arguments);
        if (units.stream().noneMatch(Files::exists)) {
            return console.failed("the service fastdp is not installed: "
                    + (verb.equals("start")
                            ? "run the agent with 'fastdp launch', or install it with 'scripts/bootstrap-node'"
                            : "stop the agent where it was launched, with SIGTERM or Ctrl-C"));
        }
        try {
            return supervisor.run(List.of("systemctl", verb, "fastdp")) == 0 ? Console.OK : Console.FAILED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while systemd was asked to " + verb + " fastdp", e);
        }
    }
}
