package io.fastdp.firewall.nftables;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.fastdp.firewall.backend.FilterMatch;
import io.fastdp.firewall.backend.FilterMatch.ConnectionState;
import io.fastdp.firewall.backend.FilterMatch.Protocol;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.IpFamily;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import io.fastdp.netlink.route.IpPrefix;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Converts the agent's rules to the chains, sets and rules of its nftables table. Pure. */
final class NftablesEncoder implements FilterMatch.Visitor {
    static final TableName TABLE = new TableName(NftFamily.IP, "fastdp");
    static final NftSet OWNED =
            NftSet.of(HostRules.OWNED, FieldType.IPV4_ADDRESS).ofRanges();

    private static final int IPPROTO_TCP = 6;
    private static final int IPPROTO_UDP = 17;

    private final NftRule.Builder rule = NftRule.builder();

    private NftablesEncoder() {}

    static TableName table(IpFamily family) {
        return new TableName(family.nft(), TABLE.name());
    }

    /** The chains, sets and owned ranges that a table has. */
    record Parts(List<NftChain> chains, List<NftSet> sets, List<NftElement> owned) {
        static final Parts NONE = new Parts(List.of(), List.of(), List.of());
    }

    /** Returns the changes that install the desired rules in place. Owned ranges that remain are not touched. */
    static List<NftChange> changes(TableChanges make, Parts have, HostRules wanted) {
        List<NftChange> changes = new ArrayList<>(List.of(make.addTable()));
        have.chains().forEach(chain -> changes.add(make.flushChain(chain.name())));
        wanted.owned().map(NftablesEncoder::ranges).ifPresent(owned -> {
            changes.add(make.addSet(OWNED));
            changes.add(make.deleteElements(OWNED, without(have.owned(), owned)));
            changes.add(make.addElements(OWNED, without(owned, have.owned())));
        });
        Map<NftChain, List<FilterRule>> chains = chains(wanted);
        chains.forEach((chain, rules) -> add(make, changes, chain, rules));
        have.sets().stream()
                .filter(set -> wanted.owned().isEmpty() || !set.name().equals(OWNED.name()))
                .forEach(set -> changes.add(make.deleteSet(set.name())));
        have.chains().stream()
                .map(NftChain::name)
                .filter(name ->
                        chains.keySet().stream().noneMatch(chain -> chain.name().equals(name)))
                .forEach(name -> changes.add(make.deleteChain(name)));
        return changes;
    }

    /** Returns the chains, each before those that jump to it. */
    private static Map<NftChain, List<FilterRule>> chains(HostRules wanted) {
        Map<NftChain, List<FilterRule>> chains = new LinkedHashMap<>();
        wanted.expose().ifPresent(rules -> chains.put(NftChain.of(HostRules.EXPOSE), rules));
        if (!wanted.input().isEmpty()) { // Even an empty base chain slows down every packet for this host.
            chains.put(NftChain.at(NftHook.INPUT, 0, false, "input"), wanted.input());
        }
        chains.put(NftChain.at(NftHook.FORWARD, 0, false, "forward"), wanted.forward());
        chains.put(NftChain.at(NftHook.POSTROUTING, NftChain.SOURCE_NAT, false, "postrouting"), wanted.nat());
        return chains;
    }

    private static List<NftElement> without(List<NftElement> all, List<NftElement> others) {
        return List.copyOf(Sets.difference(new LinkedHashSet<>(all), Set.copyOf(others)));
    }

    private static void add(TableChanges make, List<NftChange> changes, NftChain chain, List<FilterRule> rules) {
        boolean nat =
                chain.base().filter(base -> base.hook() == NftHook.POSTROUTING).isPresent();
        changes.add(nat ? make.addNatChain(chain) : make.addChain(chain));
        rules.forEach(each -> changes.add(make.appendRule(chain.name(), rule(each))));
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
