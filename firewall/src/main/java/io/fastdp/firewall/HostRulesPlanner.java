package io.fastdp.firewall;

import com.google.common.collect.ObjectArrays;
import io.fastdp.firewall.HostRulesReconciler.ExposedNetwork;
import io.fastdp.firewall.HostRulesReconciler.Ipv6State;
import io.fastdp.firewall.HostRulesReconciler.State;
import io.fastdp.firewall.backend.FilterMatch;
import io.fastdp.firewall.backend.FilterMatch.ConnectionState;
import io.fastdp.firewall.backend.FilterMatch.Protocol;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.FilterRule.Verdict;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.route.IpPrefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Computes the firewall rules that this host should have from the agent's configuration and current state. The rules
 * and chain names are those of Weave Net. The filter rules are decided here, the NAT rules in {@link Masquerading}.
 * Pure.
 */
final class HostRulesPlanner {
    private static final String BEFORE_KUBE = "NOTE: this must go before '-j KUBE-FORWARD'";
    private static final int DNS = 53;

    private HostRulesPlanner() {}

    /** Returns the IPv4 rules. */
    static HostRules ipv4(RuleOptions options, State facts) {
        if (!options.routed()) {
            return bridgedOnly(options, input(options, List.of()));
        }
        List<ExposedNetwork> networks = facts.exposures().stream()
                .map(each -> new ExposedNetwork(each.address().prefix(), each.masquerade()))
                .toList();
        return new HostRules(
                input(options, facts.dns()),
                forward(options),
                options.expectPolicy()
                        ? Optional.empty()
                        : Optional.of(expose(networks, facts.routed(), IpVersion.IPV4)),
                Masquerading.joinedBridgeExemption(options, facts.joined()),
                Masquerading.ipv4Rules(options, networks, facts.services(), facts.bridged()),
                Masquerading.exemptSet(options, facts.owned()));
    }

    /**
     * Returns the IPv6 rules. Weave Net's policy controller does not filter IPv6, so all IPv6 traffic of containers is
     * dropped while that controller is in charge.
     */
    static HostRules ipv6(RuleOptions options, State facts, Ipv6State ipv6) {
        List<FilterRule> input = new ArrayList<>();
        options.docker().ifPresent(docker -> blockMeshPorts(options, input, FilterMatch.in(docker.name())));
        if (!options.routed()) {
            return bridgedOnly(options, input);
        }
        return new HostRules(
                input,
                options.expectPolicy()
                        ? List.of(
                                FilterRule.of(Verdict.DROP, FilterMatch.in(options.bridge())),
                                FilterRule.of(Verdict.DROP, FilterMatch.out(options.bridge())))
                        : forward(options),
                options.expectPolicy()
                        ? Optional.empty()
                        : Optional.of(expose(ipv6.networks(), facts.routed(), IpVersion.IPV6)),
                Masquerading.joinedBridgeExemption(options, facts.joined()),
                Masquerading.ipv6Rules(options, ipv6, facts.bridged()),
                Optional.empty());
    }

    /** With {@code bridge-nf-call-iptables}, bridged frames pass the FORWARD chain, whose policy may be to drop. */
    private static HostRules bridgedOnly(RuleOptions options, List<FilterRule> input) {
        return new HostRules(
                input,
                List.of(acceptBridged(options.bridge())),
                Optional.empty(),
                List.of(),
                List.of(),
                Optional.empty());
    }

    private static FilterRule acceptBridged(String bridge) {
        return FilterRule.of(Verdict.ACCEPT, FilterMatch.in(bridge), FilterMatch.out(bridge));
    }

    /** Returns all rules that an agent may have left in shared chains, with or without a policy controller. */
    static Set<FilterRule> known(RuleOptions options, IpVersion family) {
        State joined = new State(List.of(), List.of(), true, Optional.empty(), List.of(), List.of());
        Set<FilterRule> known = new HashSet<>();
        for (boolean policy : new boolean[] {false, true}) {
            RuleOptions variant = options.expecting(policy).withNatTraversal();
            HostRules rules = family == IpVersion.IPV4 ? ipv4(variant, joined) : ipv6(variant, joined, Ipv6State.NONE);
            known.addAll(rules.input());
            known.addAll(rules.forward());
            known.addAll(rules.bridged());
        }
        return known;
    }

    private static List<FilterRule> input(RuleOptions options, List<DnsAllowRules> dns) {
        List<FilterRule> rules = new ArrayList<>();
        // If loopback routing is on (route_localnet), hosts on the link could reach services that listen on loopback
        // only.
        options.controlPort()
                .ifPresent(port -> rules.add(FilterRule.of(
                                Verdict.DROP,
                                FilterMatch.to(IpPrefix.parse("127.0.0.1/32")),
                                new FilterMatch.Port(Protocol.TCP, port),
                                new FilterMatch.NonLocalSource(),
                                FilterMatch.notInState(ConnectionState.ESTABLISHED))
                        .withComment(HostRules.CONTROL_PORT_COMMENT)));
        if (options.expectPolicy()) {
            rules.add(FilterRule.of(Verdict.jump(HostRules.POLICY_EGRESS), FilterMatch.in(options.bridge())));
        }
        options.docker().ifPresent(docker -> blockMeshPorts(docker, options, rules));
        if (options.natTraversal()) {
            // The table of NAT traversal has already dropped all but the packets for the agent's own ports.
            rules.add(FilterRule.of(Verdict.ACCEPT, FilterMatch.in(RuleOptions.WIREGUARD_DEVICE)));
        }
        dns.forEach(each -> rules.addAll(each.rules()));
        return rules;
    }

