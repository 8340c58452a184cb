package io.fastdp.guard;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.retry.Backoff;
import io.fastdp.guard.GuardStatus.State;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.ClusterAddresses;
import io.fastdp.guard.owner.Owners;
import io.fastdp.guard.owner.Reservation;
import io.fastdp.guard.table.ClaimType;
import io.fastdp.guard.table.GuardTable;
import io.fastdp.guard.table.Hook;
import io.fastdp.guard.table.PortAddress;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the guard's two tables, and reports whether they are in force and what they have refused. Not thread-safe, except
 * for {@link #status}; blocks on the kernel.
 *
 * <p>Both tables make the same checks. The one of the family {@code bridge} works for every port. The one of the family
 * {@code netdev} costs less than half as much, but works only for {@link IngressPorts}. The first is hooked unless the
 * second covers all ports.
 */
final class KernelEnforcer implements Closeable {
    private static final String CAUSE = "source guard";
    private static final Backoff BACKOFF = new Backoff(SourceGuard.AUDIT_INTERVAL, Duration.ofMinutes(5));
    private static final Logger LOG = LoggerFactory.getLogger(KernelEnforcer.class);

    private final Retried bridge;
    private final Retried ingress;
    private final OpenProblems problems;
    private volatile GuardStatus status = new GuardStatus(State.ON, Map.of());
    private List<PortAddress> refusals = List.of();
    private ClusterAddresses remote = ClusterAddresses.EMPTY;
    private ClusterAddresses owned = ClusterAddresses.EMPTY;

    /** The ports that have a chain in the ingress table. */
    private Set<LinkIndex> hooked = Set.of();

    private Map<LinkIndex, Hook.Ingress> hooks = Map.of();

    /** The arguments of the last write. */
    private GuardTable.Content content = new GuardTable.Content(Map.of(), ClusterAddresses.EMPTY, Reservation.NONE);

    private Map<LinkIndex, String> ingressPorts = Map.of();
    private boolean hasWritten;

    /** A table that is retried with backoff, because each failed attempt may make the kernel run modprobe. */
    private static final class Retried {
        private final GuardTable table;
        private int failures;
        private long retryAtNanos;

        Retried(GuardTable table) {
            this.table = table;
        }

        /** Returns false if the backoff has not ended. */
        boolean write(GuardTable.Content content, Collection<? extends Hook> hooks) throws NetlinkException {
            if (failures > 0 && System.nanoTime() - retryAtNanos < 0) {
                return false;
            }
            try {
                table.write(content, hooks);
                failures = 0;
                return true;
            } catch (NetlinkException e) {
                retryAtNanos = System.nanoTime() + BACKOFF.delay(failures++).toNanos();
                throw e;
            }
        }
    }

    KernelEnforcer(NetlinkKernel kernel, OpenProblems problems) {
        this.bridge = new Retried(new GuardTable(kernel, NftFamily.BRIDGE));
        this.ingress = new Retried(new GuardTable(kernel, NftFamily.NETDEV));
        this.problems = problems;
    }

    GuardStatus status() {
        return status;
    }

    /**
     * Applies the owners. No port loses one hook before it has the other.
     *
     * @param nextIngressPorts the names of the ports whose ingress hook sees all of their frames
     */
    void write(PeerName self, Owners owners, Map<LinkIndex, String> nextIngressPorts) {
        var next = new GuardTable.Content(owners.permittedByPort(), owned(self, owners), owners.reservation());
        boolean isCurrent = hasWritten
                && bridge.failures + ingress.failures == 0
                && next.equals(content)
                && nextIngressPorts.equals(ingressPorts);
        if (isCurrent) {
            return;
        }
        hooks = hooksFor(next.permitted(), nextIngressPorts);
        content = next;
        ingressPorts = nextIngressPorts;
        hasWritten = true;

        writeBridge(Sets.intersection(hooked, hooks.keySet()));
        try {
            if (ingress.write(content, hooks.values()) && !hooked.equals(hooks.keySet())) {
                hooked = hooks.keySet();
                writeBridge(hooked);
            }
        } catch (NetlinkException e) {
            LOG.debug("The source guard cannot use ingress hooks: {}", e.getMessage());
            hooked = Set.of();
            writeBridge(hooked);
            deleteStaleIngressTable();
        }
    }

    /** Reuses the hooks of the ports that have not changed since the last write. */
    private Map<LinkIndex, Hook.Ingress> hooksFor(
            Map<LinkIndex, Set<Address>> permitted, Map<LinkIndex, String> names) {
        Map<LinkIndex, Hook.Ingress> next = Maps.newHashMapWithExpectedSize(names.size());
        names.forEach((port, name) -> {
            Set<Address> addresses = permitted.get(port);
            Hook.Ingress known = hooks.get(port);
            if (addresses == null) {
                return;
            }
            next.put(
                    port,
                    known != null
                                    && known.device().equals(name)
                                    && addresses.equals(content.permitted().get(port))
                            ? known
                            : new Hook.Ingress(
                                    port,
                                    name,
                                    addresses.stream().filter(Address::isMac).toList()));
        });
        return next;
    }

    /** Reuses the last result while nothing changes, so that an audit does not compare the addresses of all nodes. */
    @SuppressWarnings("ReferenceEquality")
    private ClusterAddresses owned(PeerName self, Owners owners) {
        if (remote != owners.remote()
                || !Objects.equals(owners.local(), owned.byNode().get(self))) {
            remote = owners.remote();
            owned = remote.with(self, owners.local());
        }
        return owned;
    }

    private void deleteStaleIngressTable() {
        try {
            ingress.table.delete();
        } catch (NetlinkException e) {
            LOG.debug("Unable to delete the source guard's ingress table: {}", e.getMessage());
        }
    }

    /** A node without containers has the hooks too, so that a kernel which refuses them is reported at once. */
    private void writeBridge(Set<LinkIndex> covered) {
        boolean needed = bridge.failures > 0
                || covered.isEmpty()
                || !covered.containsAll(content.permitted().keySet());
        try {
            if (bridge.write(content, needed ? EnumSet.allOf(Hook.Bridge.class) : Set.of())) {
                problems.resolve(CAUSE);
                status = new GuardStatus(State.ON, status.refused());
            }
        } catch (NetlinkException e) {
            String line = "the source guard is not in force, so containers can claim each other's addresses: "
                    + e.getMessage();
            problems.report(CAUSE, ProblemCode.SOURCE_GUARD_UNAVAILABLE, line);
            if (bridge.failures == 1) {
                LOG.warn("The kernel needs nftables for bridges (CONFIG_NF_TABLES_BRIDGE); {}", line);
            }
            status = new GuardStatus(State.UNAVAILABLE, status.refused());
        }
    }

    /** Repairs the tables, reads their counters, and returns the claims that they have recently refused. */
    List<PortAddress> audit() throws NetlinkException {
        List<GuardTable> tables = Stream.of(bridge, ingress)
                .filter(each -> each.failures == 0)
                .map(each -> each.table)
                .toList();
        Map<ClaimType, Long> counts = new EnumMap<>(ClaimType.class);
        boolean repaired = false;
        boolean hadWritten = hasWritten;
        hasWritten = false; // A repair that fails leaves the table to the next write.
        for (GuardTable each : tables) {
            repaired |= each.repair();
            each.counts().forEach((type, count) -> counts.merge(type, count, Long::sum));
        }
        hasWritten = hadWritten;
        if (repaired) {
            LOG.warn("Restored the source guard's nftables tables, which another program had changed");
        }
        if (!refusals.isEmpty() || !counts.equals(status.refused())) {
            refusals = new ArrayList<>();
            for (GuardTable each : tables) {
                refusals.addAll(each.refusals());
            }
        }
        status = new GuardStatus(status.state(), Map.copyOf(counts));
        return refusals;
    }

    @Override
    public void close() {
        bridge.table.close();
        ingress.table.close();
    }
}
