package io.fastdp.controller.shares;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last tenth of the conntrack table from the containers that have filled the rest. Such a container gets no new
 * connection while the table is crowded, and its entries are deleted when it is detached. A limit in the kernel would slow
 * every new connection down, whereas this costs nothing until the table is crowded. Thread-safe.
 *
 * <pre>
 * chain prerouting  a new connection from such a container → drop
 * </pre>
 */
public final class ConntrackShare implements Closeable {
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(ConntrackShare.class);

    /** Percentages of the table's capacity. */
    private static final int CROWDED = 90;

    /** Beyond this, a container has been faster than the check, and loses entries to make room. */
    private static final int FULL = 97;

    /** Counting walks the whole table, so a table that stays crowded is counted only at every tenth check. */
    private static final int CHECKS_PER_COUNT = 10;

    private static final FieldValue NEW = FieldValue.u32(8);

    private final NetlinkKernel kernel;
    private final Supplier<List<Attachment>> containers;
    private final ExceededShares shares;
    private final ExecutorService thread = Threads.pool("fastdp-tracking", 1, 1);
    private volatile boolean needsRound = true;

    // These are confined to the thread.
    private final ManagedTable table;
    private Set<InetAddress> offenders = Set.of();
    private Set<InetAddress> blocked = Set.of();
    private int checksUntilCount;
    private String lastError = "";

    private record Usage(long entries, long capacity) {
        static Usage read() throws IOException {
            return new Usage(number("netfilter/nf_conntrack_count"), number("netfilter/nf_conntrack_max"));
        }

        private static long number(String setting) throws IOException {
            return Long.parseLong(Sysctl.read(setting).orElse("0"));
        }

        /** Returns how many entries lie above a percentage of the capacity, which is unlimited if it is 0. */
        long above(int percent) {
            return capacity == 0 ? 0 : Math.max(0, entries - capacity * percent / 100);
        }
    }

    public ConntrackShare(NetlinkKernel kernel, Supplier<List<Attachment>> containers, ExceededShares shares) {
        this.kernel = kernel;
        this.containers = containers;
        this.shares = shares;
        this.table = new ManagedTable(kernel, AgentTable.CONNTRACK, NftFamily.INET);
    }

    /** Reads two counters, and leaves any further work to another thread. Call this every {@link #INTERVAL}. */
    public void check() throws IOException {
        if (needsRound || Usage.read().above(CROWDED) > 0) {
            Threads.executeOrDrop(thread, this::round);
        }
    }

    private void round() {
        try {
            enforce(Usage.read());
            lastError = "";
        } catch (IOException e) {
            String error = String.valueOf(e.getMessage());
            if (!error.equals(lastError)) {
                LOG.warn("Cannot limit the containers' entries in the conntrack table: {}", error);
            }
            lastError = error;
        }
    }

    private void enforce(Usage usage) throws IOException {
        Set<InetAddress> local = containers.get().stream()
                .flatMap(each -> each.addressesWithGuest().stream())
                .collect(Collectors.toSet());
        Set<InetAddress> detached = Sets.difference(offenders, local).immutableCopy();
        offenders = Sets.intersection(offenders, local).immutableCopy();
        boolean isCrowded = usage.above(CROWDED) > 0;
        if (!isCrowded) {
            // Former offenders are remembered for a while, so that they are stopped again without a count.
            checksUntilCount = offenders.isEmpty() ? 0 : checksUntilCount;
            offenders = usage.above(CROWDED / 2) > 0 ? offenders : Set.of();
        } else if (--checksUntilCount < 0) {
            checksUntilCount = CHECKS_PER_COUNT;
            offenders = findOffenders(usage, local);
        }
        Set<InetAddress> blockedBefore = blocked;
        blocked = isCrowded ? offenders : Set.of();
        blocked.forEach(each -> shares.record(each, SharedResource.CONNTRACK));
        needsRound = true;
        table.maintain(blocked.isEmpty() ? Optional.empty() : Optional.of(content(blocked)));
        needsRound = isCrowded || !offenders.isEmpty();
        delete(detached, Long.MAX_VALUE);
        // Once a container is blocked, further growth comes from others, and must not cost it more connections.
        Usage now = Usage.read();
        if (now.above(FULL) > 0) {
            delete(Sets.difference(blocked, blockedBefore), now.above((CROWDED + FULL) / 2));
        }
    }

    /** Returns the addresses of the containers that have opened more connections than the reserve holds. */
    private Set<InetAddress> findOffenders(Usage usage, Set<InetAddress> local) throws NetlinkException {
        Multiset<InetAddress> opened = HashMultiset.create();
        try (ConntrackNetlink conntrack = ConntrackNetlink.open(kernel)) {
            conntrack.forEach(ConnectionFilter.ALL, each -> {
                if (local.contains(each.original().source())) {
                    opened.add(each.original().source());
                }
            });
        }
        long reserve = usage.capacity() * (100 - CROWDED) / 100;
        return containers.get().stream()
                .map(Attachment::addressesWithGuest)
                .filter(addresses -> addresses.stream().mapToLong(opened::count).sum() > reserve)
                .flatMap(Set::stream)
                .collect(Collectors.toUnmodifiableSet());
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
                    .hasAnyBit(PacketField.CONNECTION_STATE, NEW)
                    .comment("the container has filled the conntrack table")
                    .drop());
        }
        return new TableContent().chain(HookPriority.CONNTRACK.chain(NftHook.PREROUTING), rules);
    }

    @Override
    public void close() {
        Threads.finish(thread, INTERVAL);
        table.close();
    }
}
