package io.fastdp.policy;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.ConnectionVerdict.Reason;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicy.Tier;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.ClusterRule.Action;
import io.fastdp.policy.model.IpBlock;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PodSelector;
import io.fastdp.policy.model.PolicyPeer;
import io.fastdp.policy.model.PolicyRule;
import io.fastdp.policy.model.PolicyRule.NamedPort;
import io.fastdp.policy.model.PolicyRule.PortRange;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.model.Protocol;
import io.fastdp.policy.table.Ranges.Range;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether a pod may send or receive multicast and broadcast (ADR 80). A sender cannot choose its receivers, so
 * the verdict holds for all groups, peers and ports of a direction. The compiler and the evaluator share it. Pure.
 *
 * @param network the pod network, as far as it is known
 */
record MulticastRules(MulticastMode mode, List<Range> network) {
    private static final List<Range> GROUPS =
            List.of(FilterChains.range("224.0.0.0/4"), FilterChains.range("ff00::/8"));
    private static final Range LIMITED_BROADCAST = FilterChains.range("255.255.255.255/32");

    /** The multicast addresses and, for IPv4, the broadcast address that every subnet has. */
    static List<Range> groups(IpVersion family) {
        return Stream.concat(GROUPS.stream(), Stream.of(LIMITED_BROADCAST))
                .filter(range -> range.family() == family)
                .toList();
    }

    /** Whether an address is that of a group, or a broadcast address. */
    boolean isGroup(InetAddress address) {
        FieldValue key = FieldValue.address(address);
        return address.isMulticastAddress()
                || LIMITED_BROADCAST.contains(key)
                || (address instanceof Inet4Address
                        && network.stream()
                                .anyMatch(range -> range.last().equals(key)
                                        && !range.first().equals(key)));
    }

    /** The verdict of the flag, if that decides for all pods. */
    Optional<Reason> ofFlag(PolicyType type) {
        return switch (mode) {
            case BY_POLICY -> Optional.empty();
            case EXEMPT -> Optional.of(Reason.MULTICAST_EXEMPT);
            case FORBIDDEN -> type == PolicyType.EGRESS ? Optional.of(Reason.MULTICAST_FORBIDDEN) : Optional.empty();
        };
    }

    /**
     * The verdict for one direction. A dual-stack pod gets the stricter one of its two families.
     *
     * @param isolating the NetworkPolicies that isolate the pod in this direction
     * @param applying the cluster policies of which it is a subject, in the order of evaluation
     */
    Side side(ActivePod member, PolicyType type, List<NamespacedName> isolating, List<ClusterPolicy> applying) {
        Optional<Reason> ofFlag = ofFlag(type);
        if (ofFlag.isPresent()) {
            return side(member, type, ofFlag.get(), List.of(), Optional.empty());
        }
        return member.addresses().stream()
                .map(address -> side(member, type, isolating, new Tiers(applying, type, address, network)))
                .min(Comparator.comparing((Side side) -> side.reason().allowed())
                        .thenComparing(side -> side.reason() == Reason.NOT_ISOLATED))
                .orElseThrow();
    }

    private static Side side(ActivePod member, PolicyType type, List<NamespacedName> isolating, Tiers tiers) {
        Optional<ClusterMatch> admin = tiers.first(Tier.ADMIN, tiers::matchesAll);
        if (has(admin, Action.DENY)) {
            return side(member, type, Reason.MULTICAST_DENIED, List.of(), admin);
        }
        Optional<ClusterMatch> baseline = isolating.isEmpty() && !has(admin, Action.ACCEPT)
                ? tiers.first(Tier.BASELINE, tiers::matchesAll).filter(match -> match.action() == Action.DENY)
                : Optional.empty();
        if (isolating.isEmpty() && baseline.isEmpty()) {
            return side(member, type, Reason.NOT_ISOLATED, List.of(), Optional.empty());
        }
        Optional<ClusterMatch> partial = tiers.first(
                Tier.ADMIN, rule -> tiers.matchesAll(rule) || (rule.action() == Action.DENY && tiers.mayMatch(rule)));
        if (has(partial, Action.DENY)) {
            return side(member, type, Reason.MULTICAST_DENIED, List.of(), partial);
        }
        boolean isAnnotated =
                member.namespace().filter(Namespace::allowsMulticast).isPresent();
        return side(member, type, isAnnotated ? Reason.ANNOTATED : Reason.NOT_ANNOTATED, isolating, baseline);
    }

    private static boolean has(Optional<ClusterMatch> match, Action action) {
        return match.filter(it -> it.action() == action).isPresent();
    }

    private static Side side(
            ActivePod member,
            PolicyType type,
            Reason reason,
            List<NamespacedName> isolating,
            Optional<ClusterMatch> match) {
        return new Side(
                type,
                reason,
                Optional.of(member.pod().name()),
                isolating,
                Optional.empty(),
                match.stream().toList());
    }

    /** The cluster policies of a pod, for one direction and the family of one of its addresses. */
    private record Tiers(List<ClusterPolicy> policies, PolicyType type, InetAddress address, List<Range> network) {
        Optional<ClusterMatch> first(Tier tier, Predicate<ClusterRule> which) {
            return policies.stream()
                    .filter(policy -> policy.tier() == tier)
                    .flatMap(policy -> policy.rules(type).stream()
                            .filter(which)
                            .map(rule -> ClusterMatch.of(policy, type, rule, /* isPeerUnknown= */ false)))
                    .findFirst();
        }

        /** Whether a rule matches all UDP ports of all pods, or of all groups. */
        boolean matchesAll(ClusterRule rule) {
            return matches(
                    rule.match(),
                    peer -> peer instanceof IpBlock block
                            ? Stream.concat(GROUPS.stream(), network.stream()).anyMatch(range -> isInside(range, block))
                            : peer.equals(PodSelector.ALL),
                    ports -> ports instanceof PortRange range
                            && range.protocol() == Protocol.UDP
                            && range.first() <= 1
                            && range.last() == PortRange.LAST);
        }

        /** Whether a rule matches a UDP port of a group, or of a pod or node that could receive the datagram. */
        boolean mayMatch(ClusterRule rule) {
            return matches(
                    rule.match(),
                    peer -> !(peer instanceof IpBlock block)
                            || block.contains(address)
                            || Stream.concat(groups(IpVersion.of(address)).stream(), network.stream())
                                    .anyMatch(range -> overlaps(range, block)),
                    ports -> ports instanceof PortRange range
                            ? range.protocol() == Protocol.UDP
                            : ((NamedPort) ports).name().protocol() == Protocol.UDP);
        }

        private static boolean matches(PolicyRule rule, Predicate<PolicyPeer> peer, Predicate<PolicyRule.Ports> ports) {
            return (rule.peers().isEmpty() || rule.peers().stream().anyMatch(peer))
                    && (rule.ports().isEmpty() || rule.ports().stream().anyMatch(ports));
        }

        private boolean isInside(Range range, IpBlock block) {
            Range addresses = Range.of(block.network());
            return range.family() == IpVersion.of(address)
                    && addresses.contains(range.first())
                    && addresses.contains(range.last());
        }

        private static boolean overlaps(Range range, IpBlock block) {
            Range addresses = Range.of(block.network());
            return addresses.contains(range.first()) || range.contains(addresses.first());
        }
    }
}
