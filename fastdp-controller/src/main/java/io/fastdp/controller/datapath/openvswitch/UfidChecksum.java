package io.fastdp.controller.datapath.openvswitch;

import io.fastdp.odp.Ufid;
import java.util.Optional;

/**
 * A checksum of the unique ids (UFIDs) of a set of flows, in any order. It shows whether the kernel has the flows that
 * the agent installed, without a copy of either table. Confined to one thread.
 */
final class UfidChecksum {
    private long count;
    private long sum;

    /** Adds a flow; one without a UFID changes only the count. */
    void add(Optional<Ufid> ufid) {
        count++;
        sum += ufid.isPresent() ? mix(mix(ufid.get().high()) + ufid.get().low()) : 0;
    }

    boolean matches(UfidChecksum other) {
        return count == other.count && sum == other.sum;
    }

    /** The finalizer of SplitMix64. The agent's UFIDs are consecutive numbers, whose plain sums would often be equal. */
    private static long mix(long value) {
        long bits = (value ^ (value >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
        bits = (bits ^ (bits >>> 27)) * 0x94d0_49bb_1331_11ebL;
        return bits ^ (bits >>> 31);
    }
}
