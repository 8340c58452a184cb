package io.fastdp.flows.history;

import io.fastdp.policy.explain.Port;
import java.util.function.Predicate;

/**
 * The source, destination and port that a group of recorded connections share. For a connection to a Service, the
 * destination and the port are those of the backend. Immutable.
 */
public record RecordedFlow(FlowEnd source, FlowEnd destination, Port port) {
    public boolean hasEnd(Predicate<FlowEnd> wanted) {
        return wanted.test(source) || wanted.test(destination);
    }
}
