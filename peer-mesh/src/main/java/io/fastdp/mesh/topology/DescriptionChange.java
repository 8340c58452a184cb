package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * A delta for topology gossip: how one peer's list of connections has changed since an earlier version of its {@link
 * PeerDescription}. The delta holds the current state of each changed connection, so it can also be applied to any
 * version between the earlier and the new one. Immutable.
 *
 * @param summary the peer, with its new version
 * @param since the earlier version; {@link #WHOLE} if this is a complete description
 * @param removed the peers whose connections have ended
 * @param put the new or changed connections; applying the delta puts them at the end of the list
 */
public record DescriptionChange(PeerSummary summary, long since, List<PeerName> removed, List<ConnectionSummary> put) {
    /** The version of every peer's first description, which has no connections. */
    public static final long WHOLE = 0;

    public DescriptionChange {
        removed = List.copyOf(removed);
        put = ConnectionList.of(put);
    }

    /** The whole description. */
    public static DescriptionChange of(PeerDescription description) {
        return new DescriptionChange(description.summary(), WHOLE, List.of(), description.connections());
    }

    /** The change from version {@code since} to {@code description}, which concerns the connections to {@code changed}. */
    public static DescriptionChange of(PeerDescription description, long since, Set<PeerName> changed) {
        if (since == WHOLE) {
            return of(description);
        }
        List<ConnectionSummary> put = description.connectionsTo(changed::contains);
        Set<PeerName> removed = new TreeSet<>(changed);
        put.forEach(connection -> removed.remove(connection.remote()));
        return new DescriptionChange(description.summary(), since, List.copyOf(removed), put);
    }

    /** The peer's name. */
    public PeerName name() {
        return summary.name();
    }

    /** Whether this change continues the description with that summary. */
    public boolean follows(PeerSummary known) {
        return known.uid().equals(summary.uid())
                && Long.compareUnsigned(since, known.version()) <= 0
                && Long.compareUnsigned(known.version(), summary.version()) < 0;
    }

    /** The new description; empty if it cannot be made from the known one, or would be larger than a mesh. */
    public Optional<PeerDescription> applyTo(PeerDescription known) {
        if (since == WHOLE) {
            return Optional.of(new PeerDescription(summary, put));
        }
        return follows(known.summary())
                ? Optional.of(new PeerDescription(summary, after(known.connections())))
                        .filter(description -> description.connections().size() < Topology.MOST_PEERS)
                : Optional.empty();
    }

    /** One change for this and a later one of the same peer; the later one alone if there is a gap between them. */
    public DescriptionChange then(DescriptionChange later) {
        if (later.since == WHOLE || !later.follows(summary)) {
            return later;
        }
        List<ConnectionSummary> connections = later.after(put);
        Set<PeerName> gone = new TreeSet<>(removed);
        gone.addAll(later.removed);
        connections.forEach(connection -> gone.remove(connection.remote()));
        return connections.size() + gone.size() < Topology.MOST_PEERS
                ? new DescriptionChange(later.summary, since, List.copyOf(gone), connections)
                : later;
    }

    private List<ConnectionSummary> after(List<ConnectionSummary> earlier) {
        Set<PeerName> changed = new HashSet<>(removed);
        put.forEach(connection -> changed.add(connection.remote()));
        return ConnectionList.of(earlier).replacing(changed::contains, put);
    }
}