    private static void blockMeshPorts(RuleOptions.DockerBridge docker, RuleOptions options, List<FilterRule> rules) {
        FilterMatch in = FilterMatch.in(docker.name());
        docker.address()
                .ifPresent(address -> blockMeshPorts(options, rules, in, FilterMatch.to(IpPrefix.host(address))));

        rules.add(FilterRule.of(Verdict.ACCEPT, in, new FilterMatch.Port(Protocol.UDP, DNS)));
        rules.add(FilterRule.of(Verdict.ACCEPT, in, new FilterMatch.Port(Protocol.TCP, DNS)));
    }

    /** Adds rules that drop the matching packets if they are for the ports of the mesh or the overlays. */
    private static void blockMeshPorts(RuleOptions options, List<FilterRule> rules, FilterMatch... which) {
        int port = options.meshPort();
        List<FilterMatch> ports = new ArrayList<>(List.of(
                new FilterMatch.Port(Protocol.TCP, port),
                new FilterMatch.Port(Protocol.UDP, port),
                new FilterMatch.Port(Protocol.UDP, port + 1)));
        if (options.natTraversal()) {
            ports.add(new FilterMatch.Port(Protocol.UDP, port + 2));
        }
        ports.forEach(to -> rules.add(FilterRule.of(Verdict.DROP, ObjectArrays.concat(which, to))));
    }

    private static List<FilterRule> forward(RuleOptions options) {
        String bridge = options.bridge();
        List<FilterRule> rules = new ArrayList<>();
        options.docker()
                .filter(docker -> !docker.name().equals(bridge))
                .ifPresent(docker ->
                        rules.add(FilterRule.of(Verdict.DROP, FilterMatch.in(docker.name()), FilterMatch.out(bridge))));
        if (options.expectPolicy()) {
            rules.add(FilterRule.of(Verdict.jump(HostRules.POLICY_EGRESS), FilterMatch.in(bridge))
                    .withComment(BEFORE_KUBE));
            rules.add(FilterRule.of(Verdict.jump(HostRules.POLICY), FilterMatch.out(bridge))
                    .withComment(BEFORE_KUBE));
            rules.add(FilterRule.of(Verdict.LOG, FilterMatch.out(bridge), FilterMatch.inState(ConnectionState.NEW)));
            rules.add(FilterRule.of(Verdict.DROP, FilterMatch.out(bridge)));
        } else {
            rules.add(acceptBridged(bridge));
            rules.add(FilterRule.of(Verdict.jump(HostRules.EXPOSE), FilterMatch.out(bridge)));
        }
        rules.add(FilterRule.of(Verdict.ACCEPT, FilterMatch.in(bridge), FilterMatch.notOut(bridge)));
        rules.add(FilterRule.of(
                Verdict.ACCEPT, FilterMatch.out(bridge), FilterMatch.inState(ConnectionState.ESTABLISHED)));
        return rules;
    }

    private static List<FilterRule> expose(
            Collection<ExposedNetwork> exposures, List<RoutedAccess> routed, IpVersion version) {
        return routed.stream()
                .filter(each -> each.version() == version)
                .findAny()
                .map(HostRulesPlanner::limit)
                .orElseGet(() -> acceptAll(exposures));
    }

    /** Stands in for the table {@code fastdp-routed} on a kernel without nftables. */
    private static List<FilterRule> limit(RoutedAccess access) {
        List<FilterMatch> accepted = new ArrayList<>();
        accepted.add(FilterMatch.inState(ConnectionState.ESTABLISHED));
        accepted.add(FilterMatch.inState(ConnectionState.DNAT));
        access.nodes().stream()
                .map(IpPrefix::host)
                .sorted(Comparator.comparing(IpPrefix::toString))
                .forEach(node -> accepted.add(FilterMatch.from(node)));
        access.sources().forEach(network -> accepted.add(FilterMatch.from(network)));
        access.destinations().forEach(network -> accepted.add(FilterMatch.to(network)));
        List<FilterRule> rules = new ArrayList<>();
        accepted.forEach(match -> rules.add(FilterRule.of(Verdict.ACCEPT, match)));
        rules.add(FilterRule.of(Verdict.DROP));
        return rules;
    }

    private static List<FilterRule> acceptAll(Collection<ExposedNetwork> exposures) {
        return exposures.stream()
                .map(ExposedNetwork::range)
                .distinct()
                .map(network -> FilterRule.of(Verdict.ACCEPT, FilterMatch.to(network)))
                .toList();
    }
}
