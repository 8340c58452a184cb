package io.fastdp.netlink.nft;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The rules and set elements of an nftables table, as read from the kernel. Two such snapshots are equal if no program
 * has changed the table in between. Immutable.
 *
 * @param rules the rules of all chains, chain by chain and in their order within each chain
 * @param elements the elements of the sets that the caller asked for, as the kernel encodes them
 * @deprecated Use {@link NftNetlink#rules} and {@link NftNetlink#elements}.
 */
@Deprecated
public record InstalledTable(List<Rule> rules, List<ByteBuffer> elements) {
    public InstalledTable {
        rules = List.copyOf(rules);
        elements = List.copyOf(elements);
    }

    /**
     * A rule.
     *
     * @param chain its chain
     * @param expressions in the kernel's form
     */
    public record Rule(String chain, List<NftExpression> expressions) {
        public Rule {
            expressions = List.copyOf(expressions);
        }

        /** Whether no packet gets past it. */
        public boolean refusesAll() {
            return new NftRule(expressions, "").refusesAll();
        }
    }

    /** Whether there are neither rules nor elements. */
    public boolean isEmpty() {
        return rules.isEmpty() && elements.isEmpty();
    }
}
