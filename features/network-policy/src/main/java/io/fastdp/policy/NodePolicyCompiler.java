package io.fastdp.policy;

import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.ConnectionVerdict.Reason;
import io.fastdp.policy.TierCompiler.Subject;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Ranges;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles network policies into nftables rules for the pods of this node. Confined to one thread.
 *
 * <p>The rules have three levels. First, a verdict map has an entry for each address of a local pod. If policies
 * isolate the pod, the entry leads to a chain for that combination of policies, which all pods with the same
 * combination share. That chain in turn jumps to the chain of each policy.
 *
 * <p>If the cluster has a ClusterNetworkPolicy, {@link TierCompiler} adds the chains that evaluate both kinds in order.
 *
 * <p>Unchanged parts of the result are the same Java objects as in the previous result, so comparing results is cheap.
 */
final class NodePolicyCompiler {
    /**
     * The content of the tables, except for the sets whose elements depend on pods.
     *
     * @param families the IP families of the addresses that local pods have or can get
     * @param names the patterns of {@code domainNames} whose sets the chains refer to
     * @param guard the anti-spoofing table, unless it is disabled
     */
    record Plan(Set<IpVersion> families, TableParts filter, Set<DomainName> names, Optional<Table> guard) {}

    /** The inputs from the node, besides the cluster's objects. */
    record NodeInputs(
            boolean complete,
            Set<NamespacedName> refused,
            List<Range> own,
            List<Range> network,
            List<NodeSourceAddress> nodes,
            NameResolution resolution) {}

    private final CompilerSettings settings;
    private final FilterChains filter;
    private final PodFilter.Compiler isolations;

    private final TierCompiler tiers;

    NodePolicyCompiler(CompilerSettings settings, ClusterNodes nodes) {
        this.tiers = new TierCompiler(nodes);
        this.settings = settings;
        this.isolations = new PodFilter.Compiler(settings);
        this.filter = new FilterChains(settings);
    }

    boolean isLocal(ActivePod member) {
        return member.pod().node().equals(settings.node());
    }

    /** @param pods those that run on this node, are attached to it, or have one of its own addresses */
    Plan compile(PolicyObjectCache cluster, Collection<ActivePod> pods, NodeInputs now) {
        return new Run(cluster, pods, now).plan();
    }

    /** One compilation. */
    private final class Run {
        private final PolicyObjectCache cluster;
        private final Collection<ActivePod> pods;
        private final NodeInputs now;
        private final MulticastRules multicast;
        private final List<ActivePod> local;
        /** In a fixed order, since the names of chains follow from the order of their rules. */
        private final Set<IpVersion> families = EnumSet.noneOf(IpVersion.class);

        private final TableParts table = new TableParts();
        private final List<Subject> subjects = new ArrayList<>();
        /** The containers whose policies are not known, and which get no connections. */
        private final Set<AttachedContainer> unknown = new HashSet<>();
        /** By the name of the map. */
        private final Map<String, SortedMap<FieldValue, NftVerdict>> verdicts = new HashMap<>();

        private Run(PolicyObjectCache cluster, Collection<ActivePod> pods, NodeInputs now) {
            this.pods = pods;
            this.cluster = cluster;
            this.now = now;
            this.multicast = new MulticastRules(settings.multicast(), now.network());
            this.local = pods.stream()
                    .filter(member -> isLocal(member)
                            || !cluster.attachments(member.pod().name()).isEmpty())
                    .toList();
            local.forEach(member -> member.addresses().forEach(address -> families.add(IpVersion.of(address))));
            cluster.attachments()
                    .forEach(each -> each.addresses().forEach(address -> families.add(IpVersion.of(address))));
            now.own().forEach(range -> families.add(range.family()));
        }

        private Plan plan() {
            for (AttachedContainer each : cluster.attachments()) {
                if (cluster.isUnknown(each) || (!now.complete() && each.pod().isPresent())) {
                    setVerdicts(each.addresses(), Run::unknown);
                    unknown.add(each);
                } else if (cluster.podOf(each).isEmpty()) {
                    setVerdicts(each.addresses(), type -> NftVerdict.ACCEPT);
                }
            }
            local.forEach(this::addPod);
            isolations.sweep(table.chains().keySet());
            NameChains names = new NameChains(
                    now.resolution(), families, addresses(each -> each.has(ClusterPolicy::hasDomainNames)));
            names.addTo(table);
            Map<IpVersion, String> network = addFixedParts(names);
            if (hasTiers()) {
                addTiers(network, names);
            } else {
                tiers.evictUnused();
            }
            Set<DomainName> patterns = cluster.clusterPolicies().stream()
                    .filter(policy -> table.policies().contains(policy.name()))
                    .flatMap(policy -> policy.destinations(DomainName.class))
                    .collect(Collectors.toSet());
            return new Plan(families, table, patterns, guard());
        }

