package io.fastdp.firewall.table;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.firewall.table.AgentTable.Protection;
import io.fastdp.firewall.table.SetContent.Difference;
import io.fastdp.firewall.table.TableContent.Chain;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one registered nftables table equal to a {@link TableContent}. The table is changed in place if possible,
 * because a packet in flight can miss a table that is replaced (ADR 40). Nothing is committed while nothing changes,
 * because every commit makes other programs read their tables again. Not thread-safe; blocks on the kernel.
 */
public final class ManagedTable implements Closeable {
    /**
     * After this many audits, the table is read in any case. A commit that changes nothing makes no generation, so another
     * program's simultaneous commit can pass for the agent's own.
     */
    static final int MAX_TRUSTING_AUDITS = 30;

    private final TableName name;
    private final TableChanges make;
    private final OwnCommits ownCommits;
    private Protection protection;
    private @Nullable NetlinkKernel kernel;
    private @Nullable NftNetlink socket;

    /** What the kernel has, apart from changes by other programs; null before the first write and after a failure. */
    private @Nullable TableContent written;

    /** A hash of each chain's rules as they were first read back. The kernel adds defaults to the written ones. */
    private final Map<String, Integer> fingerprints = new HashMap<>();

    /** Null until a table of the family {@code netdev} is first written. */
    private @Nullable SavedDeviceChains savedChains;

    private int auditedGeneration;

    /** The audits since the table was last read, if any of them has relied on {@link OwnCommits}. */
    private int trustingAudits;

    private boolean isKnownAbsent;

    /** Opens a socket of its own when it first needs one. */
    public ManagedTable(NetlinkKernel kernel, AgentTable table, NftFamily family) {
        this(table, family, OwnCommits.of(kernel));
        this.kernel = kernel;
    }

    /** Uses the caller's socket, which {@link #close} leaves open. */
    public ManagedTable(NftNetlink socket, AgentTable table, NftFamily family) {
        this(table, family, new OwnCommits());
        this.socket = socket;
    }

    private ManagedTable(AgentTable table, NftFamily family, OwnCommits ownCommits) {
        this.ownCommits = ownCommits;
        this.name = table.in(family);
        this.make = new TableChanges(name);
        this.protection = table.protection();
    }

    /** Makes this an ordinary table, as on a kernel without table owners. */
    public void forgoOwner() {
        protection = Protection.AUDIT;
    }

    /** Commits the differences from the last write. If that is not possible, reconciles the whole table. */
    public void write(TableContent wanted) throws NetlinkException {
        if (!wanted.equals(written) && !tryChange(wanted)) {
            reconcile(wanted);
        }
    }

    /** Commits the differences from the last write, which must have succeeded. */
    public void change(TableContent wanted) throws NetlinkException {
        commit(List.of(), Objects.requireNonNull(written), wanted);
    }

    /** Like {@link #change}, but returns false if the table's content is unknown or the kernel refuses the change. */
    public boolean tryChange(TableContent wanted) throws NetlinkException {
        if (written == null) {
            return false;
        }
        try {
            change(wanted);
            return true;
        } catch (RefusedChangeException e) {
            return false;
        }
    }

    /** Creates the table, or adopts the one that exists. Its counters and its correct elements stay untouched. */
    public void reconcile(TableContent wanted) throws NetlinkException {
        written = null;
        if (exists()) {
            try {
                commit(List.of(creation()), null, wanted);
            } catch (RefusedChangeException e) {
                replace(wanted); // A set or chain of another type cannot be changed in place.
            }
        } else {
            replace(wanted);
        }
        nft().rules(name).forEach((chain, rules) -> fingerprints.put(chain, fingerprint(rules)));
    }

