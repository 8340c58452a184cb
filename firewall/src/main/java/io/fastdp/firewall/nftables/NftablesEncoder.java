package io.fastdp.firewall.nftables;

import com.google.common.primitives.Ints;
import io.fastdp.firewall.backend.FilterMatch;
import io.fastdp.firewall.backend.FilterMatch.ConnectionState;
import io.fastdp.firewall.backend.FilterMatch.Protocol;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.IpPrefix;
import java.util.Collection;
import java.util.List;

/** Converts the agent's rules to the chains, sets and rules of its nftables table. Pure. */
final class NftablesEncoder implements FilterMatch.Visitor {
    static final TableName TABLE = AgentTable.HOST_RULES.in(NftFamily.IP);
    static final NftSet OWNED =
            NftSet.of(HostRules.OWNED, FieldType.IPV4_ADDRESS).ofRanges();

    private static final int IPPROTO_TCP = 6;
    private static final int IPPROTO_UDP = 17;

    private final NftRule.Builder rule = NftRule.builder();

    private NftablesEncoder() {}

    static TableContent content(HostRules wanted) {
        TableContent table = new TableContent();
        wanted.owned().map(NftablesEncoder::ranges).ifPresent(owned -> table.fill(OWNED, owned::stream));
        wanted.expose().ifPresent(expose -> table.chain(NftChain.of(HostRules.EXPOSE), rules(expose)));
        if (!wanted.input().isEmpty()) { // Even an empty base chain slows down every packet for this host.
            table.chain(NftChain.at(NftHook.INPUT, 0, false, "input"), rules(wanted.input()));
        }
        table.chain(NftChain.at(NftHook.FORWARD, 0, false, "forward"), rules(wanted.forward()));
        return table.natChain(
                NftChain.at(NftHook.POSTROUTING, NftChain.SOURCE_NAT, false, "postrouting"), rules(wanted.nat()));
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
                .map(Span::cidrs)
                .map(parts -> NftElement.range(
                        FieldValue.address(parts.get(0).range().first()),
                        FieldValue.address(parts.get(parts.size() - 1).range().last())))
                .toList();
    }

    private static NftRule rule(FilterRule rule) {
        NftablesEncoder text = new NftablesEncoder();
        rule.matches().forEach(match -> match.accept(text));
        NftRule.Builder built = text.rule.comment(rule.comment());
        return switch (rule.verdict().kind()) {
            case ACCEPT -> built.accept();
            case DROP -> built.drop();
            case RETURN -> built.goBack();
            case MASQUERADE -> built.masquerade();
            case LOG -> built.log(HostRules.LOG_GROUP).goOn();
            case JUMP -> built.jump(rule.verdict().chain());
        };
    }

    @Override
    public void device(boolean incoming, String name, boolean is) {
        if (incoming) {
            rule.incoming(name, is);
        } else {
            rule.outgoing(name, is);
        }
    }

    @Override
    public void network(boolean source, IpPrefix network, boolean is) {
        if (source) {
            rule.source(network, is);
        } else {
            rule.destination(network, is);
        }
    }

    @Override
    public void port(Protocol protocol, int port) {
        rule.destinationPort(protocol == Protocol.TCP ? IPPROTO_TCP : IPPROTO_UDP, port);
    }

    @Override
    public void nonLocalSource() {
        rule.sourceIsNotLocal();
    }

    @Override
    public void connection(ConnectionState state, boolean is) {
        if (state == ConnectionState.NEW) {
            rule.isNew(is);
        } else {
            rule.established(is);
        }
    }

    @Override
    public void ownedDestination() {
        rule.destinationIn(HostRules.OWNED);
    }

    @Override
    public void bridged() {
        throw new IllegalArgumentException("the nftables backend has no match for bridged packets");
    }
}
