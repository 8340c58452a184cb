package io.fastdp.diagnostics.trace;

import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.diagnostics.packetpath.FirewallSimulator.Hook;
import io.fastdp.diagnostics.trace.DirectRoute.Leg;
import io.fastdp.diagnostics.trace.TraceStep.Verdict;

/**
 * Predicts the part of a traced packet's path that is routed directly, from the sender's bridge to the receiver's. Each
 * boolean method returns whether the packet continues. Not thread-safe.
 */
record DirectRoutePredictor(TraceContext context, PathBuilder path, FirewallDropPredictor filter) {
    private static final String NAME = "direct routing";

    /** Says why the packet stays in the tunnel, if direct routing is on. */
    void explainTunnel() {
        context.direct()
                .tunnelled()
                .ifPresent(
                        why -> path.add(TraceStep.decision(NAME, Verdict.PASSES, "leaves it in the tunnel: " + why)));
    }

    /** Follows a frame that the bridge sends towards the tunnel. */
    boolean send(Leg leg) {
        path.add(TraceStep.decision(NAME, Verdict.PASSES, "takes it out of the tunnel"));
        if (!path.passes(filter.at(Hook.EGRESS, "", leg.card(), true))) {
            return false;
        }
        String node = context.agent().owner().map(TraceContext.Owner::nickname).orElse("another node");
        path.pass(leg.card(), true, "routed directly to " + node);
        return path.passes(DecisionSteps.blockedThere(context));
    }

    /** Follows a frame from the underlay to the bridge. */
    boolean receive(Leg leg) {
        path.pass(leg.card(), false, "routed directly from " + context.source().name());
        if (!leg.accepted()) {
            return path.stop(
                    NAME,
                    "drops it, because its node has not announced the source, or has lately sent no probe to "
                            + leg.card(),
                    "run 'fastdp doctor' on both nodes");
        }
        return path.passes(filter.byPort(DirectRoutingResources.PORT));
    }
}