    /** Creates the table anew, in place of any table of this name. */
    public void replace(TableContent wanted) throws NetlinkException {
        // The addition keeps the deletion from failing if another program has just deleted the table.
        List<NftChange> first =
                exists() ? List.of(make.addTable(), make.deleteTable(), creation()) : List.of(creation());
        TableContent empty = new TableContent();
        wanted.elements.keySet().forEach(set -> empty.elements.put(set, Stream::empty));
        try {
            commit(first, empty, wanted);
        } catch (RefusedChangeException e) {
            boolean ownerIsOptional =
                    protection == Protection.TEMPORARY_OWNER || protection == Protection.PERSISTENT_OWNER_OR_AUDIT;
            if (!ownerIsOptional || e.index() != first.size() - 1 || !e.is(Errno.EINVAL, Errno.EOPNOTSUPP)) {
                throw e;
            }
            boolean persists = protection == Protection.PERSISTENT_OWNER_OR_AUDIT;
            forgoOwner();
            if (persists) {
                reconcile(wanted); // The table of the previous agent may be carrying traffic.
            } else {
                replace(wanted);
            }
        }
    }

    private NftChange creation() {
        return switch (protection) {
            case AUDIT -> make.addTable();
            case PERSISTENT_OWNER, PERSISTENT_OWNER_OR_AUDIT -> make.addOwnedTable();
            case TEMPORARY_OWNER -> make.addTemporaryTable();
        };
    }

    /** @param known what the table has after the first changes; null to ask the kernel */
    private void commit(List<NftChange> first, @Nullable TableContent known, TableContent wanted)
            throws NetlinkException {
        written = null;
        if (savedChains == null && name.family() == NftFamily.NETDEV) {
            savedChains = SavedDeviceChains.probe(nft());
        }
        TableContent before = known == null ? new TableContent() : known;
        List<NftChange> changes = new ArrayList<>(first);
        Sets.difference(wanted.counters, before.counters).forEach(counter -> changes.add(make.addCounter(counter)));
        wanted.sets.forEach((set, creation) -> {
            if (!before.sets.containsKey(set)) {
                changes.add(creation.apply(make, set));
            }
        });
        changeElements(before, wanted, changes);
        List<NftChange> last = changeChains(known == null, before, wanted, changes);
        for (NftSet set :
                known == null ? nft().sets(name) : Sets.difference(before.sets.keySet(), wanted.sets.keySet())) {
            boolean endsWithItsRule = set.name().startsWith("__");
            if (!endsWithItsRule
                    && wanted.sets.keySet().stream().map(NftSet::name).noneMatch(set.name()::equals)) {
                changes.add(make.deleteSet(set.name()));
            }
        }
        Sets.difference(before.counters, wanted.counters).forEach(counter -> changes.add(make.deleteCounter(counter)));
        ownCommits.commit(nft(), changes);
        ownCommits.commit(nft(), last);
        written = wanted;
    }

    /** Elements to add or to delete. */
    private record Step(NftSet set, boolean adds, List<NftElement> elements, int batchSize) {}

    private void changeElements(TableContent before, TableContent wanted, List<NftChange> changes)
            throws NetlinkException {
        List<Step> steps = new ArrayList<>();
        List<Step> deletions = new ArrayList<>();
        for (Map.Entry<NftSet, SetContent> each : wanted.elements.entrySet()) {
            NftSet set = each.getKey();
            SetContent content = each.getValue();
            SetContent old = before.elements.get(set);
            Difference difference = content.since(old != null ? old : nft().elements(name, set)::stream);
            // The kernel refuses overlapping ranges and a second value for a key, so the old ones must be deleted
            // first.
            boolean isMap = difference.deleted().stream()
                    .anyMatch(it -> it.value().isPresent() || it.counter().isPresent());
            (set.ranges() || isMap ? steps : deletions)
                    .add(new Step(set, false, difference.deleted(), content.batchSize()));
            steps.add(new Step(set, true, difference.added(), content.batchSize()));
        }
        steps.addAll(deletions.reversed());
        for (Step step : steps) {
            for (List<NftElement> batch : Lists.partition(step.elements(), step.batchSize())) {
                changes.add(step.adds() ? make.addElements(step.set(), batch) : make.deleteElements(step.set(), batch));
                if (batch.size() == step.batchSize()) {
                    ownCommits.commit(nft(), changes);
                    changes.clear();
                }
            }
        }
    }

