package io.fastdp.policy;

import com.google.common.collect.Iterables;
import com.google.common.primitives.Chars;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.PodSetDefinition.Named;
import io.fastdp.policy.PodSetDefinition.Selected;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.DomainName;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.NodeSelector;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PolicyPeer;
import io.fastdp.policy.model.PolicyRule;
import io.fastdp.policy.model.PolicyRule.NamedPort;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.PortName;
import io.fastdp.policy.model.Protocol;
import io.fastdp.policy.names.NameSets;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.ContentHash;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Ranges;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.SetSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** Compiles the rules of one direction of a policy to nftables rules, and collects their sets. Confined to one thread. */
final class RuleCompiler {
    /**
     * Up to this many selectors of a rule have a set each, which other policies can share. More of them share one set,
     * so that each packet needs a single lookup.
     */
    private static final int MAX_SETS_PER_RULE = 4;

    /** Hexadecimal digits of the hash that ends a chain's name. */
    private static final int VERSION_LENGTH = 16;

    private final PolicyType type;
    private final Collection<IpVersion> families;
    private final List<NodeSourceAddress> nodes;
    private final Set<Rule> rules = new LinkedHashSet<>();
    private final Map<String, SetSpec> ranges = new LinkedHashMap<>();
    private final Map<String, PodSetDefinition> podSets = new HashMap<>();

    /** @param nodes the nodes whose traffic an {@code ipBlock} matches by their listed addresses */
    RuleCompiler(PolicyType type, Collection<IpVersion> families, List<NodeSourceAddress> nodes) {
        this.type = type;
        this.families = families;
        this.nodes = nodes;
    }

    /** The chain of all rules so far, whose name ends with their hash. */
    PolicyChain chain(String name) {
        List<Rule> all = List.copyOf(rules);
        String version =
                ContentHash.of(all.stream().map(Rule::toString).toList()).substring(0, VERSION_LENGTH);
        return new PolicyChain(Chain.of(name + "/" + version, all), List.copyOf(ranges.values()), Map.copyOf(podSets));
    }

    /** Adds a rule of a NetworkPolicy. */
    void add(PolicyRule rule) {
        add(rule, family -> peers(rule.peers(), family), new RuleAction.Decide(FilterChains.allowed(type)));
    }

    /** Adds a rule of a cluster policy. */
    void add(ClusterRule rule, ClusterNodes cluster) {
        PolicyRule match = rule.match();
        RuleAction action = TierMark.of(rule.action()).set(NftVerdict.RETURN);
        add(match, family -> clusterPeers(match.peers(), family, cluster), action);
        if (rule.deniesUnknownPeers()) {
            List<Match> unknown = List.of(Match.anyBit(Field.MARK, TierMark.UNKNOWN_PEER));
            if (type == PolicyType.EGRESS && !names(match.ports()).isEmpty()) {
                add(unknown, List.of(), action); // any port of an unknown pod may have that name
            } else {
                add(match, family -> List.of(unknown), action);
            }
        }
    }

    private void add(PolicyRule rule, Function<IpVersion, List<List<Match>>> peers, RuleAction action) {
        List<List<Match>> numbers = numbers(rule.ports());
        SortedSet<PortName> names = names(rule.ports());
        if (rule.peers().isEmpty()) {
            numbers.forEach(ports -> add(List.of(), ports, action));
        }
        for (IpVersion family : families) {
            List<List<Match>> alternatives = peers.apply(family);
            List<Match> named = names.isEmpty() ? List.of() : named(names, family);
            for (List<Match> each : alternatives) {
                if (!rule.peers().isEmpty()) {
                    numbers.forEach(ports -> add(each, ports, action));
                }
                if (!named.isEmpty()) {
                    add(each, named, action);
                }
            }
        }
    }

    private void add(List<Match> peer, List<Match> ports, RuleAction action) {
        List<Match> both = new ArrayList<>(peer);
        both.addAll(ports);
        rules.add(new Rule(both, action));
    }

    /** As {@link #peers}, with the kinds of peers that only cluster policies have. */
    private List<List<Match>> clusterPeers(List<PolicyPeer> peers, IpVersion family, ClusterNodes cluster) {
        List<List<Match>> any = new ArrayList<>(peers(peers, family));
        Field field = Field.destination(family);
        List<Range> ofNodes = new ArrayList<>();
        for (PolicyPeer peer : peers) {
            if (peer instanceof DomainName name) {
                any.add(List.of(Match.in(NameSets.nameOf(name, family), field)));
            } else if (peer instanceof NodeSelector selector) {
                cluster.addresses(selector)
                        .filter(address -> IpVersion.of(address) == family)
                        .forEach(address -> ofNodes.add(Range.of(address)));
                if (cluster.selectsSelf(selector)) {
                    // A service of the host answers on the addresses of all its interfaces.
                    any.add(List.of(Match.is(Field.DESTINATION_TYPE, Field.OWN_ADDRESS)));
                }
            }
        }
        if (!ofNodes.isEmpty()) {
            any.add(List.of(Match.in(ranges("nodes" + family.number(), ofNodes, FieldType.address(family)), field)));
        }
        return any;
    }

