package io.fastdp.policy;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.PodSetDefinition.Named;
import io.fastdp.policy.PodSetDefinition.Selected;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PolicyPeer;
import io.fastdp.policy.model.PolicyRule;
import io.fastdp.policy.model.PolicyRule.NamedPort;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.PortName;
import io.fastdp.policy.model.Protocol;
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
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The nftables chain compiled from the ingress or the egress rules of one NetworkPolicy. It accepts what the policy
 * allows. Immutable.
 *
 * <p>The peers ({@code from} or {@code to}) of a policy rule are collected in nftables sets. For each such set, the
 * chain has one nftables rule per protocol and one for the named ports. A policy rule thus needs only a few nftables
 * rules, however many peers and ports it has.
 *
 * <p>The chain's name ends with a hash of its rules, so an edited policy gets a new chain. If the chain were changed in
 * place, a pod that the edit newly selects could be filtered by the old rules (ADR 40).
 *
 * @param ranges the interval sets that the chain refers to, whose elements do not depend on pods; equal sets have the
 *     same name in all chains
 * @param podSets the sets of pod addresses or named ports that the chain refers to, by set name; their elements change
 *     with the pods
 */
record PolicyChain(Chain chain, List<SetSpec> ranges, Map<String, PodSetDefinition> podSets) {
    /** The kernel's limit on a chain name, minus our prefix and the version. */
    private static final int MAX_NAME_LENGTH = 200;

    /** Hexadecimal digits of the hash that ends a chain's name. */
    private static final int VERSION_LENGTH = 16;

    /** The prefix of the names of {@link #replies} chains. */
    static final String REPLIES_PREFIX = "answers-";

    /**
     * Up to this many selectors of a rule have a set each, which other policies can share. More of them share one set,
     * so that each packet needs a single lookup.
     */
    private static final int MAX_SETS_PER_RULE = 4;

    /** Compiles one direction of a policy. */
    static PolicyChain of(
            NetworkPolicy policy, PolicyType type, Collection<IpVersion> families, List<NodeSourceAddress> nodes) {
        // A bridge address stands for its node only as a source.
        Compiler compiler = new Compiler(type, families, type == PolicyType.INGRESS ? nodes : List.of());
        policy.rules(type).orElse(List.of()).forEach(compiler::add);
        List<Rule> rules = List.copyOf(compiler.rules);
        String version =
                ContentHash.of(rules.stream().map(Rule::toString).toList()).substring(0, VERSION_LENGTH);
        return new PolicyChain(
                Chain.of(name(policy, type) + "/" + version, rules),
                List.copyOf(compiler.ranges.values()),
                Map.copyOf(compiler.podSets));
    }

    /** The name of a policy's chain without its version. */
    static String name(NetworkPolicy policy, PolicyType type) {
        String name = type + "/" + policy.name();
        return name.length() <= MAX_NAME_LENGTH
                ? name
                : type + "-"
                        + ContentHash.of(
                                List.of(policy.name().namespace(), policy.name().name()));
    }

    /** The mirror image of this chain: it accepts the TCP reply packets of the connections that this chain allows. */
    PolicyChain replies() {
        List<Rule> rules = chain.rules().stream()
                .filter(rule -> rule.matches().stream().allMatch(PolicyChain::appliesToReplies))
                .map(rule -> new Rule(
                        rule.matches().stream().map(PolicyChain::reversed).toList(),
                        new RuleAction.Decide(NftVerdict.ACCEPT)))
                .toList();
        return new PolicyChain(Chain.of(REPLIES_PREFIX + chain.name(), rules), ranges, podSets);
    }

    /** False for matches on other protocols, and on the node label, which replies do not carry. */
    private static boolean appliesToReplies(Match match) {
        return !(match instanceof Match.Bits)
                && !(match instanceof Match.Between between
                        && between.field() == Field.PROTOCOL
                        && between.first() != Protocol.TCP.number());
    }

    private static Match reversed(Match match) {
        if (match instanceof Match.In in) {
            return new Match.In(in.key().stream().map(Field::reversed).toList(), in.set());
        }
        return match instanceof Match.Between between
                ? new Match.Between(between.field().reversed(), between.first(), between.last())
                : match;
    }

    /** Collects rules and sets. Confined to one thread. */
    private static final class Compiler {
        private final PolicyType type;
        private final Collection<IpVersion> families;
        private final List<NodeSourceAddress> nodes;
        private final Set<Rule> rules = new LinkedHashSet<>();
        private final Map<String, SetSpec> ranges = new LinkedHashMap<>();
        private final Map<String, PodSetDefinition> podSets = new HashMap<>();

        private Compiler(PolicyType type, Collection<IpVersion> families, List<NodeSourceAddress> nodes) {
            this.type = type;
            this.families = families;
            this.nodes = nodes;
        }

