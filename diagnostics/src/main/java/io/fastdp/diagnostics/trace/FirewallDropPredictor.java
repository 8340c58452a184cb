package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.packetpath.SyntheticPacket;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * Predicts for {@code fastdp trace} whether the host's firewall stops a packet. It evaluates the rules at each
 * netfilter hook that the packet passes. If a rule may drop or reject the packet, it returns a {@link TraceStep}, an
 * entry of the trace's output, for that rule. Confined to one thread.
 */
final class FirewallDropPredictor {
    private final TraceContext context;
    private final FirewallSimulator.Traversal traversal;
    private final String bridge;

    FirewallDropPredictor(TraceContext context) {
        this.context = context;
        this.traversal = context.rules().traversal();
        this.bridge = context.host().bridge();
    }

    /** Returns the step at which a rule refuses or may refuse the packet at a hook, or empty if it passes. */
    Optional<TraceStep> at(Hook hook, String in, String out, boolean bridged) {
        // Up to the prerouting hook, the destination is still the service's address.
        boolean isBeforeNat = hook == Hook.PREROUTING || hook == Hook.INGRESS || hook == Hook.BRIDGE_PREROUTING;
        TracedConnection seen = isBeforeNat
                ? context.question()
                : context.question().to(context.target().address());
        SyntheticPacket packet = new SyntheticPacket(
                seen.source(),
                seen.destination(),
                seen.protocol(),
                seen.port(),
                in,
                out,
                bridged,
                context.host().own(),
                false,
                !isBeforeNat && context.isForService());
        String toAccept = context.source()
                .outside()
                .map(client -> InetAddresses.toAddrString(client.address()))
                .orElse(bridge);
        return traversal.refusal(hook, packet).map(refusal -> DecisionSteps.refused(refusal, toAccept));
    }

    /** Evaluates the hooks for a packet that arrives on a bridge port. */
    Optional<TraceStep> byPort(String port) {
        return at(Hook.INGRESS, port, "", true)
                .or(() -> at(Hook.BRIDGE_PREROUTING, port, "", true))
                .or(this::beforeBridging);
    }

    /** Evaluates the IP prerouting hook, which br_netfilter runs for a frame from any port. */
    Optional<TraceStep> beforeBridging() {
        return context.host().filtersBridge() ? at(Hook.PREROUTING, bridge, "", true) : Optional.empty();
    }

    /** Evaluates the hooks for a packet that is bridged from port to port. */
    Optional<TraceStep> acrossBridge() {
        String fromPeer = context.direct().leg().isPresent()
                ? DirectRoutingResources.PORT
                : context.host().portTo(context.question().source());
        String toPeer = context.host().portTo(context.target().ip());
        String in = context.source().pod().map(ContainerDevice::port).orElse(fromPeer);
        String out = context.target().pod().map(ContainerDevice::port).orElse(toPeer);
        return at(Hook.BRIDGE_FORWARD, in, out, true)
                .or(() -> context.host().filtersBridge() ? forwarded(bridge, bridge, true) : Optional.empty())
                .or(() -> at(Hook.BRIDGE_POSTROUTING, in, out, true));
    }

    /** Evaluates the hooks for a packet that this host forwards. */
    Optional<TraceStep> forwarded(String in, String out, boolean bridged) {
        return at(Hook.FORWARD, in, out, bridged).or(() -> at(Hook.POSTROUTING, in, out, bridged));
    }

    /** Returns the step that is certain to refuse the reply from an external address. */
    Optional<TraceStep> ofReply(Hop hop) {
        return context.rules()
                .ofExternalReply(reply(hop.device()))
                .map(refusal -> DecisionSteps.refused(refusal, bridge));
    }

    private SyntheticPacket reply(String device) {
        InetSocketAddress from = context.target().address();
        return new SyntheticPacket(
                from.getAddress(),
                context.question().source(),
                context.question().protocol(),
                from.getPort(),
                device,
                bridge,
                false,
                context.host().own(),
                true,
                context.isForService());
    }
}
