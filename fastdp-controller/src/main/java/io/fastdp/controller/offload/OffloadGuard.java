package io.fastdp.controller.offload;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteEvents;
import io.fastdp.netlink.route.RouteGroup;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the table of {@link OffloadRules} on all Ethernet devices that may do GRO. It stays when the agent stops. Thread-safe. */
public final class OffloadGuard implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(OffloadGuard.class);

    private final NetlinkKernel kernel;
    private final ManagedTable table;

    /** Null while the table is not known to match the links. */
    private @Nullable RouteEvents changes;

    private boolean wasWritten;
    private boolean isClosed;

    public OffloadGuard(NetlinkKernel kernel) {
        this.kernel = kernel;
        this.table = new ManagedTable(kernel, AgentTable.OFFLOAD, NftFamily.NETDEV);
    }

    /** Creates the table, follows the changes of links, and undoes those of other programs. Call it periodically. */
    public synchronized void reconcile() throws NetlinkException {
        if (isClosed) {
            return; // A new socket would own the table, and keep the next agent of this process from it.
        }
        try {
            if (changes == null || !changes.receive(Duration.ZERO).isEmpty()) {
                unsubscribe(); // This discards the other queued changes.
                changes = RouteEvents.open(kernel, Set.of(RouteGroup.LINK));
                write();
                wasWritten = true;
            }
            if (table.repair()) {
                LOG.warn(
                        "Another program changed the nftables table {}; restored it",
                        AgentTable.OFFLOAD.in(NftFamily.NETDEV));
            }
        } catch (NetlinkException e) {
            unsubscribe();
            throw e;
        }
    }

    public synchronized boolean wasWritten() {
        return wasWritten;
    }

    private void write() throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            List<Link> links = route.links().list();
            table.write(new OffloadRules(links)
                    .guarding(links.stream().filter(OffloadGuard::mayDoGro).toList()));
        }
    }

    /** Bridges get their packets from other devices. A host may have hundreds of veths, on which GRO is off by default. */
    private static boolean mayDoGro(Link link) {
        if (!link.isOfKind("veth")) {
            return !link.mac().isZero() && !link.isOfKind("bridge") && !link.isOfKind("openvswitch");
        }
        try {
            return !DeviceNames.isOurs(link) && EspOffload.hasGro(link.name());
        } catch (NetlinkException e) {
            return !e.is(Errno.ENODEV);
        }
    }

    private void unsubscribe() {
        if (changes != null) {
            changes.close();
            changes = null;
        }
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        unsubscribe();
        table.close();
    }
}