        private void addPod(ActivePod member) {
            if (!now.complete()) {
                addUnknown(member);
                return;
            }
            List<NetworkPolicy> among = cluster.policies(member.pod().name().namespace());
            PodFilter isolation = isolations.of(member, among, families, now.nodes(), now.refused());
            setVerdicts(member.addresses(), type -> isolation.side(type).verdict());
            table.policies().addAll(isolation.policies());
            use(isolation.egress());
            use(isolation.ingress());
            if (cluster.lacksNamespace(member)) {
                addUnknown(member);
            } else {
                List<ClusterPolicy> applying = cluster.clusterPolicies().stream()
                        .filter(policy -> member.matches(policy.subjects()))
                        .toList();
                applying.forEach(policy -> table.policies().add(policy.name()));
                subjects.add(new Subject(member, isolation, applying));
            }
        }

        private void addUnknown(ActivePod member) {
            setVerdicts(member.addresses(), Run::unknown);
            unknown.addAll(cluster.attachments(member.pod().name()));
        }

        private boolean hasTiers() {
            return !cluster.clusterPolicies().isEmpty();
        }

        private boolean isDenied(Subject subject, PolicyType type) {
            return subject.has(policy -> policy.denies(type) || now.refused().contains(policy.name()));
        }

        private boolean isDenied(Subject subject) {
            return isDenied(subject, PolicyType.EGRESS) || isDenied(subject, PolicyType.INGRESS);
        }

        /** The addresses of some subjects, in a fixed order. */
        private List<InetAddress> addresses(Predicate<Subject> which) {
            return subjects.stream()
                    .filter(which)
                    .flatMap(each -> each.pod().addresses().stream())
                    .sorted(Comparator.comparing(FieldValue::address))
                    .toList();
        }

        private void addTiers(Map<IpVersion, String> network, NameChains names) {
            List<InetAddress> known = new ArrayList<>();
            List<InetAddress> limited = new ArrayList<>(addresses(each -> isDenied(each, PolicyType.EGRESS)));
            for (IpVersion family : families) {
                verdicts(PolicyType.EGRESS, family)
                        .forEach((address, verdict) -> (verdict.equals(unknown(PolicyType.EGRESS)) ? limited : known)
                                .add(IpAddresses.exact(address.octets())));
                table.add(TableParts.addresses(TierChains.denySubjects(family), addresses(this::isDenied), family));
                table.add(TableParts.addresses(TierChains.nodeSubjects(family), limited, family));
            }
            tiers.addTo(table, new TierCompiler.Inputs(subjects, known, families, network, now.refused()));
            TierChains fixed = new TierChains(filter, families);
            for (PolicyType type : PolicyType.values()) {
                fixed.chains(type, type == PolicyType.EGRESS ? names.beforeRefusal() : List.of())
                        .forEach(table::add);
                table.counters().add(TierChains.denial(type));
            }
            // The hook costs every received packet time, so it exists only while it can drop one.
            if (!limited.isEmpty()) {
                fixed.toOwnNode().forEach(table::add);
            }
        }

        private void setVerdicts(Collection<InetAddress> addresses, Function<PolicyType, NftVerdict> by) {
            for (PolicyType type : PolicyType.values()) {
                NftVerdict verdict = by.apply(type);
                for (InetAddress address : addresses) {
                    verdicts(type, IpVersion.of(address)).put(FieldValue.address(address), verdict);
                }
            }
        }

        private SortedMap<FieldValue, NftVerdict> verdicts(PolicyType type, IpVersion family) {
            return verdicts.computeIfAbsent(FilterChains.map(type, family), name -> new TreeMap<>());
        }

        private static NftVerdict unknown(PolicyType type) {
            return NftVerdict.goTo(FilterChains.unknown(type));
        }

        /** Adds the chains of a pod's isolation, which pods with the same policies share. */
        private void use(PodFilter.Side side) {
            side.target()
                    .filter(chain -> table.chains().put(chain.name(), chain) == null)
                    .ifPresent(chain -> side.policyChains().forEach(table::add));
        }

        /** Returns the names of the sets of the pod network. */
        private Map<IpVersion, String> addFixedParts(NameChains names) {
            Map<IpVersion, String> ownSets = new EnumMap<>(IpVersion.class);
            for (IpVersion family : families) {
                table.add(FilterChains.groups(family));
                for (PolicyType type : PolicyType.values()) {
                    table.add(SetSpec.ofMap(
                            FilterChains.map(type, family), verdicts(type, family), FieldType.address(family)));
                }
                table.add(FilterChains.selves(
                        family, verdicts(PolicyType.INGRESS, family).keySet()));
                List<Range> own = own(family);
                if (!own.isEmpty()) {
                    ownSets.put(family, addRanges("own", family, own));
                }
            }
            Map<IpVersion, String> network = new EnumMap<>(IpVersion.class);
            now.network().stream()
                    .collect(Collectors.groupingBy(Range::family))
                    .forEach((family, ranges) -> network.put(family, addRanges("network", family, ranges)));
            filter.chains(families, ownSets, hasTiers(), addBroadcasters()).forEach(table::add);
            FilterChains.addPickupChains(table, families, addresses(each -> settings.resumes(each.pod())));
            BaseChains base = new BaseChains(
                    network, network.containsKey(IpVersion.IPV4) ? Optional.of(ipv4OfPods()) : Optional.empty(), names);
            if (restrictsEgress()) {
                base.separate().forEach(table::add);
            } else {
                table.add(filter.knownSources(families, ownSets));
                base.combined().forEach(table::add);
            }
            return network;
        }

