package io.fastdp.controller.endpoints;

import com.google.common.collect.Iterators;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds the peers that have a claim on a MAC address, without asking each peer's claims. Immutable. A changed copy shares
 * all buckets but the changed ones, and consecutive addresses, as one node's containers have, share a bucket.
 */
final class ClaimIndex {
    private static final int BUCKET_BITS = 10;
    private static final int CONSECUTIVE_BITS = 4;

    /** 2^64 divided by the golden ratio. */
    private static final long SPREAD = 0x9e37_79b9_7f4a_7c15L;

    static final ClaimIndex EMPTY = new ClaimIndex(new long[1 << BUCKET_BITS][0]);

    /** Each bucket has pairs of an address and a peer's name, by ascending address. */
    private final long[][] buckets;

    private ClaimIndex(long[][] buckets) {
        this.buckets = buckets;
    }

    private static int bucketOf(long mac) {
        return (int) (((mac >>> CONSECUTIVE_BITS) * SPREAD) >>> (Long.SIZE - BUCKET_BITS));
    }

    /** The index of the first pair whose address is not lower than this one. */
    private static int firstPair(long[] bucket, long mac) {
        int low = 0;
        int high = bucket.length / 2;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (bucket[2 * middle] < mac) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return 2 * low;
    }

    List<PeerName> claimants(long mac) {
        long[] bucket = buckets[bucketOf(mac)];
        List<PeerName> peers = new ArrayList<>(1);
        for (int at = firstPair(bucket, mac); at < bucket.length && bucket[at] == mac; at += 2) {
            peers.add(PeerName.of(bucket[at + 1]));
        }
        return peers;
    }

    /** Each address once, in no order. */
    Iterator<MacAddress> addresses() {
        return Iterators.concat(Iterators.transform(
                Iterators.forArray(buckets),
                bucket -> IntStream.range(0, bucket.length / 2)
                        .filter(pair -> pair == 0 || bucket[2 * pair] != bucket[2 * pair - 2])
                        .mapToObj(pair -> MacAddress.of(bucket[2 * pair]))
                        .iterator()));
    }

    Editor edit() {
        return new Editor(buckets.clone());
    }

    /** Makes one changed copy. */
    static final class Editor {
        private final long[][] buckets;

        private Editor(long[][] buckets) {
            this.buckets = buckets;
        }

        /** Adds a pair that the index lacks. */
        void add(long mac, PeerName peer) {
            long[] old = buckets[bucketOf(mac)];
            int at = firstPair(old, mac);
            long[] next = Arrays.copyOf(old, old.length + 2);
            System.arraycopy(old, at, next, at + 2, old.length - at);
            next[at] = mac;
            next[at + 1] = peer.value();
            buckets[bucketOf(mac)] = next;
        }

        /** Removes a pair that the index has. */
        void remove(long mac, PeerName peer) {
            long[] old = buckets[bucketOf(mac)];
            int at = firstPair(old, mac);
            while (old[at + 1] != peer.value()) {
                at += 2;
            }
            long[] next = Arrays.copyOf(old, old.length - 2);
            System.arraycopy(old, at + 2, next, at, next.length - at);
            buckets[bucketOf(mac)] = next;
        }

        ClaimIndex finish() {
            return new ClaimIndex(buckets);
        }
    }
}
