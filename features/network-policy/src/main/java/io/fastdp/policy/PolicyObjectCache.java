package io.fastdp.policy;

import com.google.common.collect.Sets;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodUid;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cache of the cluster's pods, namespaces and network policies, which also decides which pod owns each IP address.
 * Confined to one thread.
 *
 * <p>Addresses are reused, so the API server may briefly list two pods with the same one. It then belongs to the pod
 * that is not terminating, or else to the one that got it last. Containers attached to this node own their allocated
 * addresses whatever the API server lists, and their floating addresses unless it lists them only for other pods.
 *
 * <p>The launcher pods of one virtual machine are one holder of its fixed address: the port of one that has ended counts as the other's.
 */
final class PolicyObjectCache {
    /** A pod before and after a change. A side is null if the pod does not exist or owns no addresses. */
    record PodChange(@Nullable ActivePod before, @Nullable ActivePod after) {}

    private final Revision podChanges = new Revision();
    private final Revision otherChanges = new Revision();

    /** All pods of a namespace share its value, which is never empty. */
    private final Map<String, Optional<Namespace>> namespaces = otherChanges.track(new HashMap<>());

    private final Map<NamespacedName, Pod> pods = podChanges.track(new HashMap<>());
    private final Map<String, Map<NamespacedName, NetworkPolicy>> policies = new HashMap<>();
    /** Sorted copies for readers. The same list is returned until a policy changes. */
    private final Map<String, List<NetworkPolicy>> policyLists = new HashMap<>();

    private final Map<NamespacedName, ClusterPolicy> clusterPolicies = otherChanges.track(new HashMap<>());
    /** The same in the order of evaluation; null after a change. */
    private @Nullable List<ClusterPolicy> ordered;

    private final Map<Integer, AttachedContainer> attachments = otherChanges.track(new TreeMap<>());
    private final Map<InetAddress, AttachedContainer> attached = new HashMap<>();
    private final Map<NamespacedName, List<AttachedContainer>> attachmentsOfPods = new HashMap<>();
    /** The containers as they were reported. */
    private final Map<Integer, AttachedContainer> reports = new HashMap<>();

    /** Those of them that have floating addresses. */
    private final Map<Integer, AttachedContainer> withFloating = new HashMap<>();

    /** The active pods that list each address, with the one that got it last at the end. */
    private final AddressClaims claims = new AddressClaims();

    private final Map<NamespacedName, ActivePod> activePods = new HashMap<>();
    /** The uids of the pods that have each fixed address, according to their nodes. */
    private final Map<InetAddress, Set<String>> fixed = otherChanges.track(new HashMap<>());
    /** The uids of the pods that are known to be gone, until the watch reports their deletion. */
    private final Map<NamespacedName, PodUid> gone = new HashMap<>();

    /** Pods whose owned addresses must be recomputed. */
    private Set<NamespacedName> dirty = new LinkedHashSet<>();

    /** A number that grows with each change of a pod. */
    long podRevision() {
        return podChanges.number();
    }

    /** A number that grows with each change of a namespace, a policy, a container or a fixed address. */
    long otherRevision() {
        return otherChanges.number();
    }

    void put(Namespace namespace) {
        if (!Optional.of(namespace).equals(namespaces.get(namespace.name()))) {
            namespaces.put(namespace.name(), Optional.of(namespace));
            markNamespaceDirty(namespace.name());
        }
    }

    void removeNamespace(String name) {
        if (namespaces.remove(name) != null) {
            markNamespaceDirty(name);
        }
    }

    private void markNamespaceDirty(String namespace) {
        for (NamespacedName pod : pods.keySet()) {
            if (pod.namespace().equals(namespace)) {
                dirty.add(pod);
            }
        }
    }

    void put(ClusterPolicy policy) {
        clusterPolicies.put(policy.name(), policy);
        ordered = null;
    }

    void removeClusterPolicy(NamespacedName name) {
        clusterPolicies.remove(name);
        ordered = null;
    }

    void put(NetworkPolicy policy) {
        String namespace = policy.name().namespace();
        Map<NamespacedName, NetworkPolicy> all =
                policies.computeIfAbsent(namespace, name -> otherChanges.track(new TreeMap<>()));
        if (!policy.equals(all.get(policy.name()))) {
            all.put(policy.name(), policy);
            policyLists.remove(namespace);
        }
    }