        private String addRanges(String prefix, IpVersion family, List<Range> ranges) {
            return table.add(PolicyChain.ranges(prefix + family.number(), ranges, FieldType.address(family)));
        }

        /** Returns the name of the set, unless it would be empty. */
        private Optional<String> addBroadcasters() {
            List<InetAddress> all =
                    addresses(each -> (each.filter().egress().isIsolated() || isDenied(each, PolicyType.EGRESS))
                            && allowsMulticast(each, PolicyType.EGRESS));
            return all.isEmpty() || !families.contains(IpVersion.IPV4)
                    ? Optional.empty()
                    : Optional.of(table.add(TableParts.addresses("broadcasters4", all, IpVersion.IPV4)));
        }

        private boolean allowsMulticast(Subject subject, PolicyType type) {
            if (multicast.ofFlag(type).isEmpty()
                    && subject.has(policy -> now.refused().contains(policy.name())
                            && !policy.rules(type).isEmpty())) {
                return false;
            }
            // The verdict does not depend on which of the pod's policies isolate it in this direction.
            List<NamespacedName> isolating = subject.filter().side(type).isIsolated()
                    ? List.copyOf(subject.filter().policies())
                    : List.of();
            return multicast
                    .side(subject.pod(), type, isolating, subject.policies())
                    .reason()
                    .allowed();
        }

        /** The containers of these pods that may not send, or not receive, multicast and broadcast. */
        private Set<AttachedContainer> withoutMulticast(List<AttachedContainer> pods, PolicyType type) {
            Optional<Reason> ofFlag = multicast.ofFlag(type);
            if (ofFlag.isPresent()) {
                return ofFlag.get().allowed() ? Set.of() : Set.copyOf(pods);
            }
            Set<AttachedContainer> blocked = new HashSet<>(unknown);
            subjects.stream()
                    .filter(each -> !allowsMulticast(each, type))
                    .forEach(each ->
                            blocked.addAll(cluster.attachments(each.pod().pod().name())));
            return blocked;
        }

        /** A pod that is isolated only for ingress counts, because its stray packets are refused. */
        private boolean restrictsEgress() {
            return hasTiers()
                    || families.stream()
                            .flatMap(family -> verdicts(PolicyType.EGRESS, family).values().stream())
                            .anyMatch(verdict -> !verdict.equals(NftVerdict.ACCEPT));
        }

        /** A local container may have an address outside the network's range. */
        private IpPrefix ipv4OfPods() {
            Stream<FieldValue> bounds = Stream.concat(now.network().stream(), now.own().stream())
                    .flatMap(range -> Stream.of(range.first(), range.last()));
            Stream<FieldValue> known = verdicts.values().stream().flatMap(map -> map.keySet().stream());
            return Ranges.enclosing(Stream.concat(bounds, known)
                    .filter(address -> address.ipVersion() == IpVersion.IPV4)
                    .toList());
        }

        /** The node's addresses without those that pods of other nodes still have. */
        private List<Range> own(IpVersion family) {
            List<Range> all =
                    now.own().stream().filter(range -> range.family() == family).toList();
            if (all.isEmpty()) {
                return all;
            }
            List<Range> elsewhere = pods.stream()
                    .filter(member -> !isLocal(member))
                    .flatMap(member -> member.addresses().stream())
                    .filter(address -> IpVersion.of(address) == family)
                    .map(Range::of)
                    .toList();
            return Ranges.union(all).stream()
                    .flatMap(range -> Ranges.without(range, elsewhere).stream())
                    .toList();
        }

        private Optional<Table> guard() {
            if (!settings.antiSpoofing()) {
                return Optional.empty();
            }
            List<AttachedContainer> pods = cluster.attachments().stream()
                    .filter(each -> each.pod().isPresent())
                    .toList();
            Set<AttachedContainer> isolated = new HashSet<>(unknown);
            Set<AttachedContainer> limited = new HashSet<>(hasTiers() ? unknown : Set.of());
            for (Subject each : subjects) {
                List<AttachedContainer> attached =
                        cluster.attachments(each.pod().pod().name());
                if (!each.filter().policies().isEmpty() || isDenied(each)) {
                    isolated.addAll(attached);
                }
                if (isDenied(each, PolicyType.EGRESS)) {
                    limited.addAll(attached);
                }
            }
            MulticastChains blocked = new MulticastChains(
                    withoutMulticast(pods, PolicyType.EGRESS), withoutMulticast(pods, PolicyType.INGRESS));
            return Optional.of(new AntiSpoofingTable(settings).table(pods, isolated, limited, blocked));
        }
    }
}
