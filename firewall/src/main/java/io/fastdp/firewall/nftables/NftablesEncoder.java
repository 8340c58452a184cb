package io.fastdp.firewall.nftables;

import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.IpProtocols.UDP;

import com.google.common.primitives.Ints;
import io.fastdp.firewall.backend.FilterMatch;
import io.fastdp.firewall.backend.FilterMatch.Protocol;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableName;
import java.util.Collection;
import java.util.List;

/**
 * Converts the agent's rules to the chains, sets and rules of its nftables table. Pure.
 *
 * <pre>
 * chain input         {@link HostRules#input}; the chain exists only if there are any
 * chain forward       {@link HostRules#forward}
 * chain WEAVE-EXPOSE  {@link HostRules#expose}
 * chain postrouting   {@link HostRules#nat}
 * </pre>
 */
final class NftablesEncoder {
    static final TableName TABLE = AgentTable.HOST_RULES.in(NftFamily.IP);
    static final NftSet OWNED =
            NftSet.of(HostRules.OWNED, FieldType.IPV4_ADDRESS).ofRanges();

    private NftablesEncoder() {}

    static TableContent content(HostRules wanted) {
        TableContent table = new TableContent();
        wanted.owned().map(NftablesEncoder::ranges).ifPresent(owned -> table.fill(OWNED, owned::stream));
        wanted.expose().ifPresent(expose -> table.chain(NftChain.of(HostRules.EXPOSE), rules(expose)));
        if (!wanted.input().isEmpty()) { // Even an empty base chain slows down every packet for this host.
            table.chain(HookPriority.HOST_FILTER.chain(NftHook.INPUT), rules(wanted.input()));
        }
        table.chain(HookPriority.HOST_FILTER.chain(NftHook.FORWARD), rules(wanted.forward()));
        return table.natChain(HookPriority.HOST_NAT.chain(NftHook.POSTROUTING), rules(wanted.nat()));
    }

    private static List<NftRule> rules(List<FilterRule> rules) {
        return rules.stream().map(NftablesEncoder::rule).toList();
    }

    /** The networks that elements of the set {@link #OWNED} cover. */
    static List<Cidr> networks(List<NftElement> ranges) {
        return ranges.stream()
                .flatMap(range -> new Span(number(range.first()), number(range.last()) + 1).cidrs().stream())
                .toList();
    }

    private static long number(FieldValue address) {
        return Integer.toUnsignedLong(Ints.fromByteArray(address.octets()));
    }

    private static List<NftElement> ranges(Collection<Cidr> networks) {
        return Spans.join(networks.stream().map(Span::of).toList()).stream()
                .map(span -> NftElement.range(
                        FieldValue.address(Ipv4.ofLong(span.start())), FieldValue.address(Ipv4.ofLong(span.end() - 1))))
                .toList();
    }

    private static NftRule rule(FilterRule rule) {
        NftRule.Builder built = NftRule.builder().comment(rule.comment());
        rule.matches().forEach(match -> add(match, built));
        return switch (rule.verdict().kind()) {
            case ACCEPT -> built.accept();
            case DROP -> built.drop();
            case RETURN -> built.goBack();
            case MASQUERADE -> built.masquerade();
            case LOG -> built.log(PacketChannel.BLOCKED_CONNECTIONS.number()).goOn();
            case JUMP -> built.jump(rule.verdict().chain());
        };
    }

    private static NftRule.Builder add(FilterMatch match, NftRule.Builder rule) {
        return switch (match) {
            case FilterMatch.Device device ->
                device.incoming()
                        ? rule.incoming(device.name(), device.is())
                        : rule.outgoing(device.name(), device.is());
            case FilterMatch.Network network ->
                network.source()
                        ? rule.source(network.network(), network.is())
                        : rule.destination(network.network(), network.is());
            case FilterMatch.Port port ->
                rule.destinationPort(port.protocol() == Protocol.TCP ? TCP : UDP, port.port());
            case FilterMatch.NonLocalSource _ -> rule.sourceIsNotLocal();
            case FilterMatch.Conntrack conntrack ->
                switch (conntrack.state()) {
                    case NEW -> rule.isNew(conntrack.is());
                    case ESTABLISHED -> rule.established(conntrack.is());
                    case DNAT ->
                        rule.anyBit(
                                PacketField.CONNECTION_STATUS,
                                FieldValue.u32(TrackedConnection.DESTINATION_NAT),
                                conntrack.is());
                };
            case FilterMatch.OwnedDestination _ -> rule.destinationIn(HostRules.OWNED);
            case FilterMatch.Bridged _ ->
                // After routing, only bridged packets and the host's own have no input device. This needs Linux 5.5.
                rule.is(PacketField.INCOMING_INDEX, FieldValue.u32(0)).sourceIsNotLocal();
        };
    }
}