    /**
     * Returns the deletions that need a later commit. The kernel can drop packets that a base chain sends to a rewritten
     * chain while the same commit deletes that base chain (ADR 40).
     */
    private List<NftChange> changeChains(
            boolean isUnknown, TableContent before, TableContent wanted, List<NftChange> changes)
            throws NetlinkException {
        Map<String, Chain> changed = new LinkedHashMap<>();
        wanted.chains.forEach((key, chain) -> {
            if (!Objects.equals(chain, before.chains.get(key))) {
                changed.put(key, chain);
            }
        });
        List<String> outdated = before.chains.keySet().stream()
                .filter(chain -> changed.containsKey(chain) || !wanted.chains.containsKey(chain))
                .toList();
        List<NftChain> restored = isUnknown ? SavedDeviceChains.restored(nft(), name) : List.of();
        List<NftChain> found = isUnknown ? nft().chains(name) : remaining(outdated);
        if (before.chains.isEmpty()) {
            fingerprints.clear();
        }
        outdated.forEach(fingerprints::remove);
        Map<String, Chain> missing = new LinkedHashMap<>(changed);
        List<NftChange> deletions = new ArrayList<>();
        List<NftChange> last = new ArrayList<>();
        boolean rewrites =
                found.stream().anyMatch(chain -> chain.base().isEmpty() && changed.containsKey(chain.name()));
        for (NftChain chain : found) {
            Chain next = changed.get(chain.name());
            if (next != null || !wanted.chains.containsKey(chain.name())) {
                changes.add(make.flushChain(chain.name()));
                if (next != null && next.matches(chain) && !restored.contains(chain)) {
                    missing.remove(chain.name());
                } else if (next == null && rewrites && chain.isAcceptingBase()) {
                    last.add(make.deleteChain(chain.name()));
                } else {
                    deletions.add(make.deleteChain(chain.name()));
                }
            }
        }
        changes.addAll(deletions);
        missing.values().forEach(chain -> changes.add(chain.addTo(make)));
        changed.forEach((key, chain) -> rulesOf(chain).forEach(rule -> changes.add(make.appendRule(key, rule))));
        return last;
    }

    /** Some kernels delete a chain with its device and others keep it, so only the kernel knows which ones remain. */
    private List<NftChain> remaining(List<String> chains) throws NetlinkException {
        List<NftChain> found = new ArrayList<>();
        for (String chain : chains) {
            nft().chain(name, chain).ifPresent(found::add);
        }
        return found;
    }

    private List<NftRule> rulesOf(Chain chain) {
        return savedChains != null && chain instanceof TableContent.OnDevice onDevice
                ? savedChains.loadable(chain.rules(), onDevice.hook().layer == HookPriority.Layer.DEVICE_EGRESS)
                : chain.rules();
    }

    /** Whether the table is as it was last written. This costs one short request while no other program changes any table. */
    public boolean isIntact() throws NetlinkException {
        TableContent expected = written;
        if (expected == null || protection != Protection.AUDIT) {
            return expected != null;
        }
        int generation = nft().generation(); // read first, so that the next audit notices a change during this one
        if (generation == auditedGeneration && trustingAudits == 0) {
            return true;
        }
        if (trustingAudits < MAX_TRUSTING_AUDITS
                && (generation == auditedGeneration
                        || (ownCommits.explain(auditedGeneration, generation) && hasNewRules(expected)))) {
            trustingAudits++;
        } else if (hasRules(expected) && hasChains(expected) && hasElements(expected)) {
            trustingAudits = 0;
        } else {
            return false;
        }
        auditedGeneration = generation;
        return true;
    }

    /** Reads back the chains that were written since the last audit, so that a later one notices a replaced rule. */
    private boolean hasNewRules(TableContent expected) throws NetlinkException {
        for (String chain : List.copyOf(Sets.difference(expected.chains.keySet(), fingerprints.keySet()))) {
            List<NftRule> rules = nft().rules(name, chain);
            if (rules.size()
                    != rulesOf(Objects.requireNonNull(expected.chains.get(chain)))
                            .size()) {
                return false;
            }
            if (!rules.isEmpty()) {
                fingerprints.put(chain, fingerprint(rules));
            }
        }
        return true;
    }

