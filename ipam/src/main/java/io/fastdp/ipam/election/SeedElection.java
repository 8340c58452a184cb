package io.fastdp.ipam.election;

import io.fastdp.mesh.peer.PeerName;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Elects the seed peers, among which the IP allocation range is first divided, once in the life of a cluster. The
 * algorithm is single-value Paxos over gossip. Each node (one run of a peer) states its claims: the proposal that it
 * has promised and the one that it has accepted. Every peer gossips the claims of all nodes that it knows.
 *
 * <p>This class does no I/O and is not thread-safe. After each change the caller saves {@link #ballot}, this peer's own
 * claims, and then broadcasts {@link #claims}. The caller proposes again periodically until there is a consensus.
 *
 * <p>The rules and messages are those of Weave Net, whose peers may take part. Where Weave Net's rules allow two
 * different results, this class is stricter:
 *
 * <ul>
 *   <li>A quorum counts peers, not nodes: a peer that restarts repeatedly still has one vote.
 *   <li>Consensus requires that a quorum accepted the same proposal. The same value accepted in different rounds is not
 *       enough, because another quorum may have chosen another value between the rounds.
 *   <li>A proposer adopts the newest value that it knows to be accepted, even by a node outside its quorum. That is
 *       always safe, and necessary if a peer of the quorum has lost its saved ballot.
 * </ul>
 *
 * <p>There is at most one consensus if a quorum is more than half of the peers and restarted peers restore their
 * ballots. A peer that lost its ballot endangers this only if it is the only peer that two quorums have in common.
 */
public final class SeedElection {
    /**
     * More nodes than any cluster has, and fewer than fit into a message; further ones come from a faulty peer and are
     * ignored.
     */
    static final int MAX_NODES = 9_000;

    private final NodeId voter;
    /** Differs from {@link #voter} after a restart: a ballot restored from a backup must not repeat a proposal. */
    private final NodeId proposer;

    private final NavigableMap<NodeId, PaxosClaims> claims = new TreeMap<>();
    private int quorum;

    private SeedElection(NodeId voter, NodeId proposer) {
        this.voter = voter;
        this.proposer = proposer;
    }

    /** The election as seen by a peer that has never voted. */
    public static SeedElection open(NodeId self) {
        return new SeedElection(self, self);
    }

    /** Resumes the election after a restart: the peer keeps its claims, and proposes under its new uid. */
    public static SeedElection resume(Ballot ballot, NodeId self) {
        if (!ballot.voter().name().equals(self.name())) {
            throw new IllegalArgumentException("the ballot of " + ballot.voter() + " is not one of " + self);
        }
        SeedElection election = new SeedElection(ballot.voter(), self);
        election.claims.put(ballot.voter(), ballot.claims());
        return election;
    }

    /** How many peers, ourselves included, must agree; 0 until {@link #require} was called. */
    public int quorum() {
        return quorum;
    }

    /**
     * Says how many peers must agree, ourselves included: more than half of those expected. Until then there is no
     * proposal and no consensus here. It may be raised later, but not lowered, since a smaller number of others could
     * then agree on something else; a lower one is ignored.
     */
    public void require(int peers) {
        if (peers < 1) {
            throw new IllegalArgumentException("a quorum of " + peers + " is invalid");
        }
        quorum = Math.max(quorum, peers);
    }

    /** How many peers are known to take part. */
    public int known() {
        return names(claims.keySet()).size();
    }

    /** All claims known, to be gossiped; empty until a node has made one. An unmodifiable copy. */
    public Map<NodeId, PaxosClaims> claims() {
        return Collections.unmodifiableMap(new TreeMap<>(claims));
    }

    /** Our own claims, to be saved before they are broadcast. */
    public Ballot ballot() {
        return new Ballot(voter, own());
    }

    /** Merges the claims that another peer knows, and returns whether anything was new. */
    public boolean merge(Map<NodeId, PaxosClaims> received) {
        boolean changed = false;
        for (Map.Entry<NodeId, PaxosClaims> entry : received.entrySet()) {
            PaxosClaims before = claims.get(entry.getKey());
            if (before == null && claims.size() >= MAX_NODES) {
                continue;
            }
            PaxosClaims after = before == null ? entry.getValue() : before.merge(entry.getValue());
            changed |= !after.equals(before);
            claims.put(entry.getKey(), after);
        }
        return changed;
    }

    /**
     * Makes a proposal that outranks all known ones, and goes as far with it as possible; that is all the way if a
     * quorum is one peer.
     *
     * @throws IllegalStateException before {@link #require}
     */
    public void propose() {
        if (quorum == 0) {
            throw new IllegalStateException("cannot propose: the quorum is not known");
        }
        long highest = highestRound();
        if (highest + 1 != 0) {
            claims.put(voter, own().promising(new ProposalId(highest + 1, proposer)));
        }
        think();
    }

    /** Updates our own claims after a merge; returns whether they changed. */
    public boolean think() {
        PaxosClaims before = own();
        PaxosClaims after = promise(before);
        boolean ours = !after.promise().isNone() && after.promise().proposer().equals(proposer);
        if (ours && !after.accepted().equals(after.promise())) {
            after = request(after);
        }
        after = accept(after);
        if (after.equals(before)) {
            return false;
        }
        claims.put(voter, after);
        return true;
    }

    /** The peers that share the ring, as accepted by a quorum; each once, ascending. Empty while there are none. */
    public Optional<List<PeerName>> consensus() {
        if (quorum == 0) {
            return Optional.empty();
        }
        Map<PaxosClaims, Set<PeerName>> votes = new HashMap<>();
        claims.forEach((node, claimed) -> {
            if (claimed.hasAccepted()) {
                PaxosClaims vote = PaxosClaims.NONE.accepting(claimed.accepted(), claimed.acceptedValue());
                votes.computeIfAbsent(vote, ignored -> new HashSet<>()).add(node.name());
            }
        });
        return votes.entrySet().stream()
                .filter(vote -> vote.getValue().size() >= quorum)
                .map(Map.Entry::getKey)
                .max((a, b) -> a.accepted().compareTo(b.accepted()))
                .map(vote -> vote.acceptedValue().peers());
    }

    private PaxosClaims own() {
        return claims.getOrDefault(voter, PaxosClaims.NONE);
    }

    /** Promises the newest proposal known. */
    private PaxosClaims promise(PaxosClaims own) {
        PaxosClaims result = own;
        for (PaxosClaims other : claims.values()) {
            result = other.promise().isNewerThan(result.promise()) ? result.promising(other.promise()) : result;
        }
        return result;
    }

    /** Carries our own proposal on once a quorum has promised it. */
    private PaxosClaims request(PaxosClaims own) {
        Set<PeerName> promised = new HashSet<>();
        claims.forEach((node, claimed) -> {
            if (claimed.promise().equals(own.promise())) {
                promised.add(node.name());
            }
        });
        promised.add(voter.name());
        return promised.size() < quorum ? own : own.accepting(own.promise(), value(own.promise()));
    }

    private AcceptedValue value(ProposalId proposal) {
        PaxosClaims newest = PaxosClaims.NONE;
        for (PaxosClaims other : claims.values()) {
            boolean better = other.hasAccepted() && other.accepted().isNewerThan(newest.accepted());
            newest = better && proposal.isNewerThan(other.accepted()) ? other : newest;
        }
        return newest.hasAccepted()
                ? newest.acceptedValue()
                : new AcceptedValue(List.copyOf(names(claims.keySet())), proposal);
    }

    /** Accepts the promised proposal if another node has. */
    private PaxosClaims accept(PaxosClaims own) {
        if (own.promise().isNone() || own.accepted().equals(own.promise())) {
            return own;
        }
        for (PaxosClaims other : claims.values()) {
            if (other.hasAccepted() && other.accepted().equals(own.promise())) {
                return own.accepting(other.accepted(), other.acceptedValue());
            }
        }
        return own;
    }

    private long highestRound() {
        long highest = 0;
        for (PaxosClaims claimed : claims.values()) {
            highest = higher(
                    highest,
                    higher(claimed.promise().round(), claimed.accepted().round()));
        }
        return highest;
    }

    private static long higher(long a, long b) {
        return Long.compareUnsigned(a, b) >= 0 ? a : b;
    }

    private static Set<PeerName> names(Set<NodeId> nodes) {
        Set<PeerName> names = new TreeSet<>();
        nodes.forEach(node -> names.add(node.name()));
        return names;
    }
}
