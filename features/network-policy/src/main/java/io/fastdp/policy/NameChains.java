package io.fastdp.policy;

import static io.fastdp.netlink.nft.NftVerdict.goTo;

import com.google.common.net.InetAddresses;
import io.fastdp.firewall.table.AgentMark;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.policy.model.Protocol;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.Match;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.SetSpec;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the chains that copy DNS responses to the agent, and that let a packet wait for the agent before it is refused
 * (ADR 68). Each pod has rules of its own, and with them its own rate limits. Immutable.
 *
 * <pre>
 * chain dns-local      from one of dns-caches on this host → goto dns-copy; goto dns-forwarded
 * chain dns-forwarded  a reply from one of dns-servers → goto dns-copy
 * chain dns-copy       neither UDP nor TCP, or UDP without answers → return; for each pod: to it → log
 * chain hold           for each pod: from it → mark as held, and queue
 * </pre>
 *
 * @param pods the addresses of the local pods to which a rule with {@code domainNames} applies, in a fixed order
 */
record NameChains(NameResolution resolution, Set<IpVersion> families, List<InetAddress> pods) {
    /** The addresses of NodeLocal DNSCache in its own manifest and in Kubespray. */
    private static final List<InetAddress> NODE_LOCAL_CACHES =
            List.of(InetAddresses.forString("169.254.20.10"), InetAddresses.forString("169.254.25.10"));

    private static final int DNS_PORT = 53;
    private static final int REPLY = 1;
    private static final String FORWARDED = "dns-forwarded";
    private static final String LOCAL = "dns-local";
    private static final String COPY = "dns-copy";
    private static final String HOLD = "hold";

    /** The rules that come first in the forward hook. */
    List<Rule> inForward() {
        return toChain(FORWARDED);
    }

    /** The rules that come first in the output hook. */
    List<Rule> inOutput() {
        return toChain(LOCAL);
    }

    private List<Rule> toChain(String chain) {
        return pods.isEmpty()
                ? List.of()
                : List.of(
                        Rule.of(NftVerdict.jump(chain), Match.is(Field.SOURCE_PORT, DNS_PORT)),
                        fromTargetPort(Protocol.UDP),
                        fromTargetPort(Protocol.TCP));
    }

    /** A Service may lead to another port of its pods, and the hooks see a reply before its source is translated back. */
    private static Rule fromTargetPort(Protocol protocol) {
        return Rule.of(
                NftVerdict.jump(FORWARDED),
                Match.is(Field.PROTOCOL, protocol.number()),
                // In the other order, nft 1.0 prints a rule that it cannot load.
                new Match.IsNot(Field.SOURCE_PORT, DNS_PORT),
                Match.is(Field.ORIGINAL_DESTINATION_PORT, DNS_PORT));
    }

    /** The rules for an egress packet that is about to be refused. It waits only once. */
    List<Rule> beforeRefusal() {
        return holds()
                ? List.of(Rule.of(NftVerdict.jump(HOLD), Match.noBit(Field.MARK, AgentMark.HELD.bits())))
                : List.of();
    }

    private boolean holds() {
        return resolution.canHold() && !pods.isEmpty();
    }

    void addTo(TableParts table) {
        if (pods.isEmpty()) {
            return;
        }
        List<Rule> forwarded = new ArrayList<>();
        List<Rule> local = new ArrayList<>();
        for (IpVersion family : families) {
            SetSpec servers = TableParts.addresses("dns-servers" + family.number(), resolution.servers(), family);
            SetSpec caches = TableParts.addresses("dns-caches" + family.number(), caches(), family);
            // Conntrack proves that the pod asked a trusted server, whose pod then answers from another address.
            forwarded.add(Rule.of(
                    goTo(COPY),
                    Match.is(Field.CONNECTION_DIRECTION, REPLY),
                    Match.in(table.add(servers), Field.originalDestination(family))));
            // A cache on the node answers without conntrack.
            local.add(Rule.of(
                    goTo(COPY),
                    Match.in(table.add(caches), Field.source(family)),
                    Match.is(Field.SOURCE_TYPE, Field.OWN_ADDRESS)));
        }
        local.add(Rule.of(goTo(FORWARDED)));
        table.add(Chain.of(FORWARDED, forwarded));
        table.add(Chain.of(LOCAL, local));
        table.add(Chain.of(COPY, copying()));
        if (holds()) {
            table.add(Chain.of(
                    HOLD,
                    pods.stream()
                            .map(pod -> Rule.of(
                                    new RuleAction.Hold(), new Match.Address(Field.source(IpVersion.of(pod)), pod)))
                            .toList()));
        }
    }

    private List<InetAddress> caches() {
        return Stream.concat(
                        resolution.servers().stream(),
                        resolution.isExplicit() ? Stream.of() : NODE_LOCAL_CACHES.stream())
                .toList();
    }

    private List<Rule> copying() {
        List<Rule> rules = new ArrayList<>(List.of(Rule.of(
                NftVerdict.RETURN,
                new Match.IsNot(Field.PROTOCOL, Protocol.UDP.number()),
                new Match.IsNot(Field.PROTOCOL, Protocol.TCP.number()))));
        // Most responses to a pod are empty, because its resolver tries several search domains.
        rules.add(Rule.of(
                NftVerdict.RETURN, Match.is(Field.PROTOCOL, Protocol.UDP.number()), Match.is(Field.DNS_ANSWERS, 0)));
        pods.forEach(pod -> rules.add(
                Rule.of(new RuleAction.Copy(), new Match.Address(Field.destination(IpVersion.of(pod)), pod))));
        return rules;
    }
}
