package io.fastdp.guard.table;

import static io.fastdp.guard.table.GuardRules.PORTS;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.Address.Kind;
import io.fastdp.guard.owner.ClusterAddresses;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one of the guard's tables equal to a {@link Content}, by adding and deleting single elements. The table stays when the
 * agent stops, and the next agent adopts it. Not thread-safe; blocks on the kernel.
 */
public final class GuardTable implements Closeable {
    /** The number of elements from which a further transaction begins, so that the buffers stay small. */
    private static final int BATCH = 1000;

    private static final String TABLE_NAME = "fastdp-sources";

    private final NetlinkKernel kernel;
    private final TableName name;
    private final TableChanges table;
    private @Nullable NftNetlink socket;

    /** What the kernel has; null before the first write, and after a failure. */
    private @Nullable Content written;

    private Set<Hook> hooks = Set.of();
    private int auditedGeneration;

    /**
     * The content of the sets. Immutable.
     *
     * @param ports the ports whose frames are checked
     * @param permitted the owned addresses that those ports may use
     * @param owned the addresses of all nodes, including this one
     */
    public record Content(Set<LinkIndex> ports, Set<PortAddress> permitted, ClusterAddresses owned) {
        private Set<FieldValue> portKeys() {
            return ports.stream().map(port -> FieldValue.u32(port.value())).collect(Collectors.toSet());
        }

        private Stream<FieldValue> ownedKeys(Kind kind) {
            return keys(owned.byNode().values().stream().flatMap(node -> node.addresses().stream()), kind);
        }
    }

    /** The keys to add to one set, and those to delete. */
    private record Difference(NftSet set, Collection<FieldValue> added, Collection<FieldValue> deleted) {
        static Difference of(NftSet set, Set<FieldValue> actual, Set<FieldValue> wanted) {
            return new Difference(
                    set, List.copyOf(Sets.difference(wanted, actual)), List.copyOf(Sets.difference(actual, wanted)));
        }
    }

    /** Opens no socket yet. */
    public GuardTable(NetlinkKernel kernel, NftFamily family) {
        this.name = new TableName(family, TABLE_NAME);
        this.table = new TableChanges(name);
        this.kernel = kernel;
    }

    /** Applies the changes since the last call. The first call, and the one after a failure, reconcile the whole table. */
    public void write(Content wanted, Set<? extends Hook> wantedHooks) throws NetlinkException {
        Content before = written;
        written = null;
        if (before == null || !change(before, wanted, wantedHooks)) {
            reconcile(wanted);
            hooks = Set.of();
            replaceHooks(wantedHooks);
        }
        written = wanted;
    }

    /**
     * Restores the table if another program has changed it, and returns whether that was needed. Of the large sets of
     * owned addresses, it checks one element each, which detects a flush.
     */
    public boolean repair() throws NetlinkException {
        Content expected = written;
        int generation = nft().generation();
        if (expected == null || generation == auditedGeneration) {
            return false;
        }
        boolean intact = hasAllRules() && read(PORTS).equals(expected.portKeys());
        for (Kind kind : Kind.values()) {
            Optional<FieldValue> sample = expected.ownedKeys(kind).findAny();
            intact = intact
                    && read(GuardRules.permitted(kind)).equals(keys(expected.permitted(), kind))
                    && (sample.isEmpty() || nft().contains(name, GuardRules.owned(kind), sample.get()));
        }
        auditedGeneration = generation;
        if (!intact) {
            written = null;
            write(expected, hooks);
        }
        return !intact;
    }

    /** Returns the number of frames that the table has refused since it was created. */
    public Map<ClaimType, Long> counts() throws NetlinkException {
        Map<String, Long> byName =
                nft().counters(name).stream().collect(Collectors.toMap(NftCounter::name, NftCounter::packets));
        return Maps.toMap(List.of(ClaimType.values()), type -> byName.getOrDefault(GuardRules.counter(type), 0L));
    }

