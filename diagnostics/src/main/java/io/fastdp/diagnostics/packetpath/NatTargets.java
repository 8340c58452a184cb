package io.fastdp.diagnostics.packetpath;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.AttributeReader;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.nft.Ruleset.Rule;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;

/**
 * Tells whether a NAT rule that matches a packet of this host changes the packet's addresses or destination port.
 * Masquerading does not count, because it chooses the source address that the host uses anyway. Pure.
 */
final class NatTargets {
    private static final List<String> OF_DESTINATION = List.of("DNAT", "REDIRECT", "NETMAP");

    // linux/netfilter/nf_tables.h, nf_tables_compat.h
    private static final int IMMEDIATE_DATA = 2;
    private static final int TARGET_REVISION = 2;
    private static final int TARGET_INFO = 3;

    private NatTargets() {}

    static boolean changes(Rule rule, SyntheticPacket packet) {
        boolean namesOwnSource = false;
        for (NftExpression each : rule.expressions()) {
            switch (each.name()) {
                case "immediate" ->
                    namesOwnSource |= Arrays.equals(
                            NftablesMatcher.data(each, IMMEDIATE_DATA),
                            packet.source().getAddress());
                case "nat", "redir" -> {
                    return !namesOwnSource;
                }
                case "target" -> {
                    return changes(each, packet.source());
                }
                default -> {
                    // a condition or a counter
                }
            }
        }
        return false;
    }

    /** Reads a target of iptables-nft. */
    private static boolean changes(NftExpression target, InetAddress source) {
        AttributeReader info = AttributeReader.of(target.attributes());
        String kind = NftablesMatcher.targetName(target);
        if (!kind.equals("SNAT") || !info.seek(TARGET_INFO)) {
            return OF_DESTINATION.contains(kind);
        }
        // The first address follows the flags, and in revision 0 also the number of ranges (linux/netfilter/nf_nat.h).
        int at = NftablesMatcher.number(target, TARGET_REVISION, 0) == 0 ? 2 * Integer.BYTES : Integer.BYTES;
        byte[] own = source.getAddress();
        return !Arrays.equals(Arrays.copyOfRange(info.bytes(), at, at + own.length), own);
    }

    /** The same for the arguments of a rule of iptables-legacy. */
    static boolean changes(List<String> rule, SyntheticPacket packet) {
        int at = rule.indexOf("--to-source");
        return at < 0
                ? rule.stream().anyMatch(OF_DESTINATION::contains)
                : !rule.subList(at, rule.size()).contains(InetAddresses.toAddrString(packet.source()));
    }
}
