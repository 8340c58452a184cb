package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Refusal;
import io.fastdp.diagnostics.trace.StepCounters.Counter;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceContext.MatchingFlow;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.diagnostics.trace.TraceContext.Trouble;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Predicts the part of a traced packet's path that lies in the tunnel: from the sender's bridge through the overlay and
 * any relays to the receiver's bridge. Each boolean method returns whether the packet continues. Not thread-safe.
 */
final class OverlayPredictor {
    private static final String RELAY = "relay";

    private final TraceContext context;
    private final Host host;
    private final PathBuilder path;

    OverlayPredictor(TraceContext context, PathBuilder path) {
        this.context = context;
        this.host = context.host();
        this.path = path;
    }

    /** Follows a frame that the bridge sends to a port for other nodes. */
    boolean send(String port) {
        String where =
                context.agent().owner().map(owner -> "to " + owner.nickname()).orElse("to other nodes");
        if (!byPeerPort(port, true, where)) {
            return false;
        }
        Optional<PathToPeer> connection = context.agent().connection();
        boolean inKernel = host.hasDatapath() || host.isDatapathTheBridge() || DeviceNames.isTunnel(port);
        Optional<Trouble> trouble = context.agent().trouble();
        if (trouble.filter(Trouble::isAbsent).isPresent() && !inKernel) {
            return path.stop("agent", "is not running, and frames for other nodes need it", "start it");
        }
        if (connection.isEmpty()) {
            String destination = InetAddresses.toAddrString(context.target().ip());
            return unclear(
                    "agent",
                    trouble.map(it -> it.what() + ", so the destination's node is unknown")
                            .orElse("knows no node that has " + destination));
        }
        return send(connection.get());
    }

    /** Follows a frame from the underlay to the bridge. */
    boolean receive(PathToPeer connection) {
        underlay(connection, false, "from " + connection.peer());
        if (connection.overlay().isEmpty()) {
            return true; // the previous hop has not said which overlay it uses
        }
        Optional<String> port = host.portFrom(context.question().source(), connection.isFast());
        return !isBlocked(connection, true) && (port.isEmpty() || byPeerPort(port.get(), false, "out of the overlay"));
    }

    private boolean send(PathToPeer connection) {
        if (!connection.established()) {
            return path.stop("agent", "has no connection to " + connection.peer(), "run 'fastdp doctor' on both nodes");
        }
        if ((host.hasDatapath() && !byDatapath(connection)) || isBlocked(connection, false)) {
            return false;
        }
        String how = how(
                connection.overlay(),
                connection.encrypted(),
                connection.peer(),
                connection.address(),
                connection.wireGuard());
        String noTunnel = "; no tunnel to " + context.agent().ownerName() + ": ";
        underlay(
                connection,
                true,
                how + connection.whyNoTunnel().map(noTunnel::concat).orElse(""));
        for (Relay relay : context.agent().relays()) {
            if (!byRelay(relay)) {
                return false;
            }
        }
        return path.passes(DecisionSteps.blockedThere(context));
    }

    private boolean byDatapath(PathToPeer connection) {
        if (host.flow().isEmpty()) {
            return unclear("datapath", "has no flow yet: the agent decides");
        }
        MatchingFlow flow = host.flow().get();
        if (flow.outputs().isEmpty()) {
            return path.stop(
                    TraceStep.end("datapath", "a flow drops it", "run 'fastdp doctor' here and on " + connection.peer())
                            .counted(Counter.flow(flow.identity(), true)));
        }
        path.add(TraceStep.decision(
                        "datapath", Verdict.PASSES, "a flow outputs it to " + String.join(", ", flow.outputs()))
                .counted(Counter.flow(flow.identity(), false)));
        return true;
    }

    private boolean byRelay(Relay relay) {
        if (relay.error().isPresent()) {
            return unclear(
                    RELAY,
                    relay.nickname() + " does not say how it forwards: "
                            + relay.error().get());
        }
        Optional<MeshHop> onward = relay.onward().filter(MeshHop::established);
        if (onward.isEmpty()) {
            String next =
                    relay.onward().map(MeshHop::nickname).orElse(context.agent().ownerName());
            return path.stop(
                    RELAY, relay.nickname() + " has no connection to " + next, "run 'fastdp doctor' on both nodes");
        }
        MeshHop hop = onward.get();
        path.add(TraceStep.decision(
                RELAY,
                Verdict.PASSES,
                relay.nickname() + " forwards it over "
                        + how(hop.overlay(), hop.encrypted(), hop.nickname(), hop.address(), hop.wireguard())));
        return true;
    }

    private static String how(
            String overlay, boolean encrypted, String peer, InetAddress address, Optional<String> wireGuard) {
        String inside = wireGuard.isPresent() ? " in WireGuard" : encrypted ? ", encrypted," : "";
        return (overlay.equals(PathToPeer.FAST) ? "VXLAN" : "sleeve") + inside + " to " + peer + " at "
                + wireGuard.orElse(InetAddresses.toAddrString(address));
    }

    private boolean unclear(String name, String what) {
        return path.passes(Optional.of(TraceStep.decision(name, Verdict.UNKNOWN, what)));
    }

    private boolean isBlocked(PathToPeer connection, boolean incoming) {
        NodeTrafficBlockFinder.Path underlay = new NodeTrafficBlockFinder.Path(
                connection.own().orElse(connection.address()),
                connection.address(),
                connection.port(),
                connection.device());
        boolean isEncrypted = connection.encrypted() && !connection.isInWireGuard();
        Optional<Refusal> rule = context.traffic().blocked(underlay, !connection.isFast(), isEncrypted, incoming);
        rule.ifPresent(refusal -> path.add(
                DecisionSteps.underlayBlocked(refusal, context.traffic().port(underlay, incoming))));
        return rule.isPresent();
    }

    /**
     * Follows the packet between the bridge and the overlays. There is no such port if the datapath serves as the
     * bridge.
     */
    private boolean byPeerPort(String port, boolean outgoing, String what) {
        if (host.isDatapathTheBridge()) {
            return true;
        }
        if (!host.forwardsBy(port)) {
            String fault = host.link(port).isEmpty() ? "is missing" : "is down, or not a port of " + host.bridge();
            return path.stop(port, fault, "start the agent, which repairs it");
        }
        path.pass(port, outgoing, what);
        return true;
    }

    /**
     * Adds the step for the underlay device. With IPsec it uses the IPsec counter, which is more specific than the
     * device's.
     */
    private void underlay(PathToPeer connection, boolean outgoing, String what) {
        CapturePoint place = path.place(connection.device(), outgoing);
        if (connection.isInWireGuard()) {
            // Its packets have no Ethernet header, so the capture does not recognise the probe there.
            path.add(TraceStep.decision(connection.device(), Verdict.PASSES, what)
                    .counted(Counter.of(place)));
            return;
        }
        TraceStep step = TraceStep.at(place, what);
        path.add(
                connection.isFast() && connection.encrypted()
                        ? step.counted(Counter.ipsec(connection.address()))
                        : step);
    }
}
