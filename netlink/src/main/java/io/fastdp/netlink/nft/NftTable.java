package io.fastdp.netlink.nft;

import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The definition of a complete nftables table of IPv4 rules. Immutable.
 *
 * @param name the name of the table, which no other program may use
 * @param sets the sets of address ranges that the rules refer to
 * @param chains the chains; a chain comes before any chain that jumps to it
 * @deprecated Use {@link TableChanges}, which supports every family.
 */
@Deprecated
public record NftTable(String name, List<Ranges> sets, List<Chain> chains) {
    public NftTable {
        sets = List.copyOf(sets);
        chains = List.copyOf(chains);
    }

    /**
     * A chain.
     *
     * @param name within the table
     * @param hook where packets enter it; absent = by jumps only
     * @param rules in their order
     */
    public record Chain(String name, Optional<Hook> hook, List<NftRule> rules) {
        public Chain {
            rules = List.copyOf(rules);
        }
    }

    /** The hook of a base chain. Packets that no rule drops are accepted. */
    public enum Hook {
        /** To this host. */
        INPUT,
        /** Through this host. */
        FORWARD,
        /** Leaving this host, where its source may be changed. */
        SOURCE_NAT
    }

    /** Replaces whatever table has the name. */
    List<NftChange> changes() {
        TableChanges make = new TableChanges(new TableName(NftFamily.IP, name));
        List<NftChange> changes = new ArrayList<>(make.emptyTable());
        for (Ranges each : sets) {
            NftSet set = NftSet.of(each.name(), FieldType.IPV4_ADDRESS).ofRanges();
            changes.add(make.addSet(set));
            changes.add(make.addElements(
                    set,
                    each.ranges().stream()
                            .map(range -> NftElement.range(
                                    FieldValue.address(range.first()), FieldValue.address(range.last())))
                            .toList()));
        }
        chains.forEach(chain -> changes.add(chain.hook()
                .map(hook -> add(make, chain.name(), hook))
                .orElseGet(() -> make.addChain(NftChain.of(chain.name())))));
        chains.forEach(chain -> chain.rules().forEach(rule -> changes.add(make.appendRule(chain.name(), rule))));
        return changes;
    }

    private static NftChange add(TableChanges make, String chain, Hook hook) {
        return switch (hook) {
            case INPUT -> make.addChain(NftChain.accepting(NftHook.INPUT, 0, chain));
            case FORWARD -> make.addChain(NftChain.accepting(NftHook.FORWARD, 0, chain));
            case SOURCE_NAT -> make.addNatChain(NftChain.accepting(NftHook.POSTROUTING, NftChain.SOURCE_NAT, chain));
        };
    }

    /**
     * A set of addresses.
     *
     * @param name within the table
     * @param ranges disjoint and not adjacent
     */
    public record Ranges(String name, List<Range> ranges) {
        public Ranges {
            ranges = List.copyOf(ranges);
        }
    }

    /** Addresses from one to another, both included. */
    public record Range(Inet4Address first, Inet4Address last) {}
}
