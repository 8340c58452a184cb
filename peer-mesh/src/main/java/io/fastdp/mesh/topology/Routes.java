package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The unicast next hops and broadcast trees of the local peer, calculated from one topology.
 * Immutable and thread-safe; each table is calculated on first use and cached.
 *
 * <p>There are two sets of routes. Data packets use only connections that both ends report as established. Gossip uses
 * every connection that the sending end reports; the methods for these routes have {@code All} in their names.
 */
public final class Routes {
    private final Adjacency adjacency;
    private final RoutingView established;
    private final RoutingView all;

    private Routes(Adjacency adjacency) {
        this(adjacency, RoutingView.established(adjacency), RoutingView.all(adjacency));
    }

    private Routes(Adjacency adjacency, RoutingView established, RoutingView all) {
        this.adjacency = adjacency;
        this.established = established;
        this.all = all;
    }

    /** The routes of {@code topology}'s own peer. */
    public static Routes of(Topology topology) {
        return new Routes(new Adjacency(topology, null));
    }

    /** The same as {@link #of}, but far cheaper if the topology has the same peers and few other descriptions. */
    public Routes next(Topology topology) {
        return new Routes(new Adjacency(topology, adjacency));
    }

    /**
     * The routes that another peer calculates from the same topology; far cheaper than {@link #of}.
     *
     * @throws IllegalArgumentException the peer is not in the topology
     */
    public Routes at(PeerName peer) {
        return new Routes(adjacency, established.at(peer), all.at(peer));
    }

    /** The other peers with which {@code peer} exchanges no data directly, ascending; none in a full mesh. */
    public List<PeerName> notAdjacentTo(PeerName peer) {
        return established.notAdjacentTo(peer);
    }

    /** Those of them that this peer {@link #reaches}, which are far fewer while a large mesh forms. */
    public List<PeerName> reachedButNotAdjacentTo(PeerName peer) {
        return established.reachedButNotAdjacentTo(peer);
    }

    /** The neighbour to which data for {@code destination} goes; empty if it is unreachable or this peer itself. */
    public Optional<PeerName> unicast(PeerName destination) {
        return established.nextHop(destination);
    }

    /** The neighbour to which gossip for {@code destination} goes; empty if it is unreachable or this peer itself. */
    public Optional<PeerName> unicastAll(PeerName destination) {
        return all.nextHop(destination);
    }

    /** Whether data reaches {@code destination}; true for this peer itself. */
    public boolean reaches(PeerName destination) {
        return established.reaches(destination);
    }

    /**
     * Whether only one end of some connection reports it as established. That is so while a connection starts or ends,
     * and from the death of a peer's process until the mesh removes that peer.
     */
    public boolean hasOneSidedConnection() {
        return established.hasOneSidedConnection();
    }

    /** The neighbours to which this peer passes a data broadcast that began at {@code source}, ascending. */
    public List<PeerName> broadcast(PeerName source) {
        return established.broadcast(source);
    }

    /** The neighbours to which this peer passes a gossip broadcast that began at {@code source}, ascending. */
    public List<PeerName> broadcastAll(PeerName source) {
        return all.broadcast(source);
    }

    /** Every destination of {@link #unicast} with its next hop; {@link PeerName#UNKNOWN} for this peer itself. */
    public NavigableMap<PeerName, PeerName> unicastTable() {
        return established.nextHops();
    }

    /** Every destination of {@link #unicastAll} with its next hop; {@link PeerName#UNKNOWN} for this peer itself. */
    public NavigableMap<PeerName, PeerName> unicastAllTable() {
        return all.nextHops();
    }

    /**
     * Chooses neighbours for a gossip: about 2 log2 of the number of peers, more likely those that lead to many others.
     *
     * @param excluded the sender when relaying, else this peer
     * @param random source of the choice
     * @return distinct neighbours in the order in which they were drawn
     */
    public List<PeerName> randomNeighbours(PeerName excluded, RandomGenerator random) {
        return GossipTargets.choose(all.nextHops(), excluded, random);
    }
}
