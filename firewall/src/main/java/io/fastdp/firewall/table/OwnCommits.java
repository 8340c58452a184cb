package io.fastdp.firewall.table;

import com.google.common.collect.MapMaker;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftNetlink;
import java.util.List;
import java.util.Map;

/**
 * Remembers the latest run of nftables generations that only {@link ManagedTable}s have made. All tables share one counter
 * of generations, so without this each new container would make every audit read its whole table. Thread-safe.
 */
final class OwnCommits {
    private static final Map<NetlinkKernel, OwnCommits> BY_KERNEL =
            new MapMaker().weakKeys().makeMap();

    /** The generation before the run, and that after it. */
    private int first;

    private int last;

    /** Returns the record that all tables of a kernel share. */
    static OwnCommits of(NetlinkKernel kernel) {
        return BY_KERNEL.computeIfAbsent(kernel, any -> new OwnCommits());
    }

    /** The lock costs no concurrency, because the kernel makes one transaction at a time too. */
    synchronized void commit(NftNetlink socket, List<NftChange> changes) throws NetlinkException {
        if (changes.isEmpty()) {
            return;
        }
        int before = socket.generation();
        socket.commit(changes);
        int after = socket.generation();
        if (after != before && after != before + 1) {
            first = after;
        } else if (before != last) {
            first = before;
        }
        last = after;
    }

    /** Whether no other program has made a commit between two generations. */
    synchronized boolean explain(int from, int to) {
        return first <= from && from <= to && to <= last;
    }
}
