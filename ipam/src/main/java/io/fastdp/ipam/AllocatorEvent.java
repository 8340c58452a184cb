package io.fastdp.ipam;

import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.gossip.AllocationMessage;
import io.fastdp.ipam.gossip.AllocationState;
import io.fastdp.mesh.peer.PeerName;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An input to the IP address allocator: a client request, a message from a peer, a container event or a timer tick.
 * Immutable.
 */
public sealed interface AllocatorEvent {
    /** A request of a client. Its number comes back in the {@link AllocatorEffect.Reply}. */
    sealed interface Request extends AllocatorEvent {
        /** The number of a request that gets no reply. */
        long NO_REPLY = 0;

        /**
         * The number of this request, chosen by the caller: different from those of all pending requests, or
         * {@link #NO_REPLY}.
         */
        long request();
    }

    /**
     * Requests any free address.
     *
     * @param identifier the future owner
     * @param subnet to take it from; the default subnet if absent
     * @param container whether the identifier is a container whose lifecycle is tracked
     */
    record Allocate(long request, String identifier, Optional<Cidr> subnet, boolean container) implements Request {}

    /**
     * Requests one specific address. Addresses found in use at startup are claimed with {@link Request#NO_REPLY}.
     *
     * @param identifier the future owner; {@code _} records the address under its own text
     * @param address with its prefix length
     * @param container whether the identifier is a container whose lifecycle is tracked
     * @param noErrorOnUnknown whether success is reported even if the peer that owns the address cannot be asked yet
     */
    record Claim(long request, String identifier, Cidr address, boolean container, boolean noErrorOnUnknown)
            implements Request {}

    /**
     * Releases one address.
     *
     * @param identifier its owner
     * @param address the address
     */
    record Free(long request, String identifier, Inet4Address address) implements Request {}

    /**
     * Releases all addresses of an identifier.
     *
     * @param identifier their owner
     */
    record Delete(long request, String identifier) implements Request {}

    /** Asks for the addresses of an identifier in a subnet; without one, in the default subnet. */
    record Lookup(long request, String identifier, Optional<Cidr> subnet) implements Request {}

    /**
     * Requests one page of the list of all identifiers and their addresses.
     *
     * @param from where the page begins: the empty string, or {@link AllocatorReply.Listing#next} of the previous page
     */
    record ListPart(long request, String from) implements Request {}

    /** Requests one {@link AllocatorReply.Listing} of all containers whose lifecycle is tracked. */
    record ListContainers(long request) implements Request {}

    /**
     * Reports whether a container runs. A tracked container loses its addresses when it is reported as stopped again
     * after a grace period. Time alone releases nothing, because the container may have restarted unobserved.
     */
    record ContainerObserved(long request, String identifier, boolean running) implements Request {}

    /** Waits until there is a ring. */
    record Prime(long request) implements Request {}

    /**
     * Takes over the space of a dead peer immediately, at an operator's request.
     *
     * @param peer name or nickname
     */
    record TakeOver(long request, String peer) implements Request {}

    /** Transfers all our space to another peer and shuts the allocator down. Later requests are cancelled. */
    record HandOver(long request) implements Request {}

    /**
     * An operator or Kubernetes declares a peer permanently gone. Its space is taken over as soon as that is safe: by
     * one peer only, after all others have sent their copy of the ring.
     *
     * @param peer name or nickname
     * @param remaining the peers that exist according to the same source; empty if unknown
     */
    record PeerDeclaredGone(long request, String peer, Set<PeerName> remaining) implements Request {}

    /**
     * The first event.
     *
     * @param saved the saved state; the allocator ignores it if it is for another peer or range
     * @param outdated whether it may be older than the last write, for example because it comes from a backup
     */
    record Start(Optional<AllocatorSnapshot> saved, boolean outdated) implements AllocatorEvent {}

    /**
     * The saved ring is being compared with those of other peers, or no longer. Meanwhile, no free address is assigned or
     * given away.
     */
    record ComparingRing(boolean inProgress) implements AllocatorEvent {}

    /** The timer tick, every five seconds. */
    record Tick() implements AllocatorEvent {}

    /**
     * The caller of a request has disconnected or given up.
     *
     * @param request the number of a request, perhaps answered by now
     */
    record CallerGone(long request) implements AllocatorEvent {}

    /**
     * The number of peers to expect in the election, derived from the connection targets that are still being tried.
     *
     * @param peers ourselves included
     */
    record PeersExpected(int peers) implements AllocatorEvent {}

    /**
     * Replaces the networks whose addresses this peer must not hand out, such as the Service ranges of Kubernetes.
     * Addresses that are in use stay so. Neither saved nor sent to peers.
     *
     * @param networks all excluded networks; they may overlap, and reach beyond the allocation range
     */
    record NetworksExcluded(List<Cidr> networks) implements AllocatorEvent {}

    /**
     * Sets the network whose addresses are given out only on a claim. Neither saved nor sent to peers.
     *
     * @param holders describes who has an address without the allocator, so that it cannot be claimed. It lists only the
     *     changes since the last event, and is empty for an address that has become free.
     */
    record FixedRangeChanged(Cidr range, Map<Inet4Address, Optional<String>> holders) implements AllocatorEvent {}

    /** For this long after its release, an address is allocated only if this peer has no other. Neither saved nor sent. */
    record ReuseDelayed(Duration delay) implements AllocatorEvent {}

    /**
     * The peers that the mesh can reach.
     *
     * @param peers all reachable peers, with or without this one
     */
    record PeersReachable(Set<PeerName> peers) implements AllocatorEvent {}

    /**
     * The peers that run Weave Net, as far as the mesh knows. They never replace their ring with another one.
     *
     * @param peers all such peers, also unreachable ones
     */
    record WeaveNetPeers(Set<PeerName> peers) implements AllocatorEvent {}

    /** The nicknames that this node knew before its restart. It follows {@link Start}. */
    record NickNamesRestored(Map<PeerName, String> nickNames) implements AllocatorEvent {}

    /**
     * A peer's state arrived in a broadcast or in periodic gossip.
     *
     * @param source the sender of a broadcast; empty for other gossip. The content may come from a peer that relayed it
     * @param state the content
     */
    record StateReceived(Optional<PeerName> source, AllocationState state) implements AllocatorEvent {}

    /**
     * A unicast message arrived.
     *
     * @param source the sender
     * @param message the content
     */
    record MessageReceived(PeerName source, AllocationMessage message) implements AllocatorEvent {}
}
