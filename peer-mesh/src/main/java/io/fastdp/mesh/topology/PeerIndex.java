package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import java.util.Arrays;
import java.util.List;

/**
 * Numbers the peers of a topology, so that route calculation can represent sets of peers as bit sets. The numbers
 * follow the ascending order of peer names, which is the order in which the protocol visits peers.
 */
final class PeerIndex {
    /** What {@link #of(PeerName)} gives for a name that is not in the topology. */
    static final int ABSENT = -1;

    private final List<PeerName> names;
    private final long[] values;
    private final int self;

    private PeerIndex(List<PeerName> names, PeerName self) {
        this.names = names;
        this.values = names.stream().mapToLong(PeerName::value).toArray();
        this.self = of(self);
    }

    static PeerIndex of(Topology topology) {
        return new PeerIndex(
                topology.peers().stream().map(PeerDescription::name).toList(),
                topology.self().name());
    }

    int size() {
        return names.size();
    }

    boolean hasSameNumbersAs(PeerIndex other) {
        return Arrays.equals(values, other.values);
    }

    int self() {
        return self;
    }

    int of(PeerName name) {
        return ofValue(name.value());
    }

    /** The number of the name that has this {@linkplain PeerName#value value}. */
    int ofValue(long value) {
        return Math.max(Arrays.binarySearch(values, value), ABSENT);
    }

    PeerName name(int number) {
        return names.get(number);
    }
}
