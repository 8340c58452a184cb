package io.fastdp.policy;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Ranges;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import java.net.InetAddress;
import java.util.Collection;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles network policies into nftables rules for the pods of this node. Confined to one thread.
 *
 * <p>The rules have three levels. First, a verdict map has an entry for each address of a local pod. If policies
 * isolate the pod, the entry leads to a chain for that combination of policies, which all pods with the same
 * combination share. That chain in turn jumps to the chain of each policy.
 *
 * <p>Unchanged parts of the result are the same Java objects as in the previous result, so comparing results is cheap.
 */
final class NodePolicyCompiler {
    /**
     * The content of the tables, except for the sets whose elements depend on pods.
     *
     * @param families the IP families of the addresses that local pods have or can get
     * @param policies those that isolate a pod of this node
     * @param podSets the pod sets that the chains refer to, by name
     * @param guard the anti-spoofing table, unless it is disabled
     */
    record Plan(
            Set<IpVersion> families,
            Set<NamespacedName> policies,
            Map<String, SetSpec> sets,
            Map<String, Chain> chains,
            Map<String, PodSetDefinition> podSets,
            Optional<Table> guard) {}

    /** The inputs from the node, besides the cluster's objects. */
    record NodeInputs(
            boolean complete,
            Set<NamespacedName> refused,
            List<Range> own,
            List<Range> network,
            List<NodeSourceAddress> nodes) {}

    private final CompilerSettings settings;
    private final FilterChains filter;
    private final AntiSpoofingTable guard;
    private final PodFilter.Compiler isolations = new PodFilter.Compiler();

    NodePolicyCompiler(CompilerSettings settings) {
        this.settings = settings;
        this.filter = new FilterChains(settings);
        this.guard = new AntiSpoofingTable(settings);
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
        private final List<ActivePod> local;
        private final Set<IpVersion> families;
        private final Set<NamespacedName> policies = new HashSet<>();
        private final Map<String, SetSpec> sets = new HashMap<>();
        private final Map<String, Chain> chains = new HashMap<>();
        private final Map<String, PodSetDefinition> podSets = new HashMap<>();
        /** By the name of the map. */
        private final Map<String, SortedMap<FieldValue, NftVerdict>> verdicts = new HashMap<>();

        private Run(PolicyObjectCache cluster, Collection<ActivePod> pods, NodeInputs now) {
            this.pods = pods;
            this.cluster = cluster;
            this.now = now;
            this.local = pods.stream()
                    .filter(member -> isLocal(member)
                            || !cluster.attachments(member.pod().name()).isEmpty())
                    .toList();
            this.families = Stream.of(
                            local.stream()
                                    .flatMap(member -> member.addresses().stream())
                                    .map(IpVersion::of),
                            cluster.attachments().stream()
                                    .flatMap(each -> each.addresses().stream())
                                    .map(IpVersion::of),
                            now.own().stream().map(range -> range.first().ipVersion()))
                    .flatMap(Function.identity())
                    // In a fixed order, since the names of chains follow from the order of their rules.
                    .collect(Collectors.toCollection(() -> EnumSet.noneOf(IpVersion.class)));
        }

        private Plan plan() {
            Set<AttachedContainer> isolated = new HashSet<>();
            for (AttachedContainer each : cluster.attachments()) {
                if (cluster.isUnknown(each) || (!now.complete() && each.pod().isPresent())) {
                    setVerdicts(each.addresses(), Run::unknown);
                    isolated.add(each);
                } else if (cluster.podOf(each).isEmpty()) {
                    setVerdicts(each.addresses(), type -> NftVerdict.ACCEPT);
                }
            }
            for (ActivePod member : local) {
                List<AttachedContainer> attached =
                        cluster.attachments(member.pod().name());
                if (!now.complete()) {
                    setVerdicts(member.addresses(), Run::unknown);
                    isolated.addAll(attached);
                    continue;
                }
                List<NetworkPolicy> among = cluster.policies(member.pod().name().namespace());
                PodFilter isolation = isolations.of(member, among, families, now.nodes(), now.refused());
                setVerdicts(member.addresses(), type -> isolation.side(type).verdict());
                if (!isolation.policies().isEmpty()) {
                    isolated.addAll(attached);
                    policies.addAll(isolation.policies());
                    use(isolation.egress());
                    use(isolation.ingress());
                }
            }
            isolations.sweep(chains.keySet());
            addFixedParts();
            return new Plan(families, policies, Map.copyOf(sets), Map.copyOf(chains), podSets, guard(isolated));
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
                    .filter(chain -> chains.put(chain.name(), chain) == null)
                    .ifPresent(chain -> {
                        for (PolicyChain each : side.policyChains()) {
                            chains.put(each.chain().name(), each.chain());
                            podSets.putAll(each.podSets());
                            each.ranges().forEach(set -> sets.putIfAbsent(set.name(), set));
                        }
                    });
        }

        private void addFixedParts() {
            Map<IpVersion, String> ownSets = new EnumMap<>(IpVersion.class);
            for (IpVersion family : families) {
                add(FilterChains.groups(family));
                for (PolicyType type : PolicyType.values()) {
                    add(SetSpec.ofMap(
                            FilterChains.map(type, family), verdicts(type, family), FieldType.address(family)));
                }
                add(FilterChains.selves(
                        family, verdicts(PolicyType.INGRESS, family).keySet()));
                List<Range> own = own(family);
                if (!own.isEmpty()) {
                    SetSpec set = PolicyChain.ranges("own" + family.number(), own, FieldType.address(family));
                    add(set);
                    ownSets.put(family, set.name());
                }
            }
            Map<IpVersion, String> network = new EnumMap<>(IpVersion.class);
            now.network().stream()
                    .collect(Collectors.groupingBy(range -> range.first().ipVersion()))
                    .forEach((family, ranges) -> {
                        SetSpec set =
                                PolicyChain.ranges("network" + family.number(), ranges, FieldType.address(family));
                        add(set);
                        network.put(family, set.name());
                    });
            filter.chains(
                            families,
                            ownSets,
                            network,
                            network.containsKey(IpVersion.IPV4) ? Optional.of(ipv4OfPods()) : Optional.empty())
                    .forEach(chain -> chains.put(chain.name(), chain));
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

        private void add(SetSpec set) {
            sets.put(set.name(), set);
        }

        /** The node's addresses without those that pods of other nodes still have. */
        private List<Range> own(IpVersion family) {
            List<Range> all = now.own().stream()
                    .filter(range -> range.first().ipVersion() == family)
                    .toList();
            if (all.isEmpty()) {
                return all;
            }
            List<Range> elsewhere = pods.stream()
                    .filter(member -> !isLocal(member))
                    .flatMap(member -> member.addresses().stream())
                    .filter(address -> IpVersion.of(address) == family)
                    .map(FieldValue::address)
                    .map(key -> new Range(key, key))
                    .toList();
            return Ranges.union(all).stream()
                    .flatMap(range -> Ranges.without(range, elsewhere).stream())
                    .toList();
        }

        private Optional<Table> guard(Set<AttachedContainer> isolated) {
            List<AttachedContainer> pods = cluster.attachments().stream()
                    .filter(each -> each.pod().isPresent())
                    .toList();
            return settings.antiSpoofing()
                    ? Optional.of(guard.table(PolicyState.GUARD, pods, isolated))
                    : Optional.empty();
        }
    }
}
