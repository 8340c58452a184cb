package io.fastdp.diagnostics.trace;

import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.trace.DirectRoute.Leg;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Predicts the part of a traced packet's path that is routed directly: from the sender's bridge through both hosts to
 * the receiver's bridge. Each boolean method returns whether the packet continues. Not thread-safe.
 */
final class DirectRoutePredictor {
    private static final String NAME = "direct routing";

    private final TraceContext context;
    private final Host host;
    private final PathBuilder path;
    private final FirewallDropPredictor filter;
    private final BooleanSupplier policies;

    /** @param policies adds the step of the network policies, and returns whether they allow the packet */
    DirectRoutePredictor(
            TraceContext context, PathBuilder path, FirewallDropPredictor filter, BooleanSupplier policies) {
        this.context = context;
        this.host = context.host();
        this.path = path;
        this.filter = filter;
        this.policies = policies;
    }

    /** Says why the packet stays in the tunnel, if direct routing is on. */
    void explainTunnel() {
        context.direct()
                .tunnelled()
                .ifPresent(
                        why -> path.add(TraceStep.decision(NAME, Verdict.PASSES, "leaves it in the tunnel: " + why)));
    }

    /** Follows a packet that the bridge hands to the host for a container on another node. */
    boolean send(Leg leg) {
        String what = context.isForService()
                ? "takes it out of the tunnel, from the connection's second packet on"
                : "takes it out of the tunnel";
        path.add(TraceStep.decision(NAME, Verdict.PASSES, what));
        path.pass(host.bridge(), false, "to this host's routing");
        // With br_netfilter, the bridge has already run the prerouting hook.
        if (!(host.filtersBridge() || path.passes(filter.at(Hook.PREROUTING, leg.in(), "", false))) || !forward(leg)) {
            return false;
        }
        String node = context.agent().owner().map(TraceContext.Owner::nickname).orElse("another node");
        path.pass(leg.hop().orElseThrow().device(), true, "routed directly to " + node);
        if (!path.passes(DecisionSteps.blockedThere(context))) {
            return false;
        }
        path.loseReply(context.direct().reply().flatMap(this::replyDrop).map(DirectRoutePredictor::ofReply));
        return true;
    }

    /** Follows a packet from the underlay to the bridge. */
    boolean receive(Leg leg) {
        path.pass(leg.in(), false, "routed directly from " + context.source().name());
        boolean continues = path.passes(filter.at(Hook.INGRESS, leg.in(), "", false))
                && path.passes(guard(leg))
                && path.passes(filter.at(Hook.PREROUTING, leg.in(), "", false))
                && forward(leg);
        if (continues) {
            path.pass(host.bridge(), true, "back to the pod network");
        }
        return continues;
    }

    private boolean forward(Leg leg) {
        if (!path.passes(leg.fault().map(fault -> DecisionSteps.fault(host, fault)))) {
            return false;
        }
        Optional<String> out = leg.hop().map(Hop::device);
        if (out.isEmpty()) {
            return path.stop(
                    DecisionSteps.unrouted(host, context.target().address().getAddress()));
        }
        return policies.getAsBoolean()
                && path.passes(filter.forwarded(leg.in(), out.get(), false))
                && path.passes(filter.at(Hook.EGRESS, leg.in(), out.get(), false));
    }

    private static Optional<TraceStep> guard(Leg leg) {
        return leg.refused()
                ? Optional.of(TraceStep.end(
                        NAME,
                        "drops it, because no probe of its sender has lately arrived on " + leg.in(),
                        "run 'fastdp doctor' on both nodes"))
                : Optional.empty();
    }

    private Optional<TraceStep> replyDrop(Leg leg) {
        return guard(leg)
                .or(() -> leg.fault().map(fault -> DecisionSteps.fault(host, fault)))
                .or(() -> filter.ofReply(leg));
    }

    private static TraceStep ofReply(TraceStep end) {
        return new TraceStep(
                end.place(), end.name(), end.verdict(), end.what() + " (the reply)", end.toDo(), end.counter());
    }
}