        private void add(PolicyRule rule) {
            List<List<Match>> numbers = numbers(rule.ports());
            SortedSet<PortName> names = names(rule.ports());
            if (rule.peers().isEmpty()) {
                numbers.forEach(ports -> accept(List.of(), ports));
            }
            for (IpVersion family : families) {
                List<List<Match>> peers = peers(rule.peers(), family);
                List<Match> named = names.isEmpty() ? List.of() : named(names, family);
                for (List<Match> each : peers) {
                    if (!rule.peers().isEmpty()) {
                        numbers.forEach(ports -> accept(each, ports));
                    }
                    if (!named.isEmpty()) {
                        accept(each, named);
                    }
                }
            }
        }

        private void accept(List<Match> peer, List<Match> ports) {
            List<Match> both = new ArrayList<>(peer);
            both.addAll(ports);
            rules.add(new Rule(both, new RuleAction.Decide(FilterChains.allowed(type))));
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
                    listed.addAll(nodes(family, node -> !block.contains(node.bridgeAddress()) && node.isIn(block)));
                    excepted.addAll(nodes(family, node -> block.contains(node.bridgeAddress()) && !node.isIn(block)));
                }
            }
            List<List<Match>> any = new ArrayList<>();
            List<Selected> sets = selectors.size() <= MAX_SETS_PER_RULE
                    ? selectors.stream()
                            .map(each -> new Selected(List.of(each)))
                            .toList()
                    : List.of(new Selected(selectors));
            sets.forEach(each -> any.add(List.of(Match.in(podSet(each, family), field))));
            if (!blocks.isEmpty()) {
                any.add(List.of(
                        Match.in(ranges("blocks" + family.number(), blocks, FieldType.address(family)), field)));
            }
            if (!listed.isEmpty()) {
                any.add(nodes(listed, family, true));
            }
            if (!excepted.isEmpty()) {
                any.add(nodes(excepted, family, false));
            }
            return any;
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
                    .map(node -> FieldValue.address(node.bridgeAddress()))
                    .map(address -> new Range(address, address))
                    .toList();
        }

        /** @param own whether to match the nodes' own traffic, or the traffic that they forward */
        private List<Match> nodes(List<Range> addresses, IpVersion family, boolean own) {
            return List.of(
                    FilterChains.labelled(family, own),
                    Match.in(
                            ranges("nodes" + family.number(), addresses, FieldType.address(family)),
                            Field.source(family)));
        }

        /** Alternative matches on port numbers, of which one must apply; none if the rule has only named ports. */
        private List<List<Match>> numbers(List<PolicyRule.Ports> ports) {
            if (ports.isEmpty()) {
                return List.of(List.of());
            }
            Map<Protocol, List<Range>> all = new EnumMap<>(Protocol.class);
            for (PolicyRule.Ports each : ports) {
                if (each instanceof PortRange range) {
                    all.computeIfAbsent(range.protocol(), protocol -> new ArrayList<>())
                            .add(new Range(FieldValue.be16(range.first()), FieldValue.be16(range.last())));
                }
            }
            List<List<Match>> any = new ArrayList<>();
            all.forEach((protocol, numbers) -> any.add(numbers(protocol, Ranges.union(numbers))));
            return any;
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
            byte[] octets = port.octets();
            return Byte.toUnsignedInt(octets[0]) << Byte.SIZE | Byte.toUnsignedInt(octets[1]);
        }

        private static SortedSet<PortName> names(List<PolicyRule.Ports> ports) {
            SortedSet<PortName> names = new TreeSet<>();
            for (PolicyRule.Ports each : ports) {
                if (each instanceof NamedPort named) {
                    names.add(named.name());
                }
            }
            return names;
        }

        private List<Match> named(SortedSet<PortName> names, IpVersion family) {
            String set = podSet(new Named(names, type == PolicyType.INGRESS), family);
            return List.of(Match.in(set, Field.destination(family), Field.PROTOCOL, Field.DESTINATION_PORT));
        }

        private String podSet(PodSetDefinition id, IpVersion family) {
            String name = id.prefix() + "-" + ContentHash.of(id.parts());
            podSets.put(name, id);
            return PodSets.nameOf(name, family);
        }

        private String ranges(String prefix, List<Range> any, FieldType key) {
            SetSpec set = PolicyChain.ranges(prefix, any, key);
            ranges.putIfAbsent(set.name(), set);
            return set.name();
        }
    }

    /** A set named after its elements. It never changes: other ranges give another set. */
    static SetSpec ranges(String prefix, Collection<Range> any, FieldType key) {
        List<String> texts = new ArrayList<>();
        for (Range range : Ranges.union(any)) {
            texts.add(range.first().toString());
            texts.add(range.last().toString());
        }
        return SetSpec.ofRanges(prefix + "-" + ContentHash.of(texts), any, key);
    }
}
