package io.fastdp.agent.cli.container;

import io.fastdp.agent.cli.client.AgentClient;
import io.fastdp.agent.cli.client.AgentTimeoutException;
import io.fastdp.agent.cli.client.IpamApiClient;
import io.fastdp.agent.cli.client.ResponsePrinter;
import io.fastdp.agent.cli.terminal.Console;
import io.fastdp.agent.cli.terminal.UsageException;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import java.io.IOException;

/** The base class of {@code fastdp attach} and {@code fastdp detach}, with their shared clients and error reporting. */
abstract class AttachCommandBase {
    final AgentClient agent;
    final IpamApiClient addresses;
    final ContainerDirectory directory;
    final Console console;
    final ResponsePrinter answers;

    AttachCommandBase(AgentClient agent, ContainerDirectory directory, Console console) {
        this.directory = directory;
        this.agent = agent;
        this.addresses = new IpamApiClient(agent, console);
        this.console = console;
        this.answers = new ResponsePrinter(console);
    }

    /** The body of a command, which returns its exit status. */
    interface Work {
        int run() throws UsageException, IOException;
    }

    /** Runs a command, and reports invalid arguments or an allocation timeout as one line. */
    int guarded(Work work) throws UsageException, IOException {
        try {
            int status = work.run();
            directory
                    .docker()
                    .failure()
                    .filter(any -> status != Console.OK)
                    .ifPresent(why -> console.err().println("fastdp: " + why));
            return status;
        } catch (IllegalArgumentException e) {
            return console.failed(String.valueOf(e.getMessage()));
        } catch (AgentTimeoutException e) {
            return console.failed(addresses.withState(String.valueOf(e.getMessage())));
        }
    }
}
