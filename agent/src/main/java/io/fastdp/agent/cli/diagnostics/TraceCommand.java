package io.fastdp.agent.cli.diagnostics;

import io.fastdp.agent.cli.client.AgentClient;
import io.fastdp.agent.cli.container.ContainerDirectoryFactory;
import io.fastdp.agent.cli.terminal.Arguments;
import io.fastdp.agent.cli.terminal.Command;
import io.fastdp.agent.cli.terminal.Console;
import io.fastdp.agent.cli.terminal.Option;
import io.fastdp.agent.cli.terminal.UsageException;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.multicast.GroupProbe;
import io.fastdp.diagnostics.multicast.GroupTrace;
import io.fastdp.diagnostics.multicast.GroupTraceFormatter;
import io.fastdp.diagnostics.multicast.GroupTracer;
import io.fastdp.diagnostics.trace.LocalSource;
import io.fastdp.diagnostics.trace.Trace;
import io.fastdp.diagnostics.trace.TraceFormatter;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp trace}: predicts the path of a packet and verifies it with a probe packet. The exit status is 0 if the
 * probe arrived and was answered, or reached all subscribers of a group, 1 if not, and 2 if the result is inconclusive.
 * Stateless.
 */
public final class TraceCommand {
    private static final int INCONCLUSIVE = 2;

    private final AgentClient agent;
    private final ContainerDirectoryFactory names;
    private final Console console;

    public TraceCommand(AgentClient agent, ContainerDirectoryFactory names, Console console) {
        this.names = names;
        this.agent = agent;
        this.console = console;
    }

    public int run(List<String> arguments) {
        try {
            Arguments options = Command.TRACE.parse(arguments);
            ConnectionArguments ends = ConnectionArguments.parse(options.words(), Command.TRACE.usage());
            if (ends.names().size() != 2) {
                throw new UsageException(Command.TRACE.usage());
            }
            Optional<InetAddress> group = GroupProbe.parseGroup(ends.names().get(1));
            if (group.isPresent() && ends.protocol() == IpProtocols.TCP) {
                throw new UsageException(
                        ends.names().get(1) + " is a multicast group, which TCP cannot reach: give a UDP port or none");
            }
            if (!NetAdminCapability.isGiven()) {
                throw new IOException("run it as root: it sends a packet from the network namespace of the source");
            }
            HostResourceNames defaults = options.hostResources();
            if (group.isPresent()) {
                return traceGroup(ends.names().get(0), group.get(), ends.port(), defaults, options.has(Option.JSON));
            }
            Tracer tracer = new Tracer(
                    NetlinkKernel.host(), new TraceAgentClient(agent), names.ofNetwork(), defaults, new SecureRandom());
            Trace trace = tracer.trace(
                    ends.names().get(0),
                    ends.names().get(1),
                    ends.protocol() == 0 ? IpProtocols.ICMP : ends.protocol(),
                    ends.port());
            TraceFormatter page = new TraceFormatter(trace);
            console.out().print(options.has(Option.JSON) ? page.json() + "\n" : page.text());
            return trace.outcome() == Trace.Outcome.LEFT
                    ? INCONCLUSIVE
                    : trace.isReached() ? Console.OK : Console.FAILED;
        } catch (UsageException e) {
            console.err().println(e.getMessage());
        } catch (IOException e) {
            console.failed(String.valueOf(e.getMessage()));
        }
        return INCONCLUSIVE;
    }

    private int traceGroup(String source, InetAddress group, int port, HostResourceNames defaults, boolean json)
            throws IOException {
        TraceAgentClient client = new TraceAgentClient(agent);
        GroupTrace trace = new GroupTracer(client, new SecureRandom())
                .trace(
                        LocalSource.resolve(NetlinkKernel.host(), source, client, names.ofNetwork(), defaults),
                        group,
                        port);
        GroupTraceFormatter page = new GroupTraceFormatter(trace);
        console.out().print(json ? page.json() + "\n" : page.text());
        return switch (trace.outcome()) {
            case ARRIVED -> Console.OK;
            case LOST, NO_SUBSCRIBER -> Console.FAILED;
            case LEFT -> INCONCLUSIVE;
        };
    }
}
