package io.fastdp.policy.table;

import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import java.util.List;

/** An nftables chain with its ordered rules. Immutable. */
public record Chain(NftChain chain, List<Rule> rules) {
    public Chain {
        rules = List.copyOf(rules);
    }

    /** A regular chain, which is reached by a jump or goto. */
    public static Chain of(String name, List<Rule> rules) {
        return new Chain(NftChain.of(name), rules);
    }

    /** A base chain on a netfilter hook. Packets that reach its end are accepted. */
    public static Chain at(NftHook hook, int priority, String name, List<Rule> rules) {
        return new Chain(NftChain.at(hook, priority, false, name), rules);
    }

    /** The name, which is unique within the table. */
    public String name() {
        return chain.name();
    }
}
