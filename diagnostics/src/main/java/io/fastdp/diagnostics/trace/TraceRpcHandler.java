package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.base.json.Json;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.doctor.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.TraceContext.Agent;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.diagnostics.trace.TraceContext.Policies;
import io.fastdp.diagnostics.trace.TraceContext.Source;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Handles another node's trace request on the destination node: it predicts the probe's path here and reports where the
 * probe was seen. It reveals nothing about other packets. Stateless; blocks for a few seconds at most.
 */
public final class TraceRpcHandler implements RpcHandler {
    /** The request type. */
    public static final String KIND = "trace";

    private static final int MAX_MILLIS = 3000;

    private final HostResourceNames parts;
    private final int meshPort;
    private final ContainerRuntime docker;
    private final Supplier<Optional<Long>> policyDrops;
    private final ReportReader.Pages agent;

    /**
     * Creates the handler.
     *
     * @param meshPort the TCP port of the mesh
     * @param docker gives containers their names
     * @param policyDrops reads the same counter as {@link Tracer.Agent#policyDrops}
     * @param agent the status pages of this node's agent
     */
    public TraceRpcHandler(
            HostResourceNames parts,
            int meshPort,
            ContainerRuntime docker,
            Supplier<Optional<Long>> policyDrops,
            ReportReader.Pages agent) {
        this.agent = agent;
        this.policyDrops = policyDrops;
        this.docker = docker;
        this.parts = parts;
        this.meshPort = meshPort;
    }

