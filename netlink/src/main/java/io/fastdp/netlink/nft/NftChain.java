package io.fastdp.netlink.nft;

import java.util.Optional;

/**
 * An nftables chain, without its rules. Immutable.
 *
 * @param name the name of the chain within its table
 * @param base the hook, priority and policy of a base chain; absent for a regular chain, which packets reach only by
 *     jumps
 */
public record NftChain(String name, Optional<Base> base) {
    /** The usual priority of chains that translate sources ({@code NF_IP_PRI_NAT_SRC}). */
    public static final int SOURCE_NAT = 100;

    /**
     * Where packets enter.
     *
     * @param priority chains of one hook run from the lowest to the highest, whatever their tables
     * @param drops whether its policy drops packets that no rule accepts
     */
    public record Base(NftHook hook, int priority, boolean drops) {}

    /** A chain that rules and verdict maps jump to. */
    public static NftChain of(String name) {
        return new NftChain(name, Optional.empty());
    }

    /** A chain of type {@code filter} that packets enter at a hook. */
    public static NftChain at(NftHook hook, int priority, boolean drops, String name) {
        return new NftChain(name, Optional.of(new Base(hook, priority, drops)));
    }

    /** A base chain whose policy accepts the packets that reach its end. */
    public static NftChain accepting(NftHook hook, int priority, String name) {
        return at(hook, priority, /* drops= */ false, name);
    }

    /** Whether this is a base chain whose policy accepts packets. Without rules, such a chain has no effect. */
    public boolean isAcceptingBase() {
        return base.filter(at -> !at.drops()).isPresent();
    }

    /** Whether forwarded packets of {@link NftFamily#IP} or {@link NftFamily#IP6} traverse this chain in the given table. */
    public boolean forwards(NftFamily packets, TableName table) {
        return (table.family() == packets || table.family() == NftFamily.INET)
                && base.filter(at -> at.hook() == NftHook.FORWARD).isPresent();
    }
}
