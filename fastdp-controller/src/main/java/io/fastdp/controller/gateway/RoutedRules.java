package io.fastdp.controller.gateway;

import io.fastdp.firewall.RoutedAccess;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The table that refuses connections which other hosts route into the container network. Stateless.
 *
 * <pre>
 * chain forward       from another device to the bridge → goto from-outside
 * chain from-outside  established, or its destination is translated → accept
 *                     from a Node or an admitted network, or to an open subnet → accept
 *                     new → add its source to the set refused; drop
 * </pre>
 */
final class RoutedRules {
    private static final String FROM_OUTSIDE = "from-outside";
    private static final Duration REFUSED_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_REFUSED = 64;

    // The bits of NF_CT_STATE_BIT in linux/netfilter/nf_conntrack_common.h.
    private static final FieldValue ESTABLISHED_OR_RELATED = FieldValue.u32(2 | 4);

    private RoutedRules() {}

    /** The sources that were refused in the last minute. */
    static NftSet refused(IpVersion version) {
        return NftSet.of("refused", FieldType.address(version));
    }

    static TableContent of(String bridge, RoutedAccess access) {
        NftSet nodes = NftSet.of("nodes", FieldType.address(access.version()));
        NftSet refused = refused(access.version());
        PacketField source = PacketField.source(access.version());
        List<NftRule> rules = new ArrayList<>();
        rules.add(NftRule.builder()
                .hasAnyBit(PacketField.CONNECTION_STATE, ESTABLISHED_OR_RELATED)
                .accept());
        rules.add(NftRule.builder()
                .hasAnyBit(PacketField.CONNECTION_STATUS, FieldValue.u32(TrackedConnection.DESTINATION_NAT))
                .accept());
        rules.add(NftRule.builder().isIn(nodes.name(), source).accept());
        access.sources()
                .forEach(each -> rules.add(NftRule.builder().sourceIn(each).accept()));
        access.destinations()
                .forEach(each -> rules.add(NftRule.builder().destinationIn(each).accept()));
        // A full set ends its rule, so the drop has a rule of its own.
        rules.add(NftRule.builder()
                .opensConnection()
                .renew(refused.name(), source)
                .goOn());
        rules.add(NftRule.builder().count().drop());
        // With br_netfilter, all packets between containers pass this rule. They end at its first comparison.
        NftRule inbound =
                NftRule.builder().incomingIsNot(bridge).outgoingIs(bridge).goTo(FROM_OUTSIDE);
        return new TableContent()
                .fill(nodes, SetContent.of(access.nodes(), FieldValue::address))
                .set(refused, (make, set) -> make.addExpiringSet(set, REFUSED_TIMEOUT, MAX_REFUSED))
                .chain(NftChain.of(FROM_OUTSIDE), rules)
                .chain(HookPriority.ROUTED.chain(NftHook.FORWARD), List.of(inbound));
    }
}
