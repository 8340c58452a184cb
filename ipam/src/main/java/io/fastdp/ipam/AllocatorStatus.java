package io.fastdp.ipam;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Abridged;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import java.net.Inet4Address;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The status of IP address allocation, as shown in the {@code IPAM} object of {@code /report} and on the status pages.
 * Immutable.
 *
 * @param summary one line of the status: {@code ready}, {@code idle}, {@code priming} ...
 * @param paxos the state of the election of the first range owners; present only while the election is pending
 * @param range the allocation range
 * @param defaultSubnet the subnet for requests that name none
 * @param rangeSize the number of addresses in the allocation range
 * @param active how many addresses in this peer's ranges are in use
 * @param entries the ranges and their owners, in address order; a range that wraps around the end of the allocation
 *     range appears twice. Empty until the allocation range has been divided
 * @param pendingClaims the waiting requests for a specific address, in order of arrival
 * @param pendingAllocates the waiting requests for any free address, in order of arrival
 * @param problems problems to show to an operator; Weave Net has no equivalent
 */
public record AllocatorStatus(
        String summary,
        Optional<Paxos> paxos,
        Cidr range,
        Cidr defaultSubnet,
        long rangeSize,
        long active,
        List<Entry> entries,
        List<PendingClaim> pendingClaims,
        List<PendingAllocate> pendingAllocates,
        Problems problems) {
    public AllocatorStatus {
        entries = List.copyOf(entries);
        pendingClaims = List.copyOf(pendingClaims);
        pendingAllocates = List.copyOf(pendingAllocates);
    }

    /** The reason if no address can be handed out: allocation is broken, or no owner of addresses is reachable. */
    public Optional<String> unavailableReason() {
        boolean works = problems.fault().isEmpty() && entries.stream().anyMatch(Entry::known);
        return works ? Optional.empty() : Optional.of(summary);
    }

    /** What a request for an address of this subnet waits for, as a noun phrase. A /32 stands for a claim. */
    public String waitReason(Cidr subnet) {
        if (entries.isEmpty()) {
            return "the first division of the address range: " + summary;
        }
        List<String> unreachable = entries.stream()
                .filter(entry -> !entry.known() && entry.span().overlaps(Span.of(subnet)))
                .map(entry -> PeerId.displayName(entry.peer().toString(), entry.nickName()))
                .distinct()
                .toList();
        String owners = LogMessageFormatter.singleLine(Abridged.join(unreachable, 3));
        if (subnet.size() == 1) {
            return "the owner of " + subnet.address().getHostAddress()
                    + (owners.isEmpty() ? "" : ": " + owners + " cannot be reached");
        }
        return "a free address in " + subnet + ": no reachable node has given one"
                + (owners.isEmpty() ? "" : ", and a part of it belongs to the unreachable " + owners);
    }

    /** The {@link #waitReason} of the latest pending allocation, or else of the latest claim. */
    public Optional<String> pendingReason() {
        return Stream.concat(
                        pendingClaims.stream()
                                .map(each -> new Cidr(each.address().address(), Integer.SIZE)),
                        pendingAllocates.stream().map(PendingAllocate::subnet))
                .reduce((first, last) -> last)
                .map(this::waitReason);
    }

    /** The ring entry that contains an address; empty without a ring, or outside the allocation range. */
    public Optional<Entry> entryOf(Inet4Address address) {
        return entries.stream()
                .filter(entry -> entry.span().contains(Span.of(new Cidr(address, 32))))
                .findFirst();
    }

    /**
     * The election.
     *
     * @param elector whether we vote
     * @param knownNodes how many voters we know
     * @param quorum how many must agree
     */
    public record Paxos(boolean elector, int knownNodes, int quorum) {}

    /**
     * A range of the ring.
     *
     * @param token its first address as text
     * @param size how many addresses it has
     * @param peer the owner
     * @param nickName of the owner, empty if unknown
     * @param known whether the owner is reachable in the mesh; true for this peer
     * @param version the version of the entry, raised by each change
     */
    public record Entry(String token, long size, PeerName peer, String nickName, boolean known, long version) {
        /** Its addresses. */
        public Span span() {
            long first = Span.of(Cidr.parse(token + "/32")).start();
            return new Span(first, first + size);
        }
    }

    /**
     * A pending claim.
     *
     * @param identifier the future owner
     * @param address the claimed address
     */
    public record PendingClaim(String identifier, Cidr address) {}

    /**
     * A pending allocation.
     *
     * @param identifier the future owner
     * @param subnet to take the address from
     */
    public record PendingAllocate(String identifier, Cidr subnet) {
        /** Formats this as in the report. */
        @Override
        public String toString() {
            return identifier + " " + subnet;
        }
    }

    /**
     * Faults and waiting states that an operator should know.
     *
     * @param fault a local fault that stops allocation, such as a full disk; set by the owner of the allocator
     * @param conflicts addresses in use both here and at another peer; one of the two peers owns them
     * @param strays addresses in use here that another peer owns; they have been requested from it
     * @param held how many of our addresses are temporarily withheld from allocation
     * @param abandonedRanges the ranges of rings that were abandoned after a split brain, ours or another
     * @param gone peers declared gone whose space has not been taken over yet
     * @param declaredGone all peers that this peer or another has declared gone
     */
    public record Problems(
            Optional<String> fault,
            List<AddressConflict> conflicts,
            List<AddressConflict> strays,
            long held,
            List<String> abandonedRanges,
            Set<PeerName> gone,
            Set<PeerName> declaredGone) {
        /** No problems. */
        public static final Problems NONE =
                new Problems(Optional.empty(), List.of(), List.of(), 0, List.of(), Set.of(), Set.of());

        public Problems {
            conflicts = List.copyOf(conflicts);
            strays = List.copyOf(strays);
            abandonedRanges = List.copyOf(abandonedRanges);
            gone = Set.copyOf(gone);
        }
    }

    /**
     * An address conflict between two peers.
     *
     * @param identifier its user here
     * @param address the address
     * @param owner the peer that owns it by the ring, perhaps this one
     * @param other the other peer that uses it, or was asked for it
     */
    public record AddressConflict(String identifier, Cidr address, PeerName owner, PeerName other) {
        /** Whether the other peer owns the address, so that this peer must release it. */
        public boolean isOwnedByOther() {
            return other.equals(owner);
        }
    }
}
