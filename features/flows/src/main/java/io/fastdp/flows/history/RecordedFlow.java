package io.fastdp.flows.history;

import io.fastdp.policy.explain.Port;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The source, destination and port that a group of recorded connections share. For a connection to a Service, the
 * destination and the port are those of the backend. Immutable.
 */
public record RecordedFlow(FlowEnd source, FlowEnd destination, Port port) {
    public boolean hasEnd(Predicate<FlowEnd> wanted) {
        return wanted.test(source) || wanted.test(destination);
    }

    /** A merge of all nodes' histories calls this millions of times, and the generated method is several times slower. */
    @Override
    public int hashCode() {
        return ((source.hashCode() * 8191 + destination.hashCode()) * 8191 + port.port()) * 31 + port.protocol();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RecordedFlow that
                && port.port() == that.port.port()
                && port.protocol() == that.port.protocol()
                && source.equals(that.source)
                && destination.equals(that.destination);
    }
}
