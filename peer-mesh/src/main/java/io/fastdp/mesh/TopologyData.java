package io.fastdp.mesh;

import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.Topology;
import io.fastdp.mesh.wire.TopologyCodec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Peers to be described to a neighbour. Only their names are queued; each is encoded with its description of that
 * moment (mesh protocol, section 10.4). The same datum goes to several neighbours, so its last encoding is kept.
 */
final class TopologyData implements GossipData {
    private final Set<PeerName> names;
    private final Supplier<Topology> topology;
    private final Predicate<PeerName> toldOtherwise;
    private @Nullable TopologyData brief;
    private @Nullable Topology encodedFrom;
    private List<byte[]> encoding = List.of();

    /** @param toldOtherwise the peers of which neighbours that compare states hear on another channel */
    TopologyData(Set<PeerName> names, Supplier<Topology> topology, Predicate<PeerName> toldOtherwise) {
        this.toldOtherwise = toldOtherwise;
        this.names = Set.copyOf(names);
        this.topology = topology;
    }

    @Override
    @SuppressWarnings(
            "ReferenceEquality") // an unchanged topology is the same object; comparing contents would cost more
    public List<byte[]> encode() {
        Topology now = topology.get();
        if (encodedFrom != now) {
            encoding = TopologyCodec.encodeSplit(now.describe(names));
            encodedFrom = now;
        }
        return encoding;
    }

    @Override
    public GossipData merge(GossipData later) {
        TopologyData other = (TopologyData) later;
        if (names.containsAll(other.names)) {
            return this;
        }
        Set<PeerName> union = new TreeSet<>(names);
        union.addAll(other.names);
        return new TopologyData(union, topology, toldOtherwise);
    }

    @Override
    public Optional<GossipData> brief(PeerName source) {
        if (brief == null) {
            brief = new TopologyData(
                    names.stream().filter(toldOtherwise.negate()).collect(Collectors.toSet()), topology, toldOtherwise);
        }
        return brief.names.isEmpty() ? Optional.empty() : Optional.of(brief);
    }
}