    void removeNetworkPolicy(NamespacedName name) {
        Map<NamespacedName, NetworkPolicy> all = policies.getOrDefault(name.namespace(), Map.of());
        if (all.containsKey(name)) {
            all.remove(name);
            policyLists.remove(name.namespace());
            if (all.isEmpty()) {
                policies.remove(name.namespace());
            }
        }
    }

    void put(Pod pod) {
        if (pod.uid().equals(gone.get(pod.name()))) {
            return;
        }
        gone.remove(pod.name());
        Pod before = pods.get(pod.name());
        if (!pod.equals(before)) {
            pods.put(pod.name(), pod);
            claim(pod.name(), before, pod);
        }
    }

    /** Removes a pod ahead of the watch, and ignores the changes of it that the watch has yet to report. */
    void forgetPod(NamespacedName name, String uid) {
        Pod pod = pods.get(name);
        if (pod != null && pod.active() && pod.hasUid(uid)) {
            removePod(name);
            gone.put(name, pod.uid());
        }
    }

    void removePod(NamespacedName name) {
        gone.remove(name);
        Pod pod = pods.remove(name);
        if (pod != null) {
            claim(name, pod, null);
        }
    }

    private void claim(NamespacedName name, @Nullable Pod before, @Nullable Pod after) {
        dirty.add(name);
        boolean same = before != null && after != null && before.uid().equals(after.uid());
        List<InetAddress> old = before != null && before.active() ? before.addresses() : List.of();
        List<InetAddress> current = after != null && after.active() ? after.addresses() : List.of();
        for (InetAddress address : old) {
            if (!same || !current.contains(address)) {
                List<NamespacedName> left = new ArrayList<>(claims.of(address));
                left.remove(name);
                setClaims(address, left);
            }
        }
        for (InetAddress address : current) {
            List<NamespacedName> all = claims.of(address);
            if (!all.contains(name)) {
                List<NamespacedName> more = new ArrayList<>(all);
                more.add(name);
                setClaims(address, more);
            } else {
                dirty.addAll(all); // the pod may have begun to terminate
            }
        }
        // A target pod can end before the API server has listed an address for it.
        List.copyOf(attachments(name)).forEach(each -> each.addresses().forEach(this::reattach));
    }

    private void setClaims(InetAddress address, List<NamespacedName> names) {
        dirty.addAll(claims.of(address));
        dirty.addAll(names);
        claims.set(address, names);
        reattach(address);
    }

    /** Decides again on the containers for which the holder of an address matters. */
    private void reattach(InetAddress address) {
        for (AttachedContainer each : List.copyOf(withFloating.values())) {
            if (each.floating().contains(address)) {
                attach(each);
            }
        }
        Optional.ofNullable(attached.get(address))
                .map(here -> reports.get(here.link()))
                .filter(each -> !effective(each).equals(attachments.get(each.link())))
                .ifPresent(this::attach);
    }

    void setFixedAddresses(Map<InetAddress, Set<String>> uids) {
        for (InetAddress address : Sets.union(fixed.keySet(), uids.keySet()).immutableCopy()) {
            Set<String> holders = uids.get(address);
            Set<String> before = holders == null ? fixed.remove(address) : fixed.put(address, holders);
            if (!Objects.equals(before, holders)) {
                reattach(address);
                dirty.addAll(claims.of(address));
            }
        }
    }

    /** The pods that list an address, without those that have lost it to another pod although the API server still lists them. */
    private List<NamespacedName> claimants(InetAddress address) {
        List<NamespacedName> all = claims.of(address);
        Set<String> uids = fixed.get(address);
        return uids == null
                ? all
                : all.stream().filter(name -> holds(pods.get(name), uids)).toList();
    }

    /** A launcher whose node cannot announce it keeps the address through the other launcher. */
    private boolean holds(@Nullable Pod pod, Set<String> uids) {
        if (pod == null) {
            return false;
        }
        return uids.contains(pod.uid().toString())
                || (pod.isLauncher()
                        && pods.values().stream()
                                .anyMatch(other -> other.hasGuestOf(pod)
                                        && uids.contains(other.uid().toString())));
    }

