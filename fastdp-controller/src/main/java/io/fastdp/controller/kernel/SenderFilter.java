package io.fastdp.controller.kernel;

import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.path.AllowedSenders;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops VXLAN packets from unknown senders with the nftables tables {@code ip fastdp-vxlan} and {@code ip6
 * fastdp-vxlan}. IPsec policies can do the same, but a single policy makes the kernel look up every packet that the
 * node receives (ADR 51). Confined to one thread at a time.
 *
 * <p>The tables belong to this class's netlink socket, so no other program can change them, and {@code nft flush
 * ruleset} skips them. They therefore need no audit. They stay in the kernel when the process is killed, and the next
 * agent takes them over. Kernels before Linux 6.9 refuse such tables, and the caller then keeps the IPsec policies.
 */
public final class SenderFilter implements AutoCloseable {
    private static final String NAME = "fastdp-vxlan";

    /** One table for each IP version, because a table of the family {@code inet} has to test each packet's version. */
    private static final List<Table> TABLES = List.of(
            new Table(NftFamily.IP, FieldType.IPV4_ADDRESS, PacketField.IPV4_SOURCE),
            new Table(NftFamily.IP6, FieldType.IPV6_ADDRESS, PacketField.IPV6_SOURCE));

    /** A mesh has at most this many short ids. With more addresses, the kernel refuses the change. */
    private static final int MAX_NEIGHBOURS = 4096;

    /** After the host's filter (0) and source NAT (100), so that the chain sees what the VXLAN socket would get. */
    private static final NftChain INPUT = NftChain.at(NftHook.INPUT, 200, false, "input");

    private static final String REFUSED = "refused";
    private static final int UDP = 17;
    private static final int OFFSET_BITS = 0xfff8; // RFC 8200, section 4.5
    private static final Logger LOG = LoggerFactory.getLogger(SenderFilter.class);

    private final NetlinkKernel kernel;
    private @Nullable NftNetlink socket;

    /** What the tables enforce, while this object owns them. */
    private @Nullable AllowedSenders installed;

    private boolean refused;
    private boolean removed;

    private record Table(TableName name, NftSet neighbours, PacketField source) {
        Table(NftFamily family, FieldType address, PacketField source) {
            this(new TableName(family, NAME), NftSet.of("neighbours", address), source);
        }
    }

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
                write(senders);
                installed = senders;
                removed = false;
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

    private void write(AllowedSenders senders) throws NetlinkException {
        List<NftChange> changes = new ArrayList<>();
        for (Table table : TABLES) {
            changes.addAll(changes(table, senders));
        }
        socket().commit(changes);
    }

    private List<NftChange> changes(Table table, AllowedSenders senders) throws NetlinkException {
        AllowedSenders before = installed;
        TableChanges make = new TableChanges(table.name());
        NftSet set = table.neighbours();
        List<NftChange> changes = new ArrayList<>();
        if (before == null) {
            changes.addAll(List.of(make.addOwnedTable(), make.addCounter(REFUSED)));
            changes.addAll(List.of(make.addFixedSet(set, MAX_NEIGHBOURS), make.addChain(INPUT)));
        }
        Set<NftElement> present =
                before == null ? Set.copyOf(socket().elements(table.name(), set)) : elements(set, before);
        Set<NftElement> wanted = elements(set, senders);
        changes.add(make.deleteElements(set, Sets.difference(present, wanted)));
        changes.add(make.addElements(set, Sets.difference(wanted, present)));
        if (before == null || !before.udpPorts().equals(senders.udpPorts())) {
            changes.add(make.flushChain(INPUT.name()));
            rules(table, senders.udpPorts()).forEach(rule -> changes.add(make.appendRule(INPUT.name(), rule)));
        }
        return changes;
    }

    private static Set<NftElement> elements(NftSet set, AllowedSenders senders) {
        return senders.addresses().stream()
                .map(FieldValue::address)
                .filter(address -> address.length() == set.keyLength())
                .map(NftElement::of)
                .collect(Collectors.toSet());
    }

    /**
     * Every packet for this node passes these rules, so the order of the conditions matters. The port ends the rule for
     * most other traffic, and the source ends it for the neighbours' VXLAN packets.
     */
    private static List<NftRule> rules(Table table, Set<Integer> udpPorts) {
        List<NftRule> rules = new ArrayList<>();
        for (int port : udpPorts) {
            rules.add(NftRule.builder()
                    .equal(PacketField.DESTINATION_PORT, FieldValue.be16(port), true)
                    .in(table.neighbours().name(), false, table.source())
                    .equal(PacketField.PROTOCOL, FieldValue.u8(UDP), true)
                    .count(REFUSED)
                    .drop());
        }
        if (table.name().family() == NftFamily.IP6) {
            rules.addAll(fragmentRules());
        }
        return rules;
    }

    /**
     * The kernel reassembles IPv6 packets after the input hook, so the port is checked in their first fragment. A first
     * fragment that ends before it names its protocol would evade that check. RFC 8200, section 4.5, has hosts discard
     * it.
     */
    private static List<NftRule> fragmentRules() {
        return List.of(
                NftRule.builder()
                        .between(PacketField.PROTOCOL, FieldValue.u8(0), FieldValue.u8(255), true)
                        .accept(),
                NftRule.builder()
                        .anyBit(PacketField.IPV6_FRAGMENT, FieldValue.be16(OFFSET_BITS), false)
                        .count(REFUSED)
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
        for (Table table : TABLES) {
            packets += socket().counters(table.name()).stream()
                    .mapToLong(NftCounter::packets)
                    .sum();
        }
        return OptionalLong.of(packets);
    }

    /** Deletes the tables, also those that an earlier agent left. Asks the kernel only once. */
    void remove() throws NetlinkException {
        if (!removed) {
            if (socket == null) {
                remove(kernel);
            } else {
                delete(socket);
            }
            installed = null;
            removed = true;
            close();
        }
    }

    /**
     * Deletes the tables that a killed agent left.
     *
     * @return the names of the removed items, for the operator
     */
    public static List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            return delete(nft).stream().map(table -> "table " + table).toList();
        } catch (NetlinkException e) {
            if (NftErrors.isUnsupported(e)) {
                return List.of();
            }
            throw e;
        }
    }

    private static List<TableName> delete(NftNetlink nft) throws NetlinkException {
        List<TableName> present = new ArrayList<>();
        try {
            // A refused transaction takes the kernel much longer than a list.
            for (Table table : TABLES) {
                if (!nft.chains(table.name()).isEmpty()) {
                    present.add(table.name());
                }
            }
        } catch (NetlinkException e) {
            if (NftErrors.isUnsupported(e)) {
                return List.of();
            }
            throw e;
        }
        if (!present.isEmpty()) {
            nft.commit(present.stream()
                    .map(table -> new TableChanges(table).deleteTable())
                    .toList());
        }
        return present;
    }

    private NftNetlink socket() throws NetlinkException {
        if (socket == null) {
            socket = NftNetlink.open(kernel);
        }
        return socket;
    }

    /** Gives up the ownership of the tables, which stay in the kernel. */
    @Override
    public void close() {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
