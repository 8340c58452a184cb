package io.fastdp.controller.kernel;

import static io.fastdp.netlink.IpProtocols.UDP;

import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.path.AllowedSenders;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops VXLAN packets from unknown senders with the nftables tables {@code ip fastdp-vxlan} and {@code ip6
 * fastdp-vxlan}. IPsec policies can do the same, but a single policy makes the kernel look up every packet that the
 * node receives (ADR 51). Confined to one thread at a time.
 *
 * <p>The tables belong to this class's netlink sockets, so no other program can change them, and {@code nft flush
 * ruleset} skips them. They therefore need no audit. They stay in the kernel when the process is killed, and the next
 * agent takes them over. Kernels before Linux 6.9 refuse such tables, and the caller then keeps the IPsec policies.
 *
 * <pre>
 * chain input  UDP to a VXLAN port, from an address that is not in neighbours → count and drop
 *              in IPv6: the protocol is known → accept; a first fragment → count and drop
 * </pre>
 */
final class SenderFilter implements AutoCloseable {
    /** A mesh has at most this many short ids. With more addresses, the kernel refuses the change. */
    private static final int MAX_NEIGHBOURS = 4096;

    private static final NftChain INPUT = HookPriority.VXLAN_SENDERS.chain(NftHook.INPUT);

    private static final String NEIGHBOURS = "neighbours";
    private static final String REFUSED = "refused";
    private static final int OFFSET_BITS = 0xfff8; // RFC 8200, section 4.5
    private static final Logger LOG = LoggerFactory.getLogger(SenderFilter.class);

    private final NetlinkKernel kernel;

    /** One table for each IP version, because a table of the family {@code inet} has to test each packet's version. */
    private final Map<NftFamily, ManagedTable> tables = new EnumMap<>(NftFamily.class);

    /** What the tables enforce, while this object owns them. */
    private @Nullable AllowedSenders installed;

    private boolean refused;
    private boolean removed;

    SenderFilter(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    /**
     * Creates the tables, or changes them in place.
     *
     * @return false if the kernel has refused this change or an earlier one; the tables may then be out of date
     */
    boolean allowOnly(AllowedSenders senders) {
        if (!refused && !senders.equals(installed)) {
            try {
                removed = false;
                write(NftFamily.IP, FieldType.IPV4_ADDRESS, PacketField.IPV4_SOURCE, senders);
                write(NftFamily.IP6, FieldType.IPV6_ADDRESS, PacketField.IPV6_SOURCE, senders);
                installed = senders;
            } catch (NetlinkException e) {
                refused = true;
                LOG.info(
                        "IPsec policies will refuse VXLAN from unknown senders, since nftables cannot (it needs Linux"
                                + " 6.9): {}",
                        e.getMessage());
            }
        }
        return !refused;
    }

    private void write(NftFamily family, FieldType type, PacketField source, AllowedSenders senders)
            throws NetlinkException {
        NftSet neighbours = NftSet.of(NEIGHBOURS, type);
        Set<InetAddress> addresses =
                Sets.filter(senders.addresses(), each -> each.getAddress().length == type.length());
        TableContent content = new TableContent()
                .counter(REFUSED)
                .set(neighbours, (table, set) -> table.addFixedSet(set, MAX_NEIGHBOURS))
                .fill(neighbours, SetContent.of(addresses, FieldValue::address))
                .chain(INPUT, rules(family, source, senders.udpPorts()));
        tables.computeIfAbsent(family, any -> new ManagedTable(kernel, AgentTable.VXLAN, family))
                .write(content);
    }

    /**
     * Every packet for this node passes these rules, so the order of the conditions matters. The port ends the rule for
     * most other traffic, and the source ends it for the neighbours' VXLAN packets.
     */
    private static List<NftRule> rules(NftFamily family, PacketField source, Set<Integer> udpPorts) {
        List<NftRule> rules = new ArrayList<>();
        for (int port : udpPorts) {
            rules.add(NftRule.builder()
                    .is(PacketField.DESTINATION_PORT, FieldValue.be16(port))
                    .isNotIn(NEIGHBOURS, source)
                    .is(PacketField.PROTOCOL, FieldValue.u8(UDP))
                    .count(REFUSED)
                    .drop());
        }
        if (family == NftFamily.IP6) {
            rules.addAll(fragmentRules(REFUSED));
        }
        return rules;
    }

    /**
     * The kernel reassembles IPv6 packets after the input hook, so the port is checked in their first fragment. A first
     * fragment that ends before it names its protocol would evade that check. RFC 8200, section 4.5, has hosts discard
     * it.
     */
    static List<NftRule> fragmentRules(String counter) {
        return List.of(
                NftRule.builder()
                        .isBetween(PacketField.PROTOCOL, FieldValue.u8(0), FieldValue.u8(255))
                        .accept(),
                NftRule.builder()
                        .hasNoBit(PacketField.IPV6_FRAGMENT, FieldValue.be16(OFFSET_BITS))
                        .count(counter)
                        .drop());
    }

    /** Whether this object has its tables in the kernel. */
    boolean isInstalled() {
        return installed != null;
    }

    /** The packets that the tables have dropped since they were created; empty without them. */
    OptionalLong refusedPackets() throws NetlinkException {
        if (!isInstalled()) {
            return OptionalLong.empty();
        }
        long packets = 0;
        for (ManagedTable table : tables.values()) {
            packets += table.packets().getOrDefault(REFUSED, 0L);
        }
        return OptionalLong.of(packets);
    }

    /** Deletes the tables, also those that an earlier agent left. Asks the kernel only once. */
    void remove() throws NetlinkException {
        if (!removed) {
            for (ManagedTable table : tables.values()) {
                table.remove();
            }
            close();
            installed = null;
            AgentTable.VXLAN.remove(kernel);
            removed = true;
        }
    }

    /** Gives up the ownership of the tables, which stay in the kernel. */
    @Override
    public void close() {
        tables.values().forEach(ManagedTable::close);
        tables.clear();
    }
}