    private AttachedContainer effective(AttachedContainer reported) {
        AttachedContainer own = reported.withoutFloating(address -> isOfAnotherPod(address, reported));
        return podOf(own).isPresent()
                ? own
                : own.addresses().stream()
                        .filter(fixed::containsKey)
                        .flatMap(address -> claimants(address).stream())
                        .filter(name -> own.pod().map(NamespacedName::namespace).equals(Optional.of(name.namespace())))
                        .flatMap(name -> Optional.ofNullable(pods.get(name)).stream())
                        .filter(pod -> pod.active() && pod.isLauncher())
                        .findFirst()
                        .map(other -> new AttachedContainer(
                                own.link(),
                                Optional.of(other.name()),
                                other.uid().toString(),
                                own.addresses(),
                                own.floating()))
                        .orElse(own);
    }

    private boolean isOfAnotherPod(InetAddress address, AttachedContainer holder) {
        List<NamespacedName> listed = claims.of(address);
        return !listed.isEmpty() && holder.pod().filter(listed::contains).isEmpty();
    }

    void attach(AttachedContainer reported) {
        detach(reported.link());
        if (!reported.floating().isEmpty()) {
            withFloating.put(reported.link(), reported);
        }
        reports.put(reported.link(), reported);
        AttachedContainer attachment = effective(reported);
        attachments.put(attachment.link(), attachment);
        attachment.addresses().forEach(address -> attached.put(address, attachment));
        attachment
                .pod()
                .ifPresent(pod -> attachmentsOfPods
                        .computeIfAbsent(pod, name -> new ArrayList<>())
                        .add(attachment));
        markDirty(attachment);
    }

    void detach(int link) {
        withFloating.remove(link);
        reports.remove(link);
        AttachedContainer old = attachments.remove(link);
        if (old != null) {
            old.addresses().forEach(address -> attached.remove(address, old));
            old.pod()
                    .ifPresent(pod -> attachmentsOfPods.computeIfPresent(pod, (name, all) -> {
                        all.remove(old);
                        return all.isEmpty() ? null : all;
                    }));
            markDirty(old);
        }
    }

    private void markDirty(AttachedContainer attachment) {
        attachment.pod().ifPresent(dirty::add);
        attachment.addresses().forEach(address -> dirty.addAll(claims.of(address)));
    }

    /** The pod that a container belongs to, if the API server has listed it. */
    Optional<Pod> podOf(AttachedContainer attachment) {
        return attachment
                .pod()
                .map(pods::get)
                .filter(Pod::active)
                .filter(pod -> attachment.uid().isEmpty() || pod.hasUid(attachment.uid()));
    }

    /** Recomputes which addresses the changed pods own, and returns the changes since the last call. */
    List<PodChange> collectChanges() {
        List<PodChange> changes = new ArrayList<>();
        for (NamespacedName name : dirty) {
            ActivePod before = activePods.get(name);
            ActivePod after = member(name);
            if (Objects.equals(before, after)) {
                continue;
            }
            if (after == null) {
                activePods.remove(name);
            } else {
                activePods.put(name, after);
            }
            changes.add(new PodChange(before, after));
        }
        dirty = new LinkedHashSet<>(); // A cleared set would keep the size that the first list has given it.
        return changes;
    }

    private @Nullable ActivePod member(NamespacedName name) {
        Pod pod = pods.get(name);
        if (pod == null || !pod.active()) {
            return null;
        }
        Set<InetAddress> own = new LinkedHashSet<>();
        for (InetAddress address : pod.addresses()) {
            if (owner(address).filter(name::equals).isPresent()) {
                own.add(address);
            }
        }
        for (AttachedContainer each : attachmentsOfPods.getOrDefault(name, List.of())) {
            if (podOf(each).isPresent()) {
                own.addAll(each.addresses());
            }
        }
        if (own.isEmpty()) {
            return null;
        }
        List<InetAddress> addresses = List.copyOf(own);
        return new ActivePod(
                pod,
                namespaces.getOrDefault(name.namespace(), Optional.empty()),
                addresses.equals(pod.addresses()) ? pod.addresses() : addresses);
    }

