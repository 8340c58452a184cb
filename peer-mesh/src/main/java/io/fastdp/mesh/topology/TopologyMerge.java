package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import java.util.Collections;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * The result of merging a received update into the {@link Topology}. Immutable. The caller
 * must act on it:
 *
 * <ul>
 *   <li>Relay the descriptions, taken from {@code topology}, of the {@code received} peers if the update was a
 *       broadcast, or of the {@code improved} peers if it was a neighbour's gossip.
 *   <li>If {@code improved} is not empty, recalculate the routes and look for new peers to dial.
 *   <li>If {@code ownVersionRaised}, gossip this peer's description.
 *   <li>If {@code shortIdLost}, choose another {@code ShortId}.
 *   <li>Remove unreachable peers later.
 * </ul>
 *
 * @param topology the merged topology
 * @param received names of all peers that the update described
 * @param improved names of the peers that were unknown, or whose received description was newer
 * @param ownVersionRaised the update described this peer as it was before a restart, so this peer's version was raised
 *     above the received one
 * @param shortIdLost a peer with a lower name now claims this peer's short id
 */
public record TopologyMerge(
        Topology topology,
        NavigableSet<PeerName> received,
        NavigableSet<PeerName> improved,
        boolean ownVersionRaised,
        boolean shortIdLost) {
    public TopologyMerge {
        received = copy(received);
        improved = copy(improved);
    }

    private static NavigableSet<PeerName> copy(Set<PeerName> names) {
        return Collections.unmodifiableNavigableSet(new TreeSet<>(names));
    }
}
