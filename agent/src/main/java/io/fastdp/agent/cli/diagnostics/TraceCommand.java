package io.fastdp.agent.cli.diagnostics;

import io.fastdp.agent.cli.container.ContainerDirectoryFactory;
import io.fastdp.base.json.JsonFieldException;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.trace.CannotTraceException;
import io.fastdp.diagnostics.trace.Trace;
import io.fastdp.diagnostics.trace.TraceFormatter;
import io.fastdp.diagnostics.trace.Tracer;
import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.Command;
import io.fastdp.feature.cli.ConnectionArguments;
import io.fastdp.feature.cli.Console;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import io.fastdp.feature.client.AgentClient;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;

/**
 * {@code fastdp trace}: predicts the path of a packet and verifies it with a probe packet. The exit status is 0 if an
 * application could connect, 1 if not, and 2 if the result is inconclusive.
 * Stateless.
 */
public record TraceCommand(AgentClient agent, ContainerDirectoryFactory names, Console console) {
    public int run(List<String> arguments) {
        try {
            Arguments options = Command.TRACE.parse(arguments);
            ConnectionArguments ends = ConnectionArguments.parse(options.words(), Command.TRACE.usage());
            if (ends.names().size() != 2) {
                throw new UsageException(Command.TRACE.usage());
            }
            Tracer.requirePrivilege();
            HostResourceNames defaults = options.hostResources();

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
                    ? Console.INCONCLUSIVE
                    : trace.connects() ? Console.OK : Console.FAILED;
        } catch (UsageException e) {
            console.err().println(e.getMessage());
        } catch (IOException | JsonFieldException e) {
            if (e instanceof CannotTraceException it && it.isFault()) {
                return printFault(it, arguments.contains(Option.JSON.toString()));
            }
            console.failed(String.valueOf(e.getMessage()));
        }
        return Console.INCONCLUSIVE;
    }

    /** There was no probe, so standard output has no JSON to print. */
    private int printFault(CannotTraceException fault, boolean isJson) {
        (isJson ? console.err() : console.out()).println(fault.getMessage());
        return Console.FAILED;
    }
}
