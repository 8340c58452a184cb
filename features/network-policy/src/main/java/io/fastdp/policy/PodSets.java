package io.fastdp.policy;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.PodSetDefinition.Named;
import io.fastdp.policy.PodSetDefinition.Selected;
import io.fastdp.policy.PolicyObjectCache.PodChange;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.table.PackedKeys;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the nftables sets of pod addresses and named ports that policy rules refer to. A pod change is applied
 * incrementally, and only to the sets that it can affect. Confined to one thread.
 */
final class PodSets {
    /** Up to this many sets, trying all of them is faster than a search in the index. */
    private static final int FEW = 8;

    private final Predicate<Pod> isLocal;
    /** By their names. */
    private final Map<String, PodSet> sets = new HashMap<>();

    private final LabelIndex<PodSet> index = new LabelIndex<>();

    /** @param isLocal whether a pod runs on this node */
    PodSets(Predicate<Pod> isLocal) {
        this.isLocal = isLocal;
    }

    /** The elements of one id: a set for each family. */
    private final class PodSet {
        private final PodSetDefinition id;
        private final Elements ipv4;
        private final Elements ipv6;

        private PodSet(String name, PodSetDefinition id) {
            this.id = id;
            ipv4 = new Elements(name, id, IpVersion.IPV4);
            ipv6 = new Elements(name, id, IpVersion.IPV6);
        }

        private Elements of(IpVersion family) {
            return family == IpVersion.IPV4 ? ipv4 : ipv6;
        }

        private void change(ActivePod member, boolean add) {
            if (id instanceof Selected selected) {
                if (matches(selected, member)) {
                    for (InetAddress address : member.addresses()) {
                        of(IpVersion.of(address)).changes.put(FieldValue.address(address), add);
                    }
                }
            } else if (id instanceof Named named && (!named.local() || isLocal.test(member.pod()))) {
                for (Pod.Port port : member.pod().ports()) {
                    if (named.any().contains(port.name())) {
                        for (InetAddress address : member.addresses()) {
                            of(IpVersion.of(address)).changes.put(key(address, port), add);
                        }
                    }
                }
            }
        }

        private static boolean matches(Selected selected, ActivePod member) {
            for (PodSelector each : selected.any()) {
                if (member.matches(each)) {
                    return true;
                }
            }
            return false;
        }

        private static FieldValue key(InetAddress address, Pod.Port port) {
            return FieldValue.joined(
                    FieldValue.address(address),
                    FieldValue.u8(port.name().protocol().number()),
                    FieldValue.be16(port.number()));
        }

        private void applyChanges() {
            ipv4.applyChanges();
            ipv6.applyChanges();
        }
    }

    /** A set and its pending changes. */
    private static final class Elements {
        private SetSpec spec;
        private final Map<FieldValue, Boolean> changes = new HashMap<>();

        private Elements(String name, PodSetDefinition id, IpVersion family) {
            FieldType[] key = id instanceof Named
                    ? new FieldType[] {FieldType.address(family), FieldType.PROTOCOL, FieldType.PORT}
                    : new FieldType[] {FieldType.address(family)};
            spec = SetSpec.of(nameOf(name, family), List.of(), key);
        }

        private void applyChanges() {
            PackedKeys keys = spec.keys().with(changes);
            changes.clear();
            if (!keys.equals(spec.keys())) {
                spec = spec.with(keys);
            }
        }
    }

    /** The name of a family's set in the table. */
    static String nameOf(String name, IpVersion family) {
        return name + "-" + family.number();
    }

    /** Applies changes of pods. */
    void update(Collection<PodChange> changes) {
        Set<PodSet> changed = new HashSet<>();
        // Removals first, because an address can move from one pod to another.
        for (PodChange each : changes) {
            change(each.before(), false, changed);
        }
        for (PodChange each : changes) {
            change(each.after(), true, changed);
        }
        changed.forEach(PodSet::applyChanges);
    }

    private void change(@Nullable ActivePod member, boolean add, Set<PodSet> changed) {
        if (member != null) {
            for (PodSet each : index.candidates(member)) {
                each.change(member, add);
                changed.add(each);
            }
        }
    }

    /** Keeps exactly these sets, by their names; new ones get their elements from the members. */
    void keep(Map<String, PodSetDefinition> wanted, Collection<ActivePod> members) {
        sets.entrySet().removeIf(each -> {
            boolean unused = !wanted.containsKey(each.getKey());
            if (unused) {
                index.remove(each.getValue().id, each.getValue());
            }
            return unused;
        });
        LabelIndex<PodSet> ofFresh = new LabelIndex<>();
        List<PodSet> fresh = new ArrayList<>();
        wanted.forEach((name, id) -> {
            if (!sets.containsKey(name)) {
                PodSet set = new PodSet(name, id);
                sets.put(name, set);
                index.add(id, set);
                ofFresh.add(id, set);
                fresh.add(set);
            }
        });
        if (!fresh.isEmpty()) {
            for (ActivePod member : members) {
                for (PodSet set : fresh.size() <= FEW ? fresh : ofFresh.candidates(member)) {
                    set.change(member, true);
                }
            }
            fresh.forEach(PodSet::applyChanges);
        }
    }

    /** All sets of these families. */
    List<SetSpec> specs(Collection<IpVersion> families) {
        List<SetSpec> all = new ArrayList<>(sets.size() * families.size());
        for (PodSet set : sets.values()) {
            for (IpVersion family : families) {
                all.add(set.of(family).spec);
            }
        }
        return all;
    }
}
