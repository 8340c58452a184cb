package io.fastdp.netlink.nft;

/**
 * An nftables chain, in any table, that forwarded IPv4 packets traverse. Immutable.
 *
 * @param family the address family of the table, as an {@code NFPROTO_*} number
 * @param table the name of the table
 * @param name the name of the chain within the table
 * @param drops whether its policy drops packets that no rule accepts
 * @deprecated Use {@link NftNetlink#chains()}.
 */
@Deprecated
public record ForwardChain(int family, String table, String name, boolean drops) {}
