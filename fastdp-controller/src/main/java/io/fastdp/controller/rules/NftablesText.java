package io.fastdp.controller.rules;

import io.fastdp.controller.rules.FilterMatch.Connection;
import io.fastdp.controller.rules.FilterMatch.Protocol;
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
import java.util.List;

/** Converts the rules to a table of nftables. Pure. */
final class NftablesText implements FilterMatch.Handler {
    static final TableName TABLE = new TableName(NftFamily.IP, "fastdp");
    static final NftSet OWNED =
            NftSet.of(HostRules.OWNED, FieldType.IPV4_ADDRESS).ofRanges();

    private static final int IPPROTO_TCP = 6;
    private static final int IPPROTO_UDP = 17;

    private final NftRule.Builder rule = NftRule.builder();

    private NftablesText() {}

    static TableName table(RuleFamily family) {
        return new TableName(family.nft(), TABLE.name());
    }

    /** Replaces whatever table has the name. */
    static List<NftChange> table(TableChanges make, HostRules wanted) {
        List<NftChange> changes = new ArrayList<>(make.emptyTable());
        wanted.owned().ifPresent(owned -> {
            changes.add(make.addSet(OWNED));
            changes.add(make.addElements(OWNED, ranges(owned)));
        });
        wanted.expose().ifPresent(rules -> add(make, changes, NftChain.of(HostRules.EXPOSE), rules));
        add(make, changes, NftChain.at(NftHook.INPUT, 0, false, "input"), wanted.input());
        add(make, changes, NftChain.at(NftHook.FORWARD, 0, false, "forward"), wanted.forward());
        add(make, changes, NftChain.at(NftHook.POSTROUTING, NftChain.SOURCE_NAT, false, "postrouting"), wanted.nat());
        return changes;
    }

    private static void add(TableChanges make, List<NftChange> changes, NftChain chain, List<FilterRule> rules) {
        boolean nat =
                chain.base().filter(base -> base.hook() == NftHook.POSTROUTING).isPresent();
        changes.add(nat ? make.addNatChain(chain) : make.addChain(chain));
        rules.forEach(each -> changes.add(make.appendRule(chain.name(), rule(each))));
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
        NftablesText text = new NftablesText();
        rule.matches().forEach(match -> match.tell(text));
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
    public void fromElsewhere() {
        rule.sourceIsNotLocal();
    }

    @Override
    public void connection(Connection state, boolean is) {
        if (state == Connection.NEW) {
            rule.isNew(is);
        } else {
            rule.established(is);
        }
    }

    @Override
    public void towardsOwned() {
        rule.destinationIn(HostRules.OWNED);
    }

    @Override
    public void bridged() {
        throw new IllegalArgumentException("no rule of this table asks for that");
    }
}
