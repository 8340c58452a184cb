package io.fastdp.agent.cli.diagnostics;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Longs;
import io.fastdp.agent.cli.container.ContainerDirectoryFactory;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerMatch;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.diagnostics.trace.Capture;
import io.fastdp.diagnostics.trace.Capture.Limits;
import io.fastdp.diagnostics.trace.Capture.Summary;
import io.fastdp.diagnostics.trace.CaptureRpcHandler;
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
import java.io.OutputStream;
import java.net.Inet6Address;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * {@code fastdp capture}: captures a pod's packets on every device that they pass on a node, in pcapng format.
 * Stateless.
 */
public record CaptureCommand(AgentClient agent, ContainerDirectoryFactory names, Console console) {
    private static final long MEGABYTE = 1_000_000;
    private static final long GRACE_SECONDS = 3;

    public int run(List<String> arguments) throws UsageException, IOException {
        Arguments options = Command.CAPTURE.parse(arguments);
        ConnectionArguments ends = ConnectionArguments.parse(options.words(), Command.CAPTURE.usage());
        if (ends.names().isEmpty() || ends.names().size() > 2) {
            throw new UsageException(Command.CAPTURE.usage());
        }
        Limits limits = new Limits(
                ResponseTimeout.parseDuration(Option.TIME, options.value(Option.TIME)),
                number(options, Option.PACKETS),
                number(options, Option.SIZE) * MEGABYTE);
        Optional<String> node = options.option(Option.CAPTURE_NODE);
        if (node.isPresent()) {
            return captureRemotely(node.get(), ends, limits, options.option(Option.CAPTURE_FILE));
        }
        if (!NetAdminCapability.isGiven()) {
            throw new IOException("run it as root: capturing packets requires privileges");
        }
        HostResourceNames defaults = options.hostResources();
        try (Capture capture = Capture.open(
                NetlinkKernel.host(),
                new TraceAgentClient(agent),
                names.ofNetwork(),
                defaults,
                ends.names(),
                ends.protocol(),
                ends.port(),
                Capture.FULL_SNAP_LENGTH)) {
            if (capture.isOfService()) {
                console.note(
                        ends.names().get(1)
                                + " is a Service, so packets are recorded only until they are translated; give its pod to see the rest");
            }
            return write(options.option(Option.CAPTURE_FILE), out -> {
                console.note("capturing; press Ctrl-C to stop");
                return untilStopped(capture, out, limits);
            });
        }
    }

    private static long number(Arguments options, Option option) throws UsageException {
        Long number = Longs.tryParse(options.value(option));
        if (number == null || number < 1 || number > Integer.MAX_VALUE) {
            throw new UsageException(option + " " + options.value(option) + ": expected a positive integer");
        }
        return number;
    }

    /** Has the agent of another node run the capture. */
    private int captureRemotely(String node, ConnectionArguments ends, Limits limits, Optional<String> named)
            throws IOException {
        console.note(node + " is capturing for up to " + limits.time().toSeconds() + " s");
        RpcReply<CaptureRpcHandler.Response> reply = request(node, ends, limits);
        ConnectionArguments addresses = reply.refusal().isPresent() ? resolved(ends) : ends;
        if (!addresses.equals(ends)) {
            reply = request(node, addresses, limits);
        }
        if (reply.refusal().isPresent()) {
            return console.failed(
                    reply.refusal().get() + "\non " + node + ": fastdp capture " + String.join(" ", ends.words()));
        }
        CaptureRpcHandler.Response captured = reply.answer();
        byte[] file = captured.decodedFile();
        return write(named, out -> {
            out.write(file);
            return new Summary(captured.packets(), 0, captured.end());
        });
    }

    private RpcReply<CaptureRpcHandler.Response> request(String node, ConnectionArguments ends, Limits limits)
            throws IOException {
        return new PeerRpcClient(agent)
                .requestOne(
                        CaptureRpcHandler.KIND,
                        CaptureRpcHandler.Request.of(ends.names(), ends.protocol(), ends.port(), limits),
                        node,
                        limits.time().plusSeconds(GRACE_SECONDS));
    }

    /** Replaces names by addresses, since the node that captures knows only the names of its own containers. */
    private ConnectionArguments resolved(ConnectionArguments ends) throws IOException {
        ContainerDirectory directory = names.ofNetwork();
        List<String> words = new ArrayList<>();
        for (String name : ends.names()) {
            Optional<ContainerMatch> match =
                    InetAddresses.isInetAddress(name) ? Optional.empty() : directory.findOne(name, List.of());
            words.add(match.flatMap(
                            it -> it.addresses().stream().min(Comparator.comparing(Inet6Address.class::isInstance)))
                    .map(InetAddresses::toAddrString)
                    .orElse(name));
        }
        return new ConnectionArguments(words, ends.protocol(), ends.port());
    }

    /** Writes a capture to a stream. */
    private interface Source {
        Summary writeTo(OutputStream out) throws IOException;
    }

    private int write(Optional<String> named, Source source) {
        OutputFile file = new OutputFile(
                named.orElse("fastdp-capture-"
                        + Instant.now()
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString()
                                .replace(":", "") + ".pcapng"),
                console);
        return file.write(out -> printSummary(source.writeTo(out), file));
    }

    /** Runs the capture. On Ctrl-C, the process exits as soon as the file is complete. */
    private static Summary untilStopped(Capture capture, OutputStream out, Limits limits) throws IOException {
        try (StopSignal stop = new StopSignal(Duration.ofSeconds(GRACE_SECONDS))) {
            return capture.run(out, "fastdp " + ProgramVersion.text(), limits, stop::isReceived);
        }
    }

    private void printSummary(Summary summary, OutputFile where) {
        console.note(summary.packets() + " packets in " + where + " (" + summary.end() + ")"
                + (summary.lost() == 0
                        ? ""
                        : "; " + summary.lost() + " more were dropped because they arrived too fast"));
    }
}
