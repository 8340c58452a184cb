package io.fastdp.policy;

import static io.fastdp.policy.model.PolicyType.EGRESS;
import static io.fastdp.policy.model.PolicyType.INGRESS;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.model.PolicyType;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Builds the base chains of the filter table, which take packets from the netfilter hooks and pass new connections to
 * {@link FilterChains}. Immutable.
 *
 * <p>A connection is evaluated first by the chain {@code egress} if the source is a local pod, and then by the chain
 * {@code ingress} if the destination is one. Both run after DNAT, so that they see the pod behind a Service, and before
 * SNAT. Packets that this host sends or receives itself pass neither, so a pod and its own node always reach each other.
 * kube-proxy in IPVS mode forwards packets through the output hook. The chains there recognise those by their non-local
 * source, and evaluate them too.
 *
 * <p>The chains also mark this host's own connections to pods on other nodes. Such a connection has the host's bridge
 * address as its source, but so does a connection that the host only forwards with SNAT. To let the other node tell
 * them apart, the chains set a DSCP bit, called the label, in the first packets of the host's own connections. The bit
 * is cleared in all other packets, so that a pod cannot impersonate its node.
 *
 * <p>These are the {@linkplain #separate separate} chains for egress. Those for ingress lack the DNS rules and the label.
 *
 * <pre>
 * chain egress            a DNS answer → jump dns-forwarded; not established, or SYN → goto egress-slow-path
 * chain egress-slow-path  established → accept; jump egress-new; goto refuse-unknown-egress
 * chain egress-ipvs       concerns no pod → accept; a DNS answer → jump dns-local; established → accept
 *                         from this host to a pod → set the label; from this host → accept
 *                         jump egress-new; goto refuse-unknown-egress
 * </pre>
 *
 * @param network names of the sets of the addresses of all pods, if they are known
 * @param pods a network that contains every IPv4 address in those sets and in the verdict maps, if they are known
 */
record BaseChains(Map<IpVersion, String> network, Optional<IpPrefix> pods, NameChains names) {

    /**
     * Chains for each direction. Those for egress are staged, so that they have their hooks before they take over from
     * {@link #combined}.
     */
    List<Chain> separate() {
        List<Chain> chains = new ArrayList<>();
        chains(EGRESS, /* checksEgress= */ true).forEach(chain -> chains.add(chain.staged()));
        chains.addAll(chains(INGRESS, /* checksEgress= */ false));
        return chains;
    }

    /**
     * Chains for both directions, which save every packet one base chain. They suffice while {@link
     * FilterChains#knownSources} can decide on egress.
     */
    List<Chain> combined() {
        return chains(INGRESS, /* checksEgress= */ true);
    }

    private List<Chain> chains(PolicyType type, boolean checksEgress) {
        List<Rule> evaluation = new ArrayList<>();
        if (checksEgress && type != EGRESS) {
            evaluation.add(Rule.of(NftVerdict.jump(FilterChains.KNOWN_SOURCES)));
        }
        evaluation.add(Rule.of(NftVerdict.jump(FilterChains.opened(type))));
        // A packet returns from that jump only if it fell off the end of a pod's chain.
        evaluation.add(Rule.of(NftVerdict.goTo(FilterChains.unknown(type))));

        String slowPath = type + "-slow-path";
        List<Rule> forward = new ArrayList<>(checksEgress ? names.inForward() : List.of());
        // Nearly all packets reach the end of the base chain, which accepts them faster than a rule's verdict.
        forward.addAll(FilterChains.unlessEstablished(NftVerdict.goTo(slowPath)));
        List<Rule> rest = new ArrayList<>(FilterChains.established());
        rest.addAll(evaluation);
        List<Rule> output = beforeOutputEvaluation(checksEgress);
        output.addAll(evaluation);

        HookPriority priority = type == EGRESS ? HookPriority.POLICY_EGRESS : HookPriority.POLICY_INGRESS;
        return List.of(
                Chain.at(NftHook.FORWARD, priority, type.toString(), forward),
                Chain.of(slowPath, rest),
                Chain.at(NftHook.OUTPUT, priority, type + "-ipvs", output));
    }

    /** Rules that accept all packets in the output hook except new connections that IPVS forwards. */
    private List<Rule> beforeOutputEvaluation(boolean checksEgress) {
        Match isOwn = Match.is(Field.SOURCE_TYPE, Field.OWN_ADDRESS);
        List<Rule> rules = new ArrayList<>();
        pods.ifPresent(all -> rules.add(withoutPod(all, checksEgress)));
        rules.addAll(checksEgress ? names.inOutput() : List.of());
        rules.addAll(FilterChains.established());
        if (checksEgress) {
            // The set spares packets to other hosts a route lookup.
            network.forEach((family, set) -> rules.add(Rule.of(
                    RuleAction.Label.setIn(Field.service(family)), Match.in(set, Field.destination(family)), isOwn)));
        }
        rules.add(Rule.of(NftVerdict.ACCEPT, isOwn));
        return rules;
    }

    /** Accepts packets that concern no pod. Tunnel packets would pass all other rules, since their flows have no replies. */
    private static Rule withoutPod(IpPrefix pods, boolean checksEgress) {
        Match toOther = new Match.Outside(Field.IPV4_DESTINATION, pods);
        return checksEgress
                ? Rule.of(NftVerdict.ACCEPT, toOther, new Match.Outside(Field.IPV4_SOURCE, pods))
                : Rule.of(NftVerdict.ACCEPT, toOther);
    }
}
