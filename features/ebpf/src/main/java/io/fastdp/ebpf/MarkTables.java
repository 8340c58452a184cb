package io.fastdp.ebpf;

import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.NftFamily;
import java.io.Closeable;
import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps the tables of {@link MarkRules} in the kernel. Not thread-safe. */
final class MarkTables implements Closeable {
    private final ManagedTable tracked;
    private final ManagedTable untracked;

    /** The IP versions whose bridged packets bypass the IP firewall; null before the first update. */
    private @Nullable Set<IpVersion> bypassing;

    MarkTables(NetlinkKernel kernel) {
        tracked = new ManagedTable(kernel, AgentTable.EBPF, NftFamily.INET);
        untracked = new ManagedTable(kernel, AgentTable.EBPF_ON_BRIDGE, NftFamily.BRIDGE);
    }

    void install(String bridge) throws IOException {
        tracked.reconcile(MarkRules.of(bridge));
        followBridgeNetfilter();
    }

    /** Adapts the tables to the sysctls of br_netfilter, and returns whether those have changed. */
    boolean followBridgeNetfilter() throws IOException {
        Set<IpVersion> now = Sysctl.withoutBridgeNetfilter();
        if (now.equals(bypassing)) {
            return false;
        }
        if (now.isEmpty()) {
            untracked.remove();
        } else {
            untracked.write(MarkRules.untracked(now));
        }
        bypassing = now;
        return true;
    }

    /** Whether conntrack saw the bridged packets of this IP version at the last update. */
    boolean isTracked(IpVersion version) {
        return bypassing != null && !bypassing.contains(version);
    }

    /** Undoes other programs' changes, and returns whether there were any. */
    boolean repair() throws NetlinkException {
        boolean repaired = tracked.repair();
        return untracked.repair() || repaired;
    }

    @Override
    public void close() {
        tracked.close();
        untracked.close();
    }
}
