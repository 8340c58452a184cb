package io.fastdp.ipam;

import io.fastdp.ipam.SeedMode.Consensus;
import io.fastdp.ipam.SeedMode.Observer;
import io.fastdp.ipam.election.Ballot;
import io.fastdp.ipam.election.NodeId;
import io.fastdp.ipam.election.PaxosClaims;
import io.fastdp.ipam.election.SeedElection;
import io.fastdp.mesh.peer.PeerName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the Paxos election that chooses the peers among which the IP allocation range is first divided. The election
 * starts with the first request for an address. It ends as soon as this peer has a ring, the map of which peer owns
 * which part of the range.
 */
final class ElectionDriver {
    /** The longest backoff between two proposals, in ticks. */
    private static final int MAX_BACKOFF = 16;

    private final AllocatorConfig config;
    private final AddressLedger ledger;
    private final AllocatorOutbox outbox;
    private SeedElection election;
    private Optional<Ballot> ballot = Optional.empty();
    private int expected = 1;
    private boolean awaiting;
    private boolean changed;
    private int backoff = 1;
    private int ticksSinceProposal;
    private boolean heardSinceProposal;

    ElectionDriver(AllocatorConfig config, AddressLedger ledger, AllocatorOutbox outbox) {
        this.config = config;
        this.ledger = ledger;
        this.outbox = outbox;
        this.election = SeedElection.open(node());
    }

    private NodeId node() {
        return new NodeId(config.self().name(), config.uid());
    }

    boolean votes() {
        return config.mode() instanceof Consensus;
    }

    private boolean observes() {
        return config.mode() instanceof Observer;
    }

    /** Whether a request here waits for the first ring. */
    boolean isAwaiting() {
        return awaiting && ledger.ring().isEmpty();
    }

    int quorum() {
        return election.quorum();
    }

    int known() {
        return election.known();
    }

    Map<NodeId, PaxosClaims> claims() {
        return election.claims();
    }

    Optional<Ballot> ballot() {
        return ballot;
    }

    /** Resumes the election with the votes saved before a restart. */
    void resume(Ballot saved) {
        if (votes() && saved.voter().name().equals(config.self().name())) {
            election = SeedElection.resume(saved, node());
            ballot = Optional.of(saved);
        }
    }

    void expect(int peers) {
        expected = Math.max(1, peers);
    }

    /** Whether the claims have changed since the last call. */
    boolean takeChanged() {
        boolean was = changed;
        changed = false;
        return was;
    }

    /** Starts the election, unless it is running or a ring exists. */
    void need() {
        if (awaiting || !ledger.ring().isEmpty()) {
            return;
        }
        awaiting = true;
        push();
    }

    /**
     * Tries again while there is no ring. A new proposal cancels the previous one, so the backoff doubles while votes
     * still arrive. Otherwise peers that answer slowly would never finish a round.
     */
    void tick() {
        if (!isAwaiting() || ++ticksSinceProposal < backoff) {
            return;
        }
        if (heardSinceProposal) {
            backoff = Math.min(2 * backoff, MAX_BACKOFF);
        }
        ticksSinceProposal = 0;
        heardSinceProposal = false;
        push();
    }

    private void push() {
        requireQuorum();
        if (votes()) {
            election.propose();
            claimed();
            conclude();
        } else if (observes()) {
            outbox.broadcast();
        }
    }

    private void requireQuorum() {
        int stated = config.mode() instanceof Consensus consensus ? consensus.peers() : 0;
        if (stated > 0) {
            election.require(stated / 2 + 1);
            return;
        }
        int quorum = expected / 2 + 1;
        if (quorum > election.quorum()) {
            outbox.info("Assuming quorum size of " + quorum);
            election.require(quorum);
        }
    }

    /** Merges the Paxos claims of other peers. */
    void merge(Map<NodeId, PaxosClaims> received) {
        if (!votes() || !ledger.ring().isEmpty()) {
            return;
        }
        requireQuorum();
        if (election.merge(received)) {
            changed = true;
            heardSinceProposal = true;
            if (election.think()) {
                claimed();
            }
            conclude();
        }
    }

    private void claimed() {
        ballot = Optional.of(election.ballot());
        changed = true;
        outbox.broadcast();
    }

    private void conclude() {
        election.consensus().ifPresent(seedPeers -> {
            outbox.debug(() -> "Paxos consensus: " + seedPeers);
            found(seedPeers);
        });
    }

    /** Divides the allocation range among these peers. */
    void found(Collection<PeerName> seedPeers) {
        ledger.adopt(ledger.ring().divide(seedPeers));
        outbox.info(config.range() + " is divided among " + ledger.ring().seeds());
        outbox.broadcast();
        awaiting = false;
    }

    /** Ends the election: there is a ring. */
    void end() {
        awaiting = false;
        ballot = Optional.empty();
    }

    /** Whether we accepted these seed peers in this election, so that our share of the ring has never been in use. */
    boolean accepted(List<PeerName> seedPeers) {
        return ballot.map(vote -> vote.claims().acceptedValue().peers().equals(seedPeers))
                .orElse(false);
    }
}
