package io.fastdp.agent.cli.diagnostics;

import io.fastdp.agent.cli.container.ContainerDirectoryFactory;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.drops.DropFormatter;
import io.fastdp.diagnostics.drops.DropReport;
import io.fastdp.diagnostics.drops.DropWatcher;
import io.fastdp.diagnostics.trace.ConnectionEnds;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.ConnectionArguments;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.feature.client.PeerRpcClient;
import io.fastdp.feature.client.ResponseTimeout;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** {@code fastdp drops}: watches a container's real traffic, and prints why packets are dropped. Stateless. */
public record DropsCommand(AgentClient agent, ContainerDirectoryFactory names, Console console) {
    private static final Duration MAX_TIME = Duration.ofHours(1);

    public int run(List<String> arguments) {
        try {
            Arguments options = Command.DROPS.parse(arguments);
            ConnectionArguments connection = ConnectionArguments.parse(options.words(), Command.DROPS.usage());
            if (connection.names().isEmpty() || connection.names().size() > 2) {
                throw new UsageException(Command.DROPS.usage());
            }
            Duration time = ResponseTimeout.parseDuration(Option.DROPS_TIME, options.value(Option.DROPS_TIME));
            if (time.compareTo(MAX_TIME) > 0) {
                throw new UsageException("fastdp: " + Option.DROPS_TIME + " must be at most 1h");
            }
            if (!NetAdminCapability.isGiven()) {
                throw new IOException("run it as root: watching packets requires privileges");
            }
            return watch(connection, time, options);
        } catch (UsageException e) {
            console.err().println(e.getMessage());
        } catch (IOException e) {
            console.failed(String.valueOf(e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return Console.INCONCLUSIVE;
    }

    private int watch(ConnectionArguments connection, Duration time, Arguments options)
            throws IOException, InterruptedException {
        NetlinkKernel kernel = NetlinkKernel.host();
        ConnectionEnds ends = ConnectionEnds.resolve(
                kernel, new TraceAgentClient(agent), names.ofNetwork(), options.hostResources(), connection.names());
        try (StopSignal stop = new StopSignal(DropWatcher.STOP_TIME)) {
            DropReport report = new DropWatcher(
                            kernel, new PeerRpcClient(agent), ends, connection.protocol(), connection.port())
                    .run(
                            time,
                            () -> console.note("watching for " + options.value(Option.DROPS_TIME)),
                            stop::isReceived);
            DropFormatter page = new DropFormatter(report, ends.names());
            console.out().println(options.has(Option.JSON) ? page.json() : String.join("\n", page.lines()));
            return !report.drops().isEmpty()
                    ? Console.FAILED
                    : report.isConclusive() ? Console.OK : Console.INCONCLUSIVE;
        }
    }
}
