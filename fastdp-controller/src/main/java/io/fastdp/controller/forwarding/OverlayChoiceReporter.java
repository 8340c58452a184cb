package io.fastdp.controller.forwarding;

import io.fastdp.controller.forwarding.Effect.Log.Level;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourConnection.Carrier;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Turns changes of the overlay that a connection uses into effects. Pure. */
final class OverlayChoiceReporter {
    private OverlayChoiceReporter() {}

    /** Reports the overlays that were chosen to the mesh and the log. */
    static Transition withChoices(NeighbourPaths before, Transition step) {
        NeighbourPaths links = step.next().links();
        if (links.forwardsLike(before)) {
            return step; // the usual case, at every heartbeat
        }
        List<Effect> effects = new ArrayList<>(step.effects());
        for (NeighbourConnection after : links.changedSince(before)) {
            Optional<NeighbourConnection> old = before.connection(after.connection());
            Carrier is = links.carrier(after);
            Optional<FallbackReason> fallback = links.whyNotFastdp(after);
            boolean changed = is != old.map(before::carrier).orElse(Carrier.NONE);
            if (is != Carrier.NONE && (changed || isKnownNow(old.flatMap(before::whyNotFastdp), fallback))) {
                String why = fallback.map(it -> " (" + it.text() + ")").orElse("");
                effects.add(
                        new Effect.Log(Level.INFO, "overlay_switch ->[" + after.peer() + "] using " + is.text() + why));
            }
            boolean wasUp =
                    old.filter(neighbour -> neighbour.carrier() != Carrier.NONE).isPresent();
            if (after.carrier() != Carrier.NONE && !wasUp) {
                effects.add(new Effect.Establish(after.connection(), after.peer()));
            }
            if (after.hasNoUsableOverlay()
                    && !old.filter(NeighbourConnection::hasNoUsableOverlay).isPresent()) {
                effects.add(new Effect.Fail(
                        after.connection(),
                        "no working forwarders (fastdp: "
                                + after.whyNotFastdp().map(FallbackReason::text).orElse("") + "; sleeve: "
                                + after.sleeve().reason() + ")"));
            }
        }
        return new Transition(step.next(), effects);
    }

    /**
     * Whether the fast datapath was merely unverified before, and now has a specific fallback reason that an operator
     * may fix.
     */
    private static boolean isKnownNow(Optional<FallbackReason> before, Optional<FallbackReason> now) {
        return before.filter(it -> it.kind() == FallbackReason.Kind.UNPROVED).isPresent()
                && now.filter(it -> it.kind() != FallbackReason.Kind.UNPROVED).isPresent();
    }
}
