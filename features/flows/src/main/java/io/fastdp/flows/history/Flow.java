package io.fastdp.flows.history;

import io.fastdp.policy.explain.Port;
import java.util.function.Predicate;

/** Who connects to whom, at which port. The destination and the port are those behind a Service. Immutable. */
public record Flow(FlowEnd source, FlowEnd destination, Port port) {
    public boolean hasEnd(Predicate<FlowEnd> wanted) {
        return wanted.test(source) || wanted.test(destination);
    }
}
