package io.fastdp.policy.enforcement;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import java.io.Closeable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The interface through which network policy enforcement writes, repairs and deletes its nftables tables. Tests
 * implement it with a fake. Confined to one thread; blocks on netlink.
 */
interface PolicyTables extends Closeable {
    /** The kernel feature that is missing, probed again from time to time; empty if the tables are supported. */
    default Optional<String> missingFeature() {
        return Optional.empty();
    }

    /** As {@link KernelTables#write}. */
    void write(List<Table> wanted) throws NetlinkException;

    /** As {@link KernelTables#update}. */
    void update(Collection<SetSpec> sets) throws NetlinkException;

    /** As {@link KernelTables#sets}. */
    List<SetSpec> sets(String prefix) throws NetlinkException;

    /** As {@link KernelTables#chains}. */
    List<String> chains() throws NetlinkException;

    /** As {@link KernelTables#probeQueues}. */
    boolean probeQueues();

    /** As {@link KernelTables#repair}. */
    boolean repair() throws NetlinkException;

    /** As {@link KernelTables#refusals}. */
    Map<String, Long> refusals() throws NetlinkException;

    /** Deletes the tables, which ends enforcement. */
    void delete() throws NetlinkException;

    /** The netlink port id that identifies our own changes in nftables notifications. */
    int portId();

    @Override
    void close();
}
