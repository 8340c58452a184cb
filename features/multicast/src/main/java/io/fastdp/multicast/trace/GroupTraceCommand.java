package io.fastdp.multicast.trace;

import io.fastdp.diagnostics.trace.LocalSource;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.feature.FeatureCommands;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.ConnectionArguments;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * {@code fastdp trace} with a multicast group as its destination. The exit status is 0 if the probe reached all
 * subscribers, 1 if not, and 2 if the result is inconclusive. Stateless.
 */
public record GroupTraceCommand(FeatureCommands.Context context) {
    private static final int INCONCLUSIVE = 2;

    /** Returns empty unless the arguments are valid and name a group. */
    public OptionalInt run(List<String> arguments) {
        Arguments options;
        ConnectionArguments ends;
        try {
            options = Command.TRACE.parse(arguments);
            ends = ConnectionArguments.parse(options.words(), Command.TRACE.usage());
        } catch (UsageException e) {
            return OptionalInt.empty(); // The built-in command reports the mistake.
        }
        Optional<InetAddress> group =
                ends.names().size() == 2 ? GroupProbe.parseGroup(ends.names().get(1)) : Optional.empty();
        if (group.isEmpty()) {
            return OptionalInt.empty();
        }
        if (ends.protocol() == IpProtocols.TCP) {
            context.console()
                    .err()
                    .println(ends.names().get(1)
                            + " is a multicast group, which TCP cannot reach: give a UDP port or none");
            return OptionalInt.of(INCONCLUSIVE);
        }
        try {
            return OptionalInt.of(trace(ends.names().get(0), group.get(), ends.port(), options));
        } catch (IOException e) {
            context.console().failed(String.valueOf(e.getMessage()));
            return OptionalInt.of(INCONCLUSIVE);
        }
    }

    private int trace(String source, InetAddress group, int port, Arguments options) throws IOException {
        Tracer.requirePrivilege();
        Tracer.Agent client = context.traceAgent();
        LocalSource sender = LocalSource.resolve(
                NetlinkKernel.host(), source, client, context.containersOfNetwork(), options.hostResources());
        GroupTrace trace = new GroupTracer(client, new SecureRandom()).trace(sender, group, port);
        GroupTraceFormatter page = new GroupTraceFormatter(trace);
        context.console().out().print(options.has(Option.JSON) ? page.json() + "\n" : page.text());
        return switch (trace.outcome()) {
            case ARRIVED -> Console.OK;
            case LOST, NO_SUBSCRIBER -> Console.FAILED;
            case LEFT -> INCONCLUSIVE;
        };
    }
}
