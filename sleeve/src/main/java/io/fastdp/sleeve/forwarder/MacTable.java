package io.fastdp.sleeve.forwarder;

import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The hop of each MAC address. Lookups allocate nothing. Immutable. A changed copy shares all shards but the changed ones, and
 * consecutive addresses, as one node's containers have, share a shard.
 */
final class MacTable {
    private static final int SHARD_BITS = 8;
    private static final int CONSECUTIVE_BITS = 4;

    /** Differs from the multiplier of {@link LongTable}, or the keys of a shard would collide there. */
    private static final long SPREAD = 0xbf58_476d_1ce4_e5b9L;

    static final MacTable EMPTY = new MacTable(emptyShards());

    private final LongTable<Hop>[] shards;

    private MacTable(LongTable<Hop>[] shards) {
        this.shards = shards;
    }

    @SuppressWarnings("unchecked") // The array is private.
    private static LongTable<Hop>[] emptyShards() {
        LongTable<Hop>[] shards = (LongTable<Hop>[]) new LongTable<?>[1 << SHARD_BITS];
        Arrays.fill(shards, new LongTable<Hop>(0));
        return shards;
    }

    private static int shardOf(long mac) {
        return (int) (((mac >>> CONSECUTIVE_BITS) * SPREAD) >>> (Long.SIZE - SHARD_BITS));
    }

    @Nullable
    Hop get(long mac) {
        return shards[shardOf(mac)].get(mac);
    }

    Editor edit() {
        return new Editor();
    }

    /** Makes one changed copy. */
    final class Editor {
        private final LongTable<Hop>[] next = shards.clone();

        /** @param hop null removes the address */
        void set(long mac, @Nullable Hop hop) {
            int shard = shardOf(mac);
            if (hop == null ? next[shard].get(mac) == null : hop.equals(next[shard].get(mac))) {
                return;
            }
            if (next[shard] == shards[shard] || next[shard].isFull()) {
                next[shard] = next[shard].copy(1);
            }
            if (hop == null) {
                next[shard].remove(mac);
            } else {
                next[shard].put(mac, hop);
            }
        }

        MacTable finish() {
            return new MacTable(next);
        }
    }
}
