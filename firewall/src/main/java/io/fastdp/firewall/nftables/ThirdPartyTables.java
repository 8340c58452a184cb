package io.fastdp.firewall.nftables;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.TableName;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Finds nftables tables of other software, such as firewalld, that drop forwarded container traffic. A packet that they
 * drop stays dropped even if the agent's rules accept it. Stateless.
 */
public final class ThirdPartyTables {
    /** The table and chain of iptables-nft, which the iptables backend reads instead. */
    private static final String IPTABLES = " filter FORWARD";

    private ThirdPartyTables() {}

    /**
     * Returns the family and name of each table that drops forwarded packets by default and has no rule for the bridge.
     * Examples are firewalld's table until the bridge is in a zone, and those of a router's {@code nftables.conf}.
     */
    public static List<String> droppingTables(NftNetlink nft, IpVersion family, String bridge) throws NetlinkException {
        List<String> names = new ArrayList<>();
        for (Map.Entry<TableName, List<NftChain>> each : nft.chains().entrySet()) {
            TableName table = each.getKey();
            List<NftChain> entered = each.getValue().stream()
                    .filter(chain -> chain.forwards(NftFamily.of(family), table)
                            && !(table + " " + chain.name()).equals(NftFamily.of(family) + IPTABLES))
                    .toList();
            if (!entered.isEmpty() && !table.name().equals(NftablesEncoder.TABLE.name())) {
                Map<String, List<NftRule>> rules = nft.rules(table);
                if (entered.stream().anyMatch(chain -> dropsByDefault(chain, rules))
                        && !mentions(nft, table, rules, bridge)) {
                    names.add(table.toString());
                }
            }
        }
        return names;
    }

    private static boolean dropsByDefault(NftChain chain, Map<String, List<NftRule>> rules) {
        return chain.base().orElseThrow().drops()
                || rules.getOrDefault(chain.name(), List.of()).stream().anyMatch(NftRule::refusesAll);
    }

    /** Returns whether a rule or set of the table contains the device's name. */
    private static boolean mentions(NftNetlink nft, TableName table, Map<String, List<NftRule>> rules, String device)
            throws NetlinkException {
        List<ByteBuffer> content = new ArrayList<>();
        rules.values().stream()
                .flatMap(List::stream)
                .flatMap(rule -> rule.expressions().stream())
                .forEach(each -> content.add(each.attributes().duplicate()));
        for (NftSet set : nft.sets(table)) {
            nft.elements(table, set)
                    .forEach(each -> content.add(ByteBuffer.wrap(each.first().octets())));
        }
        return content.stream()
                .anyMatch(octets -> ISO_8859_1.decode(octets).toString().contains(device));
    }
}
