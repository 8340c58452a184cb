package io.fastdp.diagnostics.packetpath;

import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.fastdp.diagnostics.packetpath.ChainTraversal.Outcome;
import io.fastdp.firewall.iptables.IptablesSnapshot;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Predicts what the host's iptables rules do with a packet. It combines iptables-legacy and iptables-nft, because a
 * packet must pass both. Immutable.
 */
public final class IptablesEvaluator {
    /** The tables in which a rule can drop a packet, in the kernel's order. */
    public static final List<String> FILTERING_TABLES = List.of("raw", "mangle", "filter", "security");

    private static final Result ACCEPTED_BY_POLICY = new Result(Verdict.ACCEPTED, "", Optional.empty());

    private final List<IptablesSnapshot> flavours;

    public IptablesEvaluator(List<IptablesSnapshot> flavours) {
        this.flavours = List.copyOf(flavours);
    }

    /**
     * A possible result for the packet.
     *
     * @param rule the deciding rule or DROP policy, as {@code iptables -S} prints it; blank if an ACCEPT policy decides
     * @param target the new destination after destination NAT
     */
    public record Result(Verdict verdict, String rule, Optional<InetSocketAddress> target) {}

    /** Evaluates the rules in the output of {@code iptables-save}. */
    static IptablesEvaluator of(String listing) {
        return new IptablesEvaluator(List.of(IptablesSnapshot.parse(listing)));
    }

    /** Returns the packet counter of a {@link Result#rule}, or empty if there is no such rule or counter. */
    Optional<Long> packets(String rule) {
        return flavours.stream()
                .flatMap(tables -> tables.packets(rule).stream())
                .reduce(Long::sum);
    }

    /** Returns whether the nat or filter table of any flavour has this chain. */
    boolean hasChain(String name) {
        return flavours.stream().anyMatch(tables -> tables.hasChain("nat", name) || tables.hasChain("filter", name));
    }

    /** Returns kube-proxy's cluster CIDR, if its rules name one. */
    Optional<IpPrefix> clusterCidr() {
        return flavours.stream()
                .flatMap(tables -> KubeProxyClusterCidr.in(tables).stream())
                .findFirst();
    }

    /** Returns all possible results in a chain such as {@code nat PREROUTING}; only one if all matches are certain. */
    public List<Result> evaluate(String table, String chain, SyntheticPacket packet) {
        List<Result> all = new ArrayList<>();
        for (IptablesSnapshot tables : flavours) {
            List<Result> results = ChainTraversal.outcomes(new IptablesMatcher(tables, table, packet), chain).stream()
                    .map(outcome -> result(outcome, packet))
                    .toList();
            // If one flavour cannot let the packet through unchanged, the other does not matter.
            if (results.stream().noneMatch(result -> result.verdict() == Verdict.ACCEPTED)) {
                return results;
            }
            results.stream().filter(result -> !all.contains(result)).forEach(all::add);
        }
        return all.isEmpty() ? List.of(ACCEPTED_BY_POLICY) : all;
    }

    /** Returns whether a rule may translate the source address of a packet that leaves. */
    boolean mayMasquerade(SyntheticPacket packet) {
        return flavours.stream().anyMatch(tables -> {
            IptablesMatcher matcher = new IptablesMatcher(tables, "nat", packet);
            ChainTraversal.outcomes(matcher, "POSTROUTING");
            return matcher.mayMasquerade();
        });
    }

    /** Returns the rule in a chain of the nat table that translates a packet, unless an uncertain one takes it first. */
    Optional<String> natRule(String chain, SyntheticPacket packet) {
        return flavours.stream()
                .flatMap(tables ->
                        ChainTraversal.lastOutcome(new IptablesMatcher(tables, "nat", packet), chain).stream())
                .flatMap(end -> end
                        .rule()
                        .filter(rule -> NatTargets.changes(rule, packet))
                        .map(rule -> IptablesSnapshot.ruleText(end.chain(), rule))
                        .stream())
                .findFirst();
    }

    /** Returns whether kube-proxy refuses the packet because its service has no endpoints that this node may use. */
    public boolean isForServiceWithoutEndpoints(SyntheticPacket packet) {
        return Stream.of(IptablesSnapshot.KUBE_SERVICES, "KUBE-EXTERNAL-SERVICES")
                .anyMatch(chain -> evaluate("filter", chain, packet).stream()
                        .allMatch(result -> result.verdict() == Verdict.REFUSED));
    }

    private static Result result(Outcome<String, List<String>> outcome, SyntheticPacket packet) {
        if (outcome.rule().isEmpty()) {
            return outcome.verdict() == Verdict.ACCEPTED
                    ? ACCEPTED_BY_POLICY
                    : new Result(outcome.verdict(), IptablesSnapshot.dropPolicyText(outcome.chain()), Optional.empty());
        }
        List<String> rule = outcome.rule().get();
        return new Result(
                outcome.verdict(),
                IptablesSnapshot.ruleText(outcome.chain(), rule),
                outcome.verdict() == Verdict.TRANSLATED ? natDestination(rule, packet) : Optional.empty());
    }

    private static Optional<InetSocketAddress> natDestination(List<String> rule, SyntheticPacket packet) {
        int at = rule.indexOf("--to-destination");
        if (at < 0 || at + 1 >= rule.size()) {
            return Optional.empty();
        }
        try {
            HostAndPort target = HostAndPort.fromString(rule.get(at + 1)).withDefaultPort(packet.port());
            return Optional.of(new InetSocketAddress(InetAddresses.forString(target.getHost()), target.getPort()));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // a range of addresses or ports
        }
    }
}
