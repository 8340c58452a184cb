package io.fastdp.controller.forwarding;

import io.fastdp.odp.Action;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of applying one event to the forwarding state. Immutable.
 *
 * @param next the new state
 * @param effects actions to carry out, in order
 */
public record Transition(ForwardingState next, List<Effect> effects) {
    /** Copies the effects. */
    public Transition {
        effects = List.copyOf(effects);
    }

    /** The same step with other effects before its own. */
    Transition after(List<Effect> first) {
        List<Effect> all = new ArrayList<>(first);
        all.addAll(effects);
        return new Transition(next, all);
    }

    /** A step without effects. */
    static Transition to(ForwardingState next) {
        return new Transition(next, List.of());
    }

    /** A step with one effect. */
    static Transition to(ForwardingState next, Effect effect) {
        return new Transition(next, List.of(effect));
    }

    /** A step that sends a frame, or drops it if there are no actions. */
    static Transition sending(ForwardingState next, MissedFrame frame, List<Action> actions) {
        return actions.isEmpty() ? to(next) : to(next, new Effect.SendFrame(frame, actions));
    }
}