    private Optional<NamespacedName> owner(InetAddress address) {
        AttachedContainer here = attached.get(address);
        if (here != null) {
            return podOf(here).map(Pod::name);
        }
        List<NamespacedName> all = claimants(address);
        for (int i = all.size() - 1; i >= 0; i--) {
            Pod pod = pods.get(all.get(i));
            if (pod != null && !pod.terminating()) {
                return Optional.of(all.get(i));
            }
        }
        return all.isEmpty() ? Optional.empty() : Optional.of(all.getLast());
    }

    /** A cache of only these pods, with their namespaces. A namespace that was deleted has only the label of its name. */
    PolicyObjectCache withOnly(List<Pod> others) {
        PolicyObjectCache small = new PolicyObjectCache();
        for (Pod pod : others) {
            String name = pod.name().namespace();
            small.put(namespaces
                    .getOrDefault(name, Optional.empty())
                    .orElseGet(() -> new Namespace(name, Map.of(Namespace.NAME_LABEL, name))));
            small.put(pod);
        }
        small.collectChanges();
        return small;
    }

    /** The pod that has an address, as of the last {@link #collectChanges}. */
    Optional<ActivePod> at(InetAddress address) {
        return owner(address)
                .map(activePods::get)
                .filter(member -> member.addresses().contains(address));
    }

    /** The known pods that match, sorted by name. Active pods have only the addresses that they own. */
    List<Pod> pods(Predicate<Pod> wanted) {
        return pods.values().stream()
                .map(this::withOwnedAddresses)
                .filter(wanted)
                .sorted(Comparator.comparing(Pod::name))
                .toList();
    }

    @SuppressWarnings("ReferenceEquality") // A pod that owns all its addresses shares their list.
    private Pod withOwnedAddresses(Pod pod) {
        ActivePod member = activePods.get(pod.name());
        List<InetAddress> own = member == null ? List.of() : member.addresses();
        return pod.active() && own != pod.addresses() ? pod.with(own) : pod;
    }

    Optional<ActivePod> activePod(NamespacedName name) {
        return Optional.ofNullable(activePods.get(name));
    }

    Collection<ActivePod> activePods() {
        return Collections.unmodifiableCollection(activePods.values());
    }

    Collection<AttachedContainer> attachments() {
        return Collections.unmodifiableCollection(attachments.values());
    }

    /** The attached containers of a pod, including those of an earlier pod with the same name. */
    List<AttachedContainer> attachments(NamespacedName pod) {
        return Collections.unmodifiableList(attachmentsOfPods.getOrDefault(pod, List.of()));
    }

    /** Whether the address belongs to a local container whose policies are not known yet. */
    boolean isUnknown(InetAddress address) {
        AttachedContainer here = attached.get(address);
        return (here != null && isUnknown(here))
                || at(address).filter(this::lacksNamespace).isPresent();
    }

    /** Whether cluster policies cannot be applied to a pod, because the labels of its namespace are not known yet. */
    boolean lacksNamespace(ActivePod member) {
        return member.namespace().isEmpty() && !clusterPolicies.isEmpty();
    }

    /** Whether policies may isolate a container whose pod the API server has not listed. */
    boolean isUnknown(AttachedContainer attachment) {
        if (podOf(attachment).isPresent() || attachment.pod().isEmpty()) {
            return false;
        }
        String namespace = attachment.pod().get().namespace();
        return !namespaces.containsKey(namespace) || policies.containsKey(namespace) || !clusterPolicies.isEmpty();
    }

    /** The policies of a namespace, sorted by name. The same list is returned until one changes. */
    List<NetworkPolicy> policies(String namespace) {
        Map<NamespacedName, NetworkPolicy> all = policies.get(namespace);
        return all == null ? List.of() : policyLists.computeIfAbsent(namespace, name -> List.copyOf(all.values()));
    }

    List<NetworkPolicy> policies() {
        return policies.values().stream().flatMap(all -> all.values().stream()).toList();
    }

    /** The cluster policies in the order of evaluation. */
    List<ClusterPolicy> clusterPolicies() {
        if (ordered == null) {
            ordered = clusterPolicies.values().stream()
                    .sorted(ClusterPolicy.ORDER)
                    .toList();
        }
        return ordered;
    }
}
