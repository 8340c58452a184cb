package io.fastdp.ipam.ring;

import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.mesh.peer.PeerName;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The decision which address ring (map of range owners) survives a split brain; {@link #between} makes it. In a split
 * brain, two groups of peers have divided the same allocation range independently, each among its own first owners,
 * called seed peers. One ring survives unchanged, because a Weave Net peer accepts no ring whose seed peers differ from
 * its own. The peers of the other ring adopt it, and request each address that they use from its owner. Immutable.
 *
 * <p>The decision uses only properties that a ring cannot lose once it has them. All peers therefore decide alike at
 * any time, and none returns to a ring that it has left. The first of these rules that tells the rings apart picks the
 * survivor:
 *
 * <ol>
 *   <li>the ring that contains Weave Net peers, since they never adopt another ring;
 *   <li>the ring that is divided into several ranges, rather than one that is a single peer's only range;
 *   <li>the ring with more seed peers;
 *   <li>the ring whose sorted list of seed peers has the lower name at the first difference.
 * </ol>
 */
public sealed interface SplitBrainResolution {
    /**
     * Our ring survives; the peers of the other one will adopt it.
     *
     * @param losing the ranges of the ring that is given up, for the report
     */
    record KeepOurs(List<Ring.Segment> losing) implements SplitBrainResolution {
        public KeepOurs {
            losing = List.copyOf(losing);
        }
    }

    /**
     * The other ring survives.
     *
     * @param adopted the other ring, held by us: to be kept instead of ours
     * @param gained addresses that we own in the adopted ring only
     */
    record AdoptTheirs(Ring adopted, List<Span> gained) implements SplitBrainResolution {
        public AdoptTheirs {
            gained = List.copyOf(gained);
        }
    }

    /**
     * Decides between two rings.
     *
     * @param ours a ring with seeds
     * @param theirs a valid ring with other seeds
     * @param weaveNet whether a peer is known to run Weave Net
     * @throws IllegalArgumentException if the rings have the same seeds, are not divided, or divide different ranges:
     *     there is then no split brain, or none that can be resolved
     */
    static SplitBrainResolution between(Ring ours, Ring theirs, Predicate<PeerName> weaveNet) {
        requireHealable(ours, theirs);
        if (precedence(weaveNet).compare(ours, theirs) < 0) {
            return new KeepOurs(theirs.segments());
        }
        Ring adopted = theirs.heldBy(ours.self());
        return new AdoptTheirs(adopted, Spans.subtract(adopted.ownedSpans(), ours.ownedSpans()));
    }

    /** The ring that survives comes first. */
    static Comparator<Ring> precedence(Predicate<PeerName> weaveNet) {
        return Comparator.<Ring, Boolean>comparing(ring -> !ring.involves(weaveNet))
                .thenComparing(ring -> ring.entries().size() == 1)
                .thenComparingInt(ring -> -ring.seeds().size())
                .thenComparing(Ring::seeds, SplitBrainResolution::compareNames);
    }

    private static void requireHealable(Ring ours, Ring theirs) {
        boolean founded = !ours.isEmpty() && !theirs.isEmpty();
        if (!founded
                || !ours.universe().equals(theirs.universe())
                || ours.seeds().equals(theirs.seeds())) {
            throw new IllegalArgumentException("no split brain to resolve between rings of " + ours.universe() + " and "
                    + theirs.universe() + ", seeded by " + ours.seeds() + " and " + theirs.seeds());
        }
    }

    private static int compareNames(List<PeerName> left, List<PeerName> right) {
        return Arrays.compare(left.toArray(PeerName[]::new), right.toArray(PeerName[]::new));
    }
}
