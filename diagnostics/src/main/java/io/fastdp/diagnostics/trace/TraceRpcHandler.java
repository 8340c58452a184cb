package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.TraceContext.Agent;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.diagnostics.trace.TraceContext.Policies;
import io.fastdp.diagnostics.trace.TraceContext.Source;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.packet.ProbePacket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;

/**
 * Handles another node's trace request on the destination node: it predicts the probe's path here and reports where the
 * probe was seen. It reveals nothing about other packets. Stateless; blocks for a few seconds at most.
 *
 * @param meshPort the TCP port of the mesh
 * @param docker gives containers their names
 * @param policyDrops reads the same counter as {@link Tracer.Agent#policyDrops}
 * @param agent the status pages of this node's agent
 */
public record TraceRpcHandler(
        NetlinkKernel kernel,
        HostResourceNames parts,
        int meshPort,
        ContainerRuntime docker,
        Supplier<Optional<Long>> policyDrops,
        StatusSource agent,
        DirectRouteSource direct)
        implements RpcHandler<TraceRequest, TraceResponse> {
    public static final RpcKind<TraceRequest, TraceResponse> KIND =
            RpcKind.of("trace", RpcKind.Access.MEMBERS, TraceRequest.class, TraceResponse.class);

    private static final int MAX_MILLIS = 3000;

    /**
     * Captures the probe and returns this node's part of the trace.
     *
     * @throws IOException if the request is invalid, or packets cannot be captured here
     */
    @Override
    public TraceResponse handle(PeerName requester, TraceRequest request) throws IOException {
        ProbePacket probe = request.probe().toPacket();
        RouterReport router = agent.report().router();
        MeshHop previous = previousHop(router, requester, request);
        InetAddress underlay = previous.address();
        ProbeMatcher matcher =
                new ProbeMatcher(probe, previous.encrypted() ? Optional.of(underlay) : Optional.empty(), meshPort);
        // Start capturing first, since the probe may arrive while the rest is read.
        try (HostReader host = new HostReader(kernel, parts);
                ProbeCapture watch = new ProbeCapture(kernel, matcher)) {
            watch.open(Site.PEER, Optional.empty());
            List<ContainerDevice> pods = host.pods();
            Optional<ContainerDevice> pod = pods.stream()
                    .filter(each -> each.addresses().contains(probe.destination()))
                    .findFirst();
            if (pod.isPresent()) {
                watch.open(Site.DESTINATION, pod);
            }

            Optional<String> blocked = request.blocked().filter(text -> !text.isEmpty());
            FirewallSimulator rules = FirewallSimulator.read(kernel, IpVersion.of(probe.destination()));
            Optional<Hop> uplink = host.hop(underlay);
            TraceContext context = withDirectRoute(
                    host,
                    request,
                    new TraceContext(
                            new TracedConnection(probe.source(), probe.destination(), probe.protocol(), probe.port()),
                            new Source(previous.nickname(), Optional.empty(), Optional.empty(), Optional.empty()),
                            target(probe, pod),
                            pods,
                            host.host(
                                    router.nickName(),
                                    Optional.empty(),
                                    Optional.empty(),
                                    Optional.empty(),
                                    probe.destination(),
                                    probe.source(),
                                    request.hopTo(probe.destination())),
                            rules,
                            NodeTrafficBlockFinder.of(rules, Optional.of(underlay), meshPort),
                            new Agent(
                                    Optional.empty(),
                                    Optional.empty(),
                                    Optional.of(path(previous, uplink)),
                                    List.of(),
                                    IsolatedSubnets.NONE),
                            Policies.blocking(blocked),
                            DirectRoute.OFF));
            return observe(host, context, watch, Duration.ofMillis(Math.min(MAX_MILLIS, request.milliseconds())));
        }
    }

    private Target target(ProbePacket probe, Optional<ContainerDevice> pod) throws IOException {
        return new Target(
                new InetSocketAddress(probe.destination(), probe.port()),
                pod.map(LocalInterface::of)
                        .map(ContainerDirectory.local(docker)::name)
                        .orElse(InetAddresses.toAddrString(probe.destination())),
                "",
                "",
                List.of(),
                pod,
                pod.isPresent()
                        ? HostReader.hop(pod.get(), Optional.of(probe.destination()), probe.source())
                        : Optional.empty());
    }

    private TraceResponse observe(HostReader host, TraceContext context, ProbeCapture watch, Duration timeout)
            throws IOException {
        PredictedPath predicted = PredictedPath.ofArrival(context);
        StepCounters before = StepCounters.read(host, Site.PEER, context, Optional.empty(), policyDrops.get());
        ProbeLossReader losses = new ProbeLossReader(kernel, ContainerDirectory.local(docker), context);
        ObservedPath observed = watch.arrival(timeout);
        Optional<FirewallSimulator> rules = predicted.isCountedByRules()
                ? Optional.of(FirewallSimulator.read(kernel, context.question().version()))
                : Optional.empty();
        StepCounters after = StepCounters.read(host, Site.PEER, context, rules, policyDrops.get());
        return TraceResponse.of(
                context, predicted, observed, new StepCounters.Span(before, after), losses.read(context, observed));
    }

    /** Adds whether this node accepts the probe, if the requester says that it comes without a tunnel. */
    private TraceContext withDirectRoute(HostReader host, TraceRequest request, TraceContext context)
            throws IOException {
        String sender = request.directFrom().orElse("");
        if (sender.isEmpty()) {
            return context;
        }
        if (!sender.matches("[0-9a-f]{2}(:[0-9a-f]{2}){5}")) {
            throw new IOException("the request has no valid MAC address in the field directFrom");
        }
        return new DirectRouteReader(direct, host, context)
                .arrival(context.agent().connection().orElseThrow().device(), MacAddress.parse(sender))
                .map(leg -> context.with(DirectRoute.by(leg, DirectRoute.DEFAULT_TTL)))
                .orElse(context);
    }

    /**
     * Returns the connection on which the probe arrives, from the requester or from the last relay. Only the sender knows
     * the overlay, and only this node knows the address that a NAT router gives the sender.
     */
    private static MeshHop previousHop(RouterReport router, PeerName requester, TraceRequest request)
            throws IOException {
        String relay = request.relay().orElse("");
        // If a relay has not responded, the best guess is that the probe comes the way that replies go.
        boolean isGuess = !relay.isEmpty() && !request.relayResponded().orElse(false);
        String sender = relay.isEmpty() || isGuess ? requester.toString() : relay;
        Optional<MeshHop> back = MeshHop.of(router, sender);
        return new MeshHop(
                back.map(MeshHop::name).orElse(sender),
                back.map(MeshHop::nickname).orElse(request.from()),
                back.isPresent() ? back.get().address() : request.underlayAddress(),
                true,
                isGuess ? "" : request.overlay().orElse(""),
                back.map(MeshHop::encrypted).orElse(request.encrypted().orElse(false)),
                back.flatMap(MeshHop::wireguard));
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
                uplink.map(Hop::device).orElse(""),
                previous.wireguard(),
                Optional.empty());
    }
}
