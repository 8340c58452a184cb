package io.fastdp.guard.table;

import static io.fastdp.guard.table.GuardRules.PORTS;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.Address.Kind;
import io.fastdp.guard.owner.ClusterAddresses;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.guard.owner.Reservation;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Keeps one of the guard's tables equal to a {@link Content}, by adding and deleting single elements. The table stays when the
 * agent stops, and the next agent adopts it. Not thread-safe; blocks on the kernel.
 */
public final class GuardTable implements Closeable {
    /** The number of elements from which a further transaction begins, so that the buffers stay small. */
    private static final int BATCH = 1000;

    private final ManagedTable table;
    private Reservation reservation = Reservation.NONE;
    private TableContent shared = GuardRules.shared(reservation);

    /**
     * The content of the sets. Immutable.
     *
     * @param permitted the ports whose frames are checked, each with the owned addresses that it may use
     * @param owned the addresses of all nodes, including this one
     */
    public record Content(Map<LinkIndex, Set<Address>> permitted, ClusterAddresses owned, Reservation reservation) {}

    /** The permitted addresses of one kind. Only the ports whose sets differ are encoded. */
    private record Permitted(Map<LinkIndex, Set<Address>> byPort, Kind kind) implements SetContent {
        @Override
        public Stream<NftElement> elements() {
            return byPort.keySet().stream().flatMap(port -> encode(port, Set.of()));
        }

        @Override
        public Difference since(SetContent before) {
            if (!(before instanceof Permitted old)) {
                return SetContent.super.since(before);
            }
            List<NftElement> added = new ArrayList<>();
            List<NftElement> deleted = new ArrayList<>();
            int common = 0;
            for (Map.Entry<LinkIndex, Set<Address>> each : byPort.entrySet()) {
                Set<Address> earlier = old.byPort.get(each.getKey());
                common += earlier == null ? 0 : 1;
                if (!Objects.equals(each.getValue(), earlier)) {
                    encode(each.getKey(), earlier == null ? Set.of() : earlier).forEach(added::add);
                    old.encode(each.getKey(), each.getValue()).forEach(deleted::add);
                }
            }
            if (common < old.byPort.size()) {
                Sets.difference(old.byPort.keySet(), byPort.keySet())
                        .forEach(port -> old.encode(port, Set.of()).forEach(deleted::add));
            }
            return new Difference(added, deleted);
        }

        private Stream<NftElement> encode(LinkIndex port, Set<Address> except) {
            return byPort.getOrDefault(port, Set.of()).stream()
                    .filter(each -> each.kind() == kind && !except.contains(each))
                    .map(each -> NftElement.of(new PortAddress(port, each).key()));
        }
    }

    /** The owned addresses of one kind. */
    private record Owned(ClusterAddresses all, Kind kind) implements SetContent {
        @Override
        public Stream<NftElement> elements() {
            return encode(all.byNode().values().stream().flatMap(node -> node.addresses().stream()));
        }

        @Override
        public Difference since(SetContent before) {
            if (!(before instanceof Owned old)) {
                return SetContent.super.since(before);
            }
            List<Address> added = new ArrayList<>();
            Set<Address> deleted = new HashSet<>();
            all.forEachChangeSince(old.all, (address, rank) -> {
                if (rank != RankedAddresses.ABSENT) {
                    added.add(address);
                } else if (all.rankOf(address) == RankedAddresses.ABSENT) {
                    deleted.add(address);
                }
            });
            return new Difference(
                    encode(added.stream()).toList(), encode(deleted.stream()).toList());
        }

        private Stream<NftElement> encode(Stream<Address> addresses) {
            return addresses
                    .flatMap(each -> each.withLinkLocal().stream())
                    .filter(each -> each.kind() == kind)
                    .map(each -> NftElement.of(FieldValue.of(each.octets())));
        }

        @Override
        public boolean isSampled() {
            return true;
        }

        @Override
        public int batchSize() {
            return BATCH;
        }
    }

    /** Opens no socket yet. */
    public GuardTable(NetlinkKernel kernel, NftFamily family) {
        this.table = new ManagedTable(kernel, AgentTable.SOURCES, family);
    }

    /** Applies the changes since the last call. The first call, and the one after a failure, reconcile the whole table. */
    public void write(Content wanted, Collection<? extends Hook> hooks) throws NetlinkException {
        if (!wanted.reservation().equals(reservation)) {
            reservation = wanted.reservation();
            shared = GuardRules.shared(reservation);
        }
        TableContent content = shared.copy();
        // In this order, no owner is refused between two transactions.
        for (Kind kind : Kind.values()) {
            content.fill(GuardRules.permitted(kind), new Permitted(wanted.permitted(), kind));
            content.fill(GuardRules.owned(kind), new Owned(wanted.owned(), kind));
        }
        content.fill(PORTS, SetContent.of(wanted.permitted().keySet(), FieldValue::link));
        hooks.forEach(content::chain);
        table.write(content);
    }

    /** Restores the table if another program has changed it, and returns whether that was needed. */
    public boolean repair() throws NetlinkException {
        return table.repair();
    }

    /** Returns the number of frames that the table has refused since it was created. */
    public Map<ClaimType, Long> counts() throws NetlinkException {
        Map<String, Long> byName = table.packets();
        return Maps.toMap(List.of(ClaimType.values()), type -> byName.getOrDefault(GuardRules.counter(type), 0L));
    }

    /** Returns the claims that were refused in the last minute. */
    public List<PortAddress> refusals() throws NetlinkException {
        List<PortAddress> all = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            table.keys(GuardRules.refused(kind)).forEach(key -> all.add(PortAddress.of(key, kind)));
        }
        return all;
    }

    /** Deletes this table, if it exists. */
    public void delete() throws NetlinkException {
        table.remove();
    }

    @Override
    public void close() {
        table.close();
    }
}
