package io.fastdp.netlink.conntrack;

import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalInt;

/** A pattern that matches conntrack tuples; absent fields match any value. Immutable. */
public record TuplePattern(
        Optional<InetAddress> source, Optional<InetAddress> destination, OptionalInt protocol, OptionalInt sourcePort) {
    public static final TuplePattern ANY =
            new TuplePattern(Optional.empty(), Optional.empty(), OptionalInt.empty(), OptionalInt.empty());

    public TuplePattern from(InetAddress address) {
        return new TuplePattern(Optional.of(address), destination, protocol, sourcePort);
    }

    public TuplePattern to(InetAddress address) {
        return new TuplePattern(source, Optional.of(address), protocol, sourcePort);
    }

    public TuplePattern protocol(int number) {
        return new TuplePattern(source, destination, OptionalInt.of(number), sourcePort);
    }

    public TuplePattern fromPort(int port) {
        return new TuplePattern(source, destination, protocol, OptionalInt.of(port));
    }

    /** Whether a tuple matches. */
    public boolean matches(ConnectionTuple tuple) {
        return fits(source, tuple.source())
                && fits(destination, tuple.destination())
                && fits(protocol, tuple.protocol())
                && fits(sourcePort, tuple.sourcePort());
    }

    private static boolean fits(Optional<InetAddress> wanted, InetAddress found) {
        return wanted.isEmpty() || wanted.get().equals(found);
    }

    private static boolean fits(OptionalInt wanted, int found) {
        return wanted.isEmpty() || wanted.getAsInt() == found;
    }
}
