package io.fastdp.policy.table;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import java.util.List;

/**
 * An nftables chain with its ordered rules. Immutable.
 *
 * @param isStaged whether the chain is added in the first commit of a change (see {@link TableDiff#staged})
 */
public record Chain(NftChain chain, List<Rule> rules, boolean isStaged) {
    public Chain {
        rules = List.copyOf(rules);
    }

    /** A regular chain, which is reached by a jump or goto. */
    public static Chain of(String name, List<Rule> rules) {
        return new Chain(NftChain.of(name), rules, /* isStaged= */ true);
    }

    /** A base chain on a netfilter hook. Packets that reach its end are accepted. */
    public static Chain at(NftHook hook, HookPriority priority, String name, List<Rule> rules) {
        return new Chain(priority.chain(hook, name), rules, /* isStaged= */ false);
    }

    /** Returns this base chain for the first commit. Together with the present tables, it must change no verdict. */
    public Chain staged() {
        return new Chain(chain, rules, /* isStaged= */ true);
    }

    /** The name, which is unique within the table. */
    public String name() {
        return chain.name();
    }
}