    private boolean hasRules(TableContent expected) throws NetlinkException {
        Map<String, List<NftRule>> found = nft().rules(name);
        Map<String, Integer> hashes = Map.copyOf(Maps.transformValues(found, ManagedTable::fingerprint));
        hashes.forEach(fingerprints::putIfAbsent);
        return expected.chains.keySet().containsAll(found.keySet())
                && expected.hasRuleCounts(found, this::rulesOf)
                && hashes.equals(fingerprints);
    }

    /** A rule's own counter changes with the traffic, so it is left out. */
    private static int fingerprint(List<NftRule> rules) {
        return Lists.transform(
                        rules,
                        rule -> new NftRule(
                                rule.expressions().stream()
                                        .filter(each -> !each.name().equals("counter"))
                                        .toList(),
                                rule.comment()))
                .hashCode();
    }

    private boolean hasChains(TableContent expected) throws NetlinkException {
        if (name.family() == NftFamily.IP || name.family() == NftFamily.IP6) {
            return true; // The kernel lists the chains of a whole family, and kube-proxy has thousands in these two.
        }
        if (!SavedDeviceChains.restored(nft(), name).isEmpty()) {
            return false; // The fingerprints miss this if the chain was written after the last audit.
        }
        return nft().chains(name).stream().allMatch(found -> {
            Chain chain = expected.chains.get(found.name());
            return chain != null && chain.matches(found);
        });
    }

    private boolean hasElements(TableContent expected) throws NetlinkException {
        for (Map.Entry<NftSet, SetContent> each : expected.elements.entrySet()) {
            Stream<NftElement> wanted = each.getValue().elements();
            if (each.getValue().isSampled()) {
                Optional<NftElement> sample = wanted.findAny();
                if (sample.isPresent()
                        && !nft().contains(name, each.getKey(), sample.get().first())) {
                    return false;
                }
            } else if (!Set.copyOf(nft().elements(name, each.getKey())).equals(wanted.collect(Collectors.toSet()))) {
                return false;
            }
        }
        return true;
    }

    /** Undoes what other programs have changed since the last write, and returns whether that was needed. */
    public boolean repair() throws NetlinkException {
        TableContent expected = written;
        if (expected == null || isIntact()) {
            return false;
        }
        reconcile(expected);
        return true;
    }

    /** Writes and repairs a table that exists only while it is needed. An unneeded one costs no socket and no further request. */
    public void maintain(Optional<TableContent> wanted) throws NetlinkException {
        if (wanted.isPresent()) {
            isKnownAbsent = false;
            write(wanted.get());
            repair();
        } else if (!isKnownAbsent) {
            remove();
            close();
            isKnownAbsent = true;
        }
    }

    /** The packets that each counter has counted, by its name. */
    public Map<String, Long> packets() throws NetlinkException {
        return nft().counters(name).stream().collect(Collectors.toMap(NftCounter::name, NftCounter::packets));
    }

    /** The keys that a set has in the kernel. */
    public List<FieldValue> keys(NftSet set) throws NetlinkException {
        return Lists.transform(nft().elements(name, set), NftElement::first);
    }

    /** Deletes the table, also one that an earlier agent has left. Returns whether it deleted one. */
    public boolean remove() throws NetlinkException {
        written = null;
        try {
            boolean exists = exists();
            if (exists) {
                nft().commit(List.of(make.deleteTable()));
            }
            return exists;
        } catch (NetlinkException e) {
            boolean hasOtherOwner = e instanceof RefusedChangeException && e.is(Errno.EPERM);
            if (NftErrors.isAbsent(e) || (hasOtherOwner && protection == Protection.TEMPORARY_OWNER)) {
                return false;
            }
            throw e;
        }
    }

    /** A refused transaction takes the kernel much longer than this list. */
    private boolean exists() throws NetlinkException {
        return nft().tables().contains(name);
    }

    private NftNetlink nft() throws NetlinkException {
        if (socket == null) {
            socket = NftNetlink.open(Objects.requireNonNull(kernel));
        }
        return socket;
    }

    /** Closes the table's own socket. The table stays in the kernel, unless it is temporary. */
    @Override
    public void close() {
        if (kernel != null && socket != null) {
            socket.close();
            socket = null;
        }
    }
}