    /** Returns the claims that were refused in the last minute. */
    public List<PortAddress> refusals() throws NetlinkException {
        List<PortAddress> all = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            read(GuardRules.refused(kind)).forEach(key -> all.add(PortAddress.of(key, kind)));
        }
        return all;
    }

    /** Returns false if the table was not as expected. */
    private boolean change(Content before, Content wanted, Set<? extends Hook> wantedHooks) throws NetlinkException {
        List<Address> added = new ArrayList<>();
        Set<Address> deleted = new HashSet<>();
        wanted.owned().forEachChangeSince(before.owned(), (address, rank) -> {
            if (rank != RankedAddresses.ABSENT) {
                added.add(address);
            } else if (wanted.owned().rankOf(address) == RankedAddresses.ABSENT) {
                deleted.add(address);
            }
        });
        Set<PortAddress> granted =
                Sets.difference(wanted.permitted(), before.permitted()).immutableCopy();
        Set<PortAddress> revoked =
                Sets.difference(before.permitted(), wanted.permitted()).immutableCopy();
        List<Difference> differences = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            differences.add(new Difference(GuardRules.permitted(kind), keys(granted, kind), keys(revoked, kind)));
            differences.add(new Difference(
                    GuardRules.owned(kind),
                    keys(added.stream(), kind).toList(),
                    keys(deleted.stream(), kind).toList()));
        }
        differences.add(Difference.of(PORTS, before.portKeys(), wanted.portKeys()));
        try {
            commit(differences);
            if (!wantedHooks.equals(hooks)) {
                replaceHooks(wantedHooks);
            }
            return true;
        } catch (RefusedChangeException e) {
            return false;
        }
    }

    private void reconcile(Content wanted) throws NetlinkException {
        try {
            nft().commit(GuardRules.install(table));
        } catch (RefusedChangeException e) {
            // A set or chain of another type cannot be changed in place.
            nft().commit(Stream.concat(table.emptyTable().stream(), GuardRules.install(table).stream())
                    .toList());
        }
        List<Difference> differences = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            differences.add(compare(GuardRules.permitted(kind), keys(wanted.permitted(), kind)));
            differences.add(
                    compare(GuardRules.owned(kind), wanted.ownedKeys(kind).collect(Collectors.toSet())));
        }
        differences.add(compare(PORTS, wanted.portKeys()));
        commit(differences);
    }

    /** Some kernels delete a chain with its device and others keep it, so only a dump shows which ones to delete. */
    private void replaceHooks(Set<? extends Hook> wanted) throws NetlinkException {
        Set<String> present = nft().chains(name).stream().map(NftChain::name).collect(Collectors.toSet());
        Set<String> kept = new HashSet<>(GuardRules.chains().keySet());
        wanted.forEach(hook -> kept.add(hook.chain()));
        List<NftChange> changes = new ArrayList<>();
        Sets.difference(present, kept).forEach(chain -> changes.add(table.deleteChain(chain)));
        for (Hook hook : Sets.difference(wanted, hooks)) {
            if (!present.contains(hook.chain())) {
                changes.add(hook.addTo(table));
            }
            changes.addAll(GuardRules.replaceRules(table, hook.chain(), hook.rules()));
        }
        nft().commit(changes);
        hooks = Set.copyOf(wanted);
    }

    private boolean hasAllRules() throws NetlinkException {
        Map<String, List<NftRule>> expected = new HashMap<>(GuardRules.chains());
        hooks.forEach(hook -> expected.put(hook.chain(), hook.rules()));
        return Maps.transformValues(expected, List::size).equals(Maps.transformValues(nft().rules(name), List::size));
    }

    private Difference compare(NftSet set, Set<FieldValue> wanted) throws NetlinkException {
        return Difference.of(set, read(set), wanted);
    }

    /** Adds in the given order and deletes in the reverse one, so that no owner is refused between two transactions. */
    private void commit(List<Difference> differences) throws NetlinkException {
        List<NftChange> pending = new ArrayList<>();
        for (Difference each : differences) {
            queue(each.added(), batch -> table.addElements(each.set(), batch), pending);
        }
        for (Difference each : Lists.reverse(differences)) {
            queue(each.deleted(), batch -> table.deleteElements(each.set(), batch), pending);
        }
        nft().commit(pending);
    }

    private void queue(
            Collection<FieldValue> keys, Function<List<NftElement>, NftChange> change, List<NftChange> pending)
            throws NetlinkException {
        for (List<FieldValue> batch : Iterables.partition(keys, Math.min(BATCH, keys.size() + 1))) {
            pending.add(change.apply(Lists.transform(batch, NftElement::of)));
            if (batch.size() == BATCH) {
                nft().commit(pending);
                pending.clear();
            }
        }
    }

    private Set<FieldValue> read(NftSet set) throws NetlinkException {
        return nft().elements(name, set).stream().map(NftElement::first).collect(Collectors.toSet());
    }

    private static Set<FieldValue> keys(Set<PortAddress> pairs, Kind kind) {
        return pairs.stream()
                .filter(each -> each.address().kind() == kind)
                .map(PortAddress::key)
                .collect(Collectors.toSet());
    }

    private static Stream<FieldValue> keys(Stream<Address> addresses, Kind kind) {
        return addresses
                .flatMap(each -> each.withLinkLocal().stream())
                .filter(each -> each.kind() == kind)
                .map(each -> FieldValue.of(each.octets()));
    }

    private NftNetlink nft() throws NetlinkException {
        if (socket == null) {
            socket = NftNetlink.open(kernel);
        }
        return socket;
    }

    /** Deletes this table, if it exists. */
    public void delete() throws NetlinkException {
        written = null;
        NftNetlink.deleteIfPresent(kernel, name);
    }

    /** Removes both tables; returns what was removed, for the operator. */
    public static List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        List<String> removed = new ArrayList<>();
        for (NftFamily family : List.of(NftFamily.BRIDGE, NftFamily.NETDEV)) {
            TableName each = new TableName(family, TABLE_NAME);
            if (NftNetlink.deleteIfPresent(kernel, each)) {
                removed.add("table " + each);
            }
        }
        return removed;
    }

    @Override
    public void close() {
        if (socket != null) {
            socket.close();
        }
    }
}
