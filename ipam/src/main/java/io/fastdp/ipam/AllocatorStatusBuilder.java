package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorStatus.AddressConflict;
import io.fastdp.ipam.AllocatorStatus.Entry;
import io.fastdp.ipam.AllocatorStatus.Paxos;
import io.fastdp.ipam.AllocatorStatus.PendingAllocate;
import io.fastdp.ipam.AllocatorStatus.PendingClaim;
import io.fastdp.ipam.AllocatorStatus.Problems;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds an {@link AllocatorStatus} from the allocator's current state, without changing that state. */
record AllocatorStatusBuilder(
        AllocatorConfig config,
        AddressLedger ledger,
        PeerDirectory peers,
        ElectionDriver election,
        PendingRequests pending) {
    AllocatorStatus status(Map<Long, PeerName> clashing, List<String> losing, RangeTakeover takeover) {
        List<AddressConflict> strays = ledger.strays().stream()
                .filter(address -> !clashing.containsKey(address))
                .map(address -> clash(address, Optional.empty()))
                .toList();
        List<AddressConflict> clashes = new ArrayList<>();
        clashing.forEach((address, other) -> clashes.add(clash(address, Optional.of(other))));
        return new AllocatorStatus(
                summary(),
                paxos(),
                config.range(),
                config.defaultSubnet(),
                config.universe().size(),
                ledger.space().used(),
                entries(),
                pending.claims().stream()
                        .map(waiting -> new PendingClaim(
                                waiting.claim().identifier(), waiting.claim().address()))
                        .toList(),
                pending.allocates().stream().map(this::pendingAllocate).toList(),
                new Problems(
                        Optional.empty(),
                        clashes,
                        strays,
                        ledger.held(),
                        losing,
                        takeover.unclaimed(),
                        takeover.departedPeers().declared()));
    }

    private PendingAllocate pendingAllocate(AllocatorEvent.Allocate waiting) {
        return new PendingAllocate(waiting.identifier(), waiting.subnet().orElse(config.defaultSubnet()));
    }

    private AddressConflict clash(long address, Optional<PeerName> other) {
        String identifier = ledger.assignments().ownerOf(address).orElse("");
        Cidr cidr = ledger.assignments().addressesOf(identifier, Span.ofAddress(address)).stream()
                .findFirst()
                .orElseGet(() -> new Cidr(Ipv4.ofLong(address), config.range().prefixLength()));
        PeerName owner = ledger.ring().ownerOf(address).orElse(PeerName.UNKNOWN);
        return new AddressConflict(identifier, cidr, owner, other.orElse(owner));
    }

    private List<Entry> entries() {
        return ledger.ring().segments().stream()
                .map(segment -> new Entry(
                        Ipv4.format(segment.span().start()),
                        segment.span().size(),
                        segment.entry().peer(),
                        peers.nickName(segment.entry().peer()),
                        peers.isReachable(segment.entry().peer()),
                        segment.entry().version()))
                .toList();
    }

    private Optional<Paxos> paxos() {
        return election.isAwaiting()
                ? Optional.of(new Paxos(election.votes(), election.known(), election.quorum()))
                : Optional.empty();
    }

    private String summary() {
        if (!ledger.ring().isEmpty()) {
            boolean reachable = ledger.ring().entries().stream().anyMatch(entry -> peers.isReachable(entry.peer()));
            if (!reachable) {
                return "all IP ranges owned by unreachable peers - use 'rmpeer' if they are dead";
            }
            return pending.allocates().isEmpty() ? "ready" : "waiting for IP(s) to become available";
        }
        if (!election.isAwaiting()) {
            return "idle";
        }
        return election.votes()
                ? "awaiting consensus (quorum: " + election.quorum() + ", known: " + election.known() + ")"
                : "priming";
    }
}
