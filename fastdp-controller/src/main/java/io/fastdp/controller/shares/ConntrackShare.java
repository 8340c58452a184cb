package io.fastdp.controller.shares;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.host.ConntrackUsage;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last tenth of the conntrack table from the containers that have filled the rest. Such a container gets no new
 * connection while the table is crowded, and its entries are deleted when it is detached. A limit in the kernel would slow
 * every new connection down, whereas this costs nothing until the table is crowded. Not thread-safe.
 *
 * <pre>
 * chain prerouting  a new connection from such a container → drop
 * </pre>
 */
final class ConntrackShare implements ShareEnforcer.Share {
    private static final Logger LOG = LoggerFactory.getLogger(ConntrackShare.class);

    /** Percentages of the table's capacity. */
    private static final int CROWDED = 90;

    /** Beyond this, a container has been faster than the check, and loses entries to make room. */
    private static final int FULL = 97;

    /** Counting walks the whole table, so a table that stays crowded is counted only at every tenth check. */
    private static final int CHECKS_PER_COUNT = 10;

    private final NetlinkKernel kernel;
    private final ExceededShares shares;
    private final ManagedTable table;
    private ConntrackOffenders offenders = ConntrackOffenders.NONE;
    private Set<InetAddress> blocked = Set.of();
    private int checksUntilCount;

    ConntrackShare(NetlinkKernel kernel, ExceededShares shares) {
        this.kernel = kernel;
        this.shares = shares;
        this.table = new ManagedTable(kernel, AgentTable.CONNTRACK, NftFamily.INET);
    }

    @Override
    public void check() throws IOException {
        ConntrackUsage usage = ConntrackUsage.read();
        if (offenders.addresses().isEmpty() && usage.above(CROWDED) == 0) {
            checksUntilCount = 0;
            block(Set.of());
        } else {
            enforce(usage);
        }
    }

    private void enforce(ConntrackUsage usage) throws IOException {
        // The count below uses the same list, or it would forget an offender that has just left, and keep its entries.
        List<Attachment> containers = shares.containers();
        ConntrackOffenders attached = offenders.stillAmong(containers);
        delete(Sets.difference(offenders.addresses(), attached.addresses()), Long.MAX_VALUE);
        offenders = attached;
        boolean isCrowded = usage.above(CROWDED) > 0;
        if (!isCrowded) {
            // Former offenders are remembered for a while, so that they are stopped again without a count.
            offenders = usage.above(CROWDED / 2) > 0 ? offenders : ConntrackOffenders.NONE;
        } else if (--checksUntilCount < 0) {
            checksUntilCount = CHECKS_PER_COUNT;
            offenders = findOffenders(usage, containers);
        }
        Set<InetAddress> blockedBefore = blocked;
        block(isCrowded ? offenders.addresses() : Set.of());
        // Once a container is blocked, further growth comes from others, and must not cost it more connections.
        ConntrackUsage now = ConntrackUsage.read();
        if (now.above(FULL) > 0) {
            delete(Sets.difference(blocked, blockedBefore), now.above((CROWDED + FULL) / 2));
        }
    }

    /** Names the containers only once the kernel drops their connections. */
    private void block(Set<InetAddress> sources) throws NetlinkException {
        table.maintain(sources.isEmpty() ? Optional.empty() : Optional.of(content(sources)));
        blocked = sources;
        blocked.forEach(each -> shares.record(each, SharedResource.CONNTRACK));
    }

    /** Returns the containers that have opened more connections than the reserve holds. */
    private ConntrackOffenders findOffenders(ConntrackUsage usage, List<Attachment> containers)
            throws NetlinkException {
        Set<InetAddress> local = containers.stream()
                .flatMap(each -> each.addressesWithGuest().stream())
                .collect(Collectors.toSet());
        Multiset<InetAddress> opened = HashMultiset.create();
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            conntrack.forEach(ConnectionFilter.ALL, each -> {
                if (local.contains(each.original().source())) {
                    opened.add(each.original().source());
                }
            });
        }
        return ConntrackOffenders.among(containers, opened, usage.capacity() * (100 - CROWDED) / 100);
    }

    private void delete(Set<InetAddress> sources, long limit) throws NetlinkException {
        if (sources.isEmpty()) {
            return;
        }
        try (ConntrackNetlink listing = ConntrackNetlink.open(kernel);
                ConntrackNetlink deletions = ConntrackNetlink.open(kernel)) {
            long[] left = {limit};
            listing.forEach(ConnectionFilter.ALL, each -> {
                if (sources.contains(each.original().source()) && left[0]-- > 0) {
                    deleteQuietly(deletions, each);
                }
            });
        }
    }

    private static void deleteQuietly(ConntrackNetlink conntrack, TrackedConnection connection) {
        try {
            conntrack.delete(connection);
        } catch (NetlinkException e) {
            LOG.debug("Cannot delete a conntrack entry: {}", e.getMessage());
        }
    }

    private static TableContent content(Set<InetAddress> blocked) {
        List<NftRule> rules = new ArrayList<>();
        for (InetAddress address : blocked) {
            rules.add(NftRule.builder()
                    .is(PacketField.IP_VERSION, address instanceof Inet4Address ? PacketField.IPV4 : PacketField.IPV6)
                    .sourceIn(IpPrefix.host(address))
                    .opensConnection()
                    .comment("the container has filled the conntrack table")
                    .drop());
        }
        return new TableContent().chain(HookPriority.CONNTRACK.chain(NftHook.PREROUTING), rules);
    }

    @Override
    public void close() {
        table.close();
    }
}
