package io.fastdp.mesh.topology;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The connections that each peer describes, as bit sets of the peers' numbers. Immutable; the arrays and sets must not be
 * changed. While the same peers are known, a newer value reads only the descriptions that have changed.
 */
final class Adjacency {
    private final PeerIndex index;
    private final ConnectionList[] sources;
    private final BitSet[] all;
    private final BitSet[] established;

    @SuppressWarnings("ReferenceEquality") // an unchanged list is shared
    Adjacency(Topology topology, @Nullable Adjacency before) {
        index = PeerIndex.of(topology);
        sources = topology.peers().stream().map(PeerDescription::packed).toArray(ConnectionList[]::new);
        all = new BitSet[sources.length];
        established = new BitSet[sources.length];
        Adjacency reusable = before != null && before.index.hasSameNumbersAs(index) ? before : null;
        for (int from = 0; from < sources.length; from++) {
            if (reusable != null && reusable.sources[from] == sources[from]) {
                all[from] = reusable.all[from];
                established[from] = reusable.established[from];
            } else {
                read(from);
            }
        }
    }

    private void read(int from) {
        ConnectionList connections = sources[from];
        all[from] = new BitSet(sources.length);
        established[from] = new BitSet(sources.length);
        for (int i = 0; i < connections.size(); i++) {
            int to = index.ofValue(connections.remoteValue(i));
            if (to != PeerIndex.ABSENT) {
                all[from].set(to);
                if (connections.isEstablished(i)) {
                    established[from].set(to);
                }
            }
        }
    }

    PeerIndex index() {
        return index;
    }

    BitSet[] all() {
        return all;
    }

    BitSet[] established() {
        return established;
    }

    /** The connections that both ends report as established: the matrix, and its transposed form. */
    BitSet[] mutual() {
        int words = (sources.length + Long.SIZE - 1) / Long.SIZE;
        long[][] transposed = new long[words * Long.SIZE][words];
        long[][] rows = new long[Long.SIZE][];
        long[] block = new long[Long.SIZE];
        for (int rowWord = 0; rowWord < words; rowWord++) {
            for (int i = 0; i < Long.SIZE; i++) {
                int from = rowWord * Long.SIZE + i;
                rows[i] = from < sources.length ? established[from].toLongArray() : new long[0];
            }
            for (int columnWord = 0; columnWord < words; columnWord++) {
                for (int i = 0; i < Long.SIZE; i++) {
                    block[i] = columnWord < rows[i].length ? rows[i][columnWord] : 0;
                }
                transpose(block);
                for (int i = 0; i < Long.SIZE; i++) {
                    transposed[columnWord * Long.SIZE + i][rowWord] = block[i];
                }
            }
        }
        BitSet[] mutual = new BitSet[sources.length];
        for (int from = 0; from < sources.length; from++) {
            mutual[from] = BitSet.valueOf(transposed[from]);
            mutual[from].and(established[from]);
        }
        return mutual;
    }

    /** Transposes 64 by 64 bits. It swaps the two quarters beside the diagonal, and then does so within each quarter. */
    private static void transpose(long[] block) {
        long lowColumns = 0xffff_ffffL;
        for (int width = Integer.SIZE; width > 0; width /= 2) {
            for (int row = 0; row < Long.SIZE; row++) {
                if ((row & width) == 0) {
                    long differing = (block[row] >>> width ^ block[row + width]) & lowColumns;
                    block[row] ^= differing << width;
                    block[row + width] ^= differing;
                }
            }
            lowColumns ^= lowColumns << (width / 2);
        }
    }
}