    /** Builds the arguments of the request that the source's node sends. */
    static Map<String, Object> arguments(TraceContext context, ProbePacket probe, Duration timeout) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("milliseconds", Json.numeral(timeout.toMillis()));
        fields.put("from", context.host().name());
        fields.put("source", probe.source().getHostAddress());
        fields.put("destination", context.target().address().getAddress().getHostAddress());
        fields.put("protocol", Json.numeral(probe.protocol()));
        fields.put("port", Json.numeral(context.target().address().getPort()));
        fields.put("sourcePort", Json.numeral(probe.sourcePort()));
        fields.put("mark", Integer.toHexString(probe.mark()));
        context.agent().connection().ifPresent(path -> {
            path.own().ifPresent(own -> fields.put("underlay", own.getHostAddress()));
            fields.put("encrypted", path.encrypted());
            fields.put("overlay", path.overlay());
        });
        List<Relay> relays = context.agent().relays();
        if (!relays.isEmpty()) {
            Relay last = relays.get(relays.size() - 1);
            fields.put("relay", last.name());
            fields.put("relayResponded", last.onward().isPresent());
            last.onward().ifPresent(hop -> {
                fields.put("encrypted", hop.encrypted());
                fields.put("overlay", hop.overlay());
            });
        }
        context.direct()
                .hop()
                .flatMap(hop -> context.host().link(hop.device()))
                .ifPresent(link -> fields.put("directFrom", link.mac().toString()));
        context.policies().blockedThere().ifPresent(why -> fields.put("blocked", why));
        return fields;
    }

    /**
     * Captures the probe and returns this node's part of the trace.
     *
     * @throws IOException if the request is invalid, or packets cannot be captured here
     */
    @Override
    public Map<String, Object> handle(PeerName requester, Map<String, Object> arguments) throws IOException {
        ProbePacket probe = probe(arguments);
        MeshHop previous = previousHop(requester, arguments);
        InetAddress underlay = previous.address();
        ProbeMatcher matcher =
                new ProbeMatcher(probe, previous.encrypted() ? Optional.of(underlay) : Optional.empty(), meshPort);
        // Start capturing first, since the probe may arrive while the rest is read.
        try (HostReader host = HostReader.open(parts);
                ProbeCapture watch = new ProbeCapture(matcher)) {
            watch.open(Site.PEER, Optional.empty());
            List<ContainerDevice> pods = host.pods();
            Optional<ContainerDevice> pod = pods.stream()
                    .filter(each -> each.addresses().contains(probe.destination()))
                    .findFirst();
            if (pod.isPresent()) {
                watch.open(Site.DESTINATION, pod);
            }
            Optional<Hop> back = pod.isPresent()
                    ? HostReader.hop(pod.get(), Optional.of(probe.destination()), probe.source())
                    : Optional.empty();
            Optional<String> blocked = Optional.of(LogMessageFormatter.singleLine(Json.text(arguments, "blocked")))
                    .filter(text -> !text.isEmpty());
            FirewallSimulator rules = FirewallSimulator.read(probe.isIpv6());
            Optional<Hop> uplink = host.hop(underlay);
            TraceContext context = withDirectRoute(
                    host,
                    arguments,
                    new TraceContext(
                            new TracedConnection(probe.source(), probe.destination(), probe.protocol(), probe.port()),
                            new Source(previous.nickname(), Optional.empty(), Optional.empty()),
                            new Target(
                                    new InetSocketAddress(probe.destination(), probe.port()),
                                    pod.map(LocalInterface::of)
                                            .map(ContainerDirectory.local(docker)::name)
                                            .orElse(InetAddresses.toAddrString(probe.destination())),
                                    "",
                                    "",
                                    List.of(),
                                    pod,
                                    back),
                            pods,
                            host.host("", Optional.empty(), Optional.empty(), probe.destination()),
                            rules,
                            NodeTrafficBlockFinder.of(rules, probe.isIpv6(), Optional.of(underlay), meshPort),
                            new Agent(
                                    Optional.empty(), Optional.empty(), Optional.of(path(previous, uplink)), List.of()),
                            new Policies(blocked.isPresent(), blocked, Optional.empty(), ""),
                            DirectRoute.OFF));
            return observe(
                            host,
                            context,
                            watch,
                            Duration.ofMillis(Math.min(MAX_MILLIS, Json.number(arguments, "milliseconds"))))
                    .fields();
        }
    }

    private RemoteTrace observe(HostReader host, TraceContext context, ProbeCapture watch, Duration timeout)
            throws IOException {
        PredictedPath predicted = PredictedPath.ofArrival(context);
        Optional<ContainerDevice> pod = context.target().pod();
        boolean ipv6 = context.question().isIpv6();
        StepCounters before = counters(host, pod, context.rules(), context.traffic());
        ObservedPath observed = watch.arrival(timeout);
        boolean again = predicted.isCountedByRules();
        FirewallSimulator now = again ? FirewallSimulator.read(ipv6) : context.rules();
        StepCounters after = counters(
                host,
                pod,
                now,
                again ? NodeTrafficBlockFinder.of(now, ipv6, context.agent().peer(), meshPort) : context.traffic());
        return RemoteTrace.of(context, predicted, observed, new StepCounters.Span(before, after));
    }

    /** Adds how this host routes the probe, if the requester says that it comes without a tunnel. */
    private static TraceContext withDirectRoute(HostReader host, Map<String, Object> arguments, TraceContext context)
            throws IOException {
        String sender = Json.text(arguments, "directFrom");
        if (sender.isEmpty()) {
            return context;
        }
        if (!sender.matches("[0-9a-f]{2}(:[0-9a-f]{2}){5}")) {
            throw new IOException("the request has no valid MAC address in the field directFrom");
        }
        return new DirectRouteReader(host, context)
                .arrival(context.agent().connection().orElseThrow().device(), MacAddress.parse(sender))
                .map(leg -> context.with(DirectRoute.by(leg, DirectRoute.DEFAULT_TTL)))
                .orElse(context);
    }

    private StepCounters counters(
            HostReader host, Optional<ContainerDevice> pod, FirewallSimulator rules, NodeTrafficBlockFinder traffic)
            throws IOException {
        return StepCounters.read(
                host,
                Site.PEER,
                pod.map(each -> Map.of(Site.DESTINATION, each)).orElse(Map.of()),
                rules,
                traffic,
                policyDrops.get());
    }

    /**
     * Returns the connection on which the probe arrives, from the requester or from the last relay. Only the sender knows
     * the overlay, and only this node knows the address that a NAT router gives the sender.
     */
    private MeshHop previousHop(PeerName requester, Map<String, Object> arguments) throws IOException {
        String relay = Json.text(arguments, "relay");
        // If a relay has not responded, the best guess is that the probe comes the way that replies go.
        boolean isGuess = !relay.isEmpty() && !Boolean.TRUE.equals(arguments.get("relayResponded"));
        String sender = relay.isEmpty() || isGuess ? requester.toString() : relay;
        Optional<MeshHop> back =
                MeshHop.of(ReportReader.parse(agent.get(ReportReader.PATH)).router(), sender);
        return new MeshHop(
                back.map(MeshHop::name).orElse(sender),
                back.map(MeshHop::nickname).orElse(LogMessageFormatter.singleLine(Json.text(arguments, "from"))),
                back.isPresent() ? back.get().address() : address(arguments, "underlay"),
                true,
                isGuess ? "" : Json.text(arguments, "overlay"),
                back.map(MeshHop::encrypted).orElse(Boolean.TRUE.equals(arguments.get("encrypted"))));
    }

    private static PathToPeer path(MeshHop previous, Optional<Hop> uplink) {
        return new PathToPeer(
                previous.nickname(),
                previous.address(),
                OptionalInt.empty(),
                uplink.flatMap(Hop::source),
                true,
                previous.overlay(),
                previous.encrypted(),
                uplink.map(Hop::device).orElse(""));
    }

    private static ProbePacket probe(Map<String, Object> arguments) throws IOException {
        int sourcePort = Json.number(arguments, "sourcePort");
        String mark = Json.text(arguments, "mark");
        // Applications send from the lower ports, and their packets must not be revealed.
        if (sourcePort < Tracer.FIRST_PORT || !mark.matches("[0-9a-f]{1,8}")) {
            throw new IOException("the request does not describe a probe packet");
        }
        InetAddress source = address(arguments, "source");
        InetAddress destination = address(arguments, "destination");
        if (source.getClass() != destination.getClass()) {
            throw new IOException("the request mixes an IPv4 and an IPv6 address");
        }
        return new ProbePacket(
                source,
                destination,
                Json.number(arguments, "protocol"),
                sourcePort,
                Json.number(arguments, "port"),
                Integer.parseUnsignedInt(mark, 16));
    }

    private static InetAddress address(Map<String, Object> arguments, String field) throws IOException {
        String text = Json.text(arguments, field);
        if (InetAddresses.isInetAddress(text)) {
            return InetAddresses.forString(text);
        }
        throw new IOException("the request has no valid address in the field " + field);
    }
}
