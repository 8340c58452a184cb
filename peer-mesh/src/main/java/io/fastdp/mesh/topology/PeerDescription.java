package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;

/**
 * A peer with its connections, the unit of topology gossip. Immutable.
 *
 * @param summary the peer itself
 * @param connections in the order in which the peer gave them
 */
public record PeerDescription(PeerSummary summary, List<ConnectionSummary> connections) {
    public PeerDescription {
        connections = ConnectionList.of(connections);
    }

    /** A peer of which only the name is known. */
    public static PeerDescription placeholder(PeerName name) {
        return new PeerDescription(PeerSummary.placeholder(name), List.of());
    }

    /** The peer's name. */
    public PeerName name() {
        return summary.name();
    }

    /** The connection that this peer describes to {@code remote}. */
    public Optional<ConnectionSummary> connectionTo(PeerName remote) {
        int index = packed().find(remote);
        return index < 0 ? Optional.empty() : Optional.of(connections.get(index));
    }

    /** The connections to the {@code wanted} peers. If they are few, this is much cheaper than filtering all. */
    public List<ConnectionSummary> connectionsTo(Predicate<PeerName> wanted) {
        return packed().replacing(wanted.negate(), List.of());
    }

    /**
     * Passes on the connections to the {@code wanted} peers that were removed or added since an earlier description. A
     * connection that has changed, or that has moved within the list, is both.
     */
    @SuppressWarnings("ReferenceEquality") // an unchanged list is shared
    public void forEachChangeSince(
            PeerDescription before,
            Predicate<PeerName> wanted,
            Consumer<ConnectionSummary> removed,
            Consumer<ConnectionSummary> added) {
        if (connections != before.connections) {
            packed().forEachChangeSince(before.packed(), before.passing(wanted, removed), passing(wanted, added));
        }
    }

    private IntConsumer passing(Predicate<PeerName> wanted, Consumer<ConnectionSummary> action) {
        return index -> {
            if (wanted.test(packed().remote(index))) {
                action.accept(connections.get(index));
            }
        };
    }

    /** How many of the connections are established. */
    public int establishedCount() {
        return packed().establishedCount();
    }

    ConnectionList packed() {
        return ConnectionList.of(connections);
    }

    PeerDescription with(PeerSummary newSummary) {
        return new PeerDescription(newSummary, connections);
    }

    PeerDescription without(PeerName remote) {
        return new PeerDescription(summary, packed().replacing(remote::equals, List.of()));
    }

    /** Adds the connection, in place of one to the same peer. */
    PeerDescription with(ConnectionSummary connection) {
        return new PeerDescription(summary, packed().replacing(connection.remote()::equals, List.of(connection)));
    }
}