    /** Alternative matches on the peer, of which one must apply. */
    private List<List<Match>> peers(List<PolicyPeer> peers, IpVersion family) {
        if (peers.isEmpty()) {
            return List.of(List.of());
        }
        Field field = type == PolicyType.INGRESS ? Field.source(family) : Field.destination(family);
        List<PodSelector> selectors = new ArrayList<>();
        List<Range> blocks = new ArrayList<>();
        List<Range> listed = new ArrayList<>();
        List<Range> excepted = new ArrayList<>();
        for (PolicyPeer peer : peers) {
            if (peer instanceof PodSelector selector) {
                selectors.add(selector);
            } else if (peer instanceof IpBlock block
                    && IpVersion.of(block.network().address()) == family) {
                blocks.addAll(addresses(block, family));
                (block.includesForwarded() ? blocks : listed)
                        .addAll(nodes(family, node -> !block.contains(node.bridgeAddress()) && node.isIn(block)));
                excepted.addAll(nodes(family, node -> block.contains(node.bridgeAddress()) && !node.isIn(block)));
            }
        }
        List<List<Match>> any = new ArrayList<>();
        List<Selected> sets = selectors.size() <= MAX_SETS_PER_RULE
                ? selectors.stream().map(each -> new Selected(List.of(each))).toList()
                : List.of(new Selected(selectors));
        sets.forEach(each -> any.add(List.of(Match.in(podSet(each, family), field))));
        if (!blocks.isEmpty()) {
            any.add(List.of(Match.in(ranges("blocks" + family.number(), blocks, FieldType.address(family)), field)));
        }
        if (!listed.isEmpty()) {
            any.add(nodes(listed, family, FilterChains.labelled(family)));
        }
        if (!excepted.isEmpty()) {
            any.add(nodes(excepted, family, FilterChains.unlabelled(family)));
        }
        return Collections.unmodifiableList(any);
    }

    private List<Range> addresses(IpBlock block, IpVersion family) {
        List<Range> holes = new ArrayList<>();
        block.except().stream()
                .filter(each -> IpVersion.of(each.address()) == family)
                .forEach(each -> holes.add(Range.of(each)));
        holes.addAll(nodes(family, node -> block.contains(node.bridgeAddress()) && !node.isIn(block)));
        return Ranges.without(Range.of(block.network()), holes);
    }

    /** The bridge addresses of the matching nodes. */
    private List<Range> nodes(IpVersion family, Predicate<NodeSourceAddress> which) {
        return nodes.stream()
                .filter(node -> IpVersion.of(node.bridgeAddress()) == family)
                .filter(which)
                .map(node -> Range.of(node.bridgeAddress()))
                .toList();
    }

    /** @param label selects the nodes' own traffic, or the traffic that they forward */
    private List<Match> nodes(List<Range> addresses, IpVersion family, Match label) {
        String set = ranges("nodes" + family.number(), addresses, FieldType.address(family));
        return List.of(label, Match.in(set, Field.source(family)));
    }

    /** Alternative matches on port numbers, of which one must apply; none if the rule has only named ports. */
    private List<List<Match>> numbers(List<PolicyRule.Ports> ports) {
        if (ports.isEmpty()) {
            return List.of(List.of());
        }
        Map<Protocol, List<Range>> all = new EnumMap<>(Protocol.class);
        for (PortRange range : Iterables.filter(ports, PortRange.class)) {
            all.computeIfAbsent(range.protocol(), protocol -> new ArrayList<>())
                    .add(new Range(FieldValue.be16(range.first()), FieldValue.be16(range.last())));
        }
        List<List<Match>> any = new ArrayList<>();
        all.forEach((protocol, numbers) -> any.add(numbers(protocol, Ranges.union(numbers))));
        return Collections.unmodifiableList(any);
    }

    private List<Match> numbers(Protocol protocol, List<Range> union) {
        Match is = Match.is(Field.PROTOCOL, protocol.number());
        if (union.size() > 1) {
            return List.of(is, Match.in(ranges("ports", union, FieldType.PORT), Field.DESTINATION_PORT));
        }
        int first = number(union.get(0).first());
        int last = number(union.get(0).last());
        return first == 0 && last == PortRange.LAST
                ? List.of(is)
                : List.of(is, new Match.Between(Field.DESTINATION_PORT, first, last));
    }

    private static int number(FieldValue port) {
        return Chars.fromByteArray(port.octets());
    }

    private static SortedSet<PortName> names(List<PolicyRule.Ports> ports) {
        SortedSet<PortName> names = new TreeSet<>();
        Iterables.filter(ports, NamedPort.class).forEach(port -> names.add(port.name()));
        return names;
    }

    private List<Match> named(SortedSet<PortName> names, IpVersion family) {
        String set = podSet(new Named(names, type == PolicyType.INGRESS), family);
        return List.of(Match.in(set, Field.destination(family), Field.PROTOCOL, Field.DESTINATION_PORT));
    }

    private String podSet(PodSetDefinition id, IpVersion family) {
        String name = id.name();
        podSets.put(name, id);
        return PodSets.nameOf(name, family);
    }

    private String ranges(String prefix, List<Range> any, FieldType key) {
        SetSpec set = PolicyChain.ranges(prefix, any, key);
        ranges.putIfAbsent(set.name(), set);
        return set.name();
    }
}
