package io.fastdp.controller.kernel;

import com.google.common.collect.Sets;
import io.fastdp.controller.forwarding.path.AllowedSenders;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftCounter;
import io.fastdp.netlink.nft.NftElement;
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
 * Drops VXLAN packets from unknown senders with the nftables table {@code inet fastdp-vxlan}. IPsec policies can do the
 * same, but a single policy makes the kernel look up every packet that the node receives (ADR 51). Confined to one
 * thread at a time.
 *
 * <p>The table belongs to this class's netlink socket, so no other program can change it, and {@code nft flush ruleset}
 * skips it. It therefore needs no audit. It stays in the kernel when the process is killed, and the next agent takes it
 * over. Kernels before Linux 6.9 refuse such a table, and the caller then keeps the IPsec policies.
 */
public final class SenderFilter implements AutoCloseable {
    private static final TableName NAME = new TableName(NftFamily.INET, "fastdp-vxlan");
    private static final TableChanges TABLE = new TableChanges(NAME);
    private static final NftSet IPV4 = NftSet.of("neighbours4", FieldType.IPV4_ADDRESS);
    private static final NftSet IPV6 = NftSet.of("neighbours6", FieldType.IPV6_ADDRESS);

    /** After the host's filter (0) and source NAT (100), so that the chain sees what the VXLAN socket would get. */
    private static final NftChain INPUT = NftChain.at(NftHook.INPUT, 200, false, "input");

    private static final NftChain VXLAN = NftChain.of("vxlan");
    private static final NftChain FRAGMENTS = NftChain.of("fragments6");
    private static final String REFUSED = "refused";
    private static final int UDP = 17;
    private static final int OFFSET_BITS = 0xfff8; // RFC 8200, section 4.5
    private static final Logger LOG = LoggerFactory.getLogger(SenderFilter.class);

    private final NetlinkKernel kernel;
    private @Nullable NftNetlink socket;

    /** What the table enforces, while this object owns it. */
    private @Nullable AllowedSenders installed;

    private boolean refused;
    private boolean removed;

    SenderFilter(NetlinkKernel kernel) {
        this.kernel = kernel;
    }

    /**
     * Creates the table, or changes it in place.
     *
     * @return false if the kernel has refused this change or an earlier one; the table may then be out of date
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
        NftNetlink nft = socket();
        AllowedSenders before = installed;
        List<NftChange> changes = new ArrayList<>();
        if (before == null) {
            changes.addAll(List.of(TABLE.addOwnedTable(), TABLE.addCounter(REFUSED)));
            changes.addAll(List.of(TABLE.addSet(IPV4), TABLE.addSet(IPV6)));
            replace(VXLAN, vxlanRules(), changes);
            replace(FRAGMENTS, fragmentRules(), changes);
        }
        for (NftSet set : List.of(IPV4, IPV6)) {
            Set<NftElement> present = before == null ? Set.copyOf(nft.elements(NAME, set)) : elements(set, before);
            Set<NftElement> wanted = elements(set, senders);
            changes.add(TABLE.addElements(set, Sets.difference(wanted, present)));
            changes.add(TABLE.deleteElements(set, Sets.difference(present, wanted)));
        }
        if (before == null || !before.udpPorts().equals(senders.udpPorts())) {
            replace(INPUT, inputRules(senders.udpPorts()), changes);
        }
        nft.commit(changes);
    }

    private static void replace(NftChain chain, List<NftRule> rules, List<NftChange> changes) {
        changes.add(TABLE.addChain(chain));
        changes.add(TABLE.flushChain(chain.name()));
        rules.forEach(rule -> changes.add(TABLE.appendRule(chain.name(), rule)));
    }

    private static Set<NftElement> elements(NftSet set, AllowedSenders senders) {
        return senders.addresses().stream()
                .map(FieldValue::address)
                .filter(address -> address.length() == set.keyLength())
                .map(NftElement::of)
                .collect(Collectors.toSet());
    }

    /** Every packet for this node passes these rules. The port comes first, since it excludes most of them. */
    private static List<NftRule> inputRules(Set<Integer> udpPorts) {
        List<NftRule> rules = new ArrayList<>();
        for (int port : udpPorts) {
            rules.add(NftRule.builder()
                    .equal(PacketField.DESTINATION_PORT, FieldValue.be16(port), true)
                    .equal(PacketField.PROTOCOL, FieldValue.u8(UDP), true)
                    .goTo(VXLAN.name()));
        }
        rules.add(ofVersion(PacketField.IPV6).goTo(FRAGMENTS.name()));
        return rules;
    }

    private static List<NftRule> vxlanRules() {
        return List.of(
                ofVersion(PacketField.IPV4)
                        .in(IPV4.name(), true, PacketField.IPV4_SOURCE)
                        .accept(),
                ofVersion(PacketField.IPV6)
                        .in(IPV6.name(), true, PacketField.IPV6_SOURCE)
                        .accept(),
                NftRule.builder().count(REFUSED).drop());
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

    private static NftRule.Builder ofVersion(FieldValue version) {
        return NftRule.builder().equal(PacketField.IP_VERSION, version, true);
    }

    /** Whether this object has a table in the kernel. */
    boolean isInstalled() {
        return installed != null;
    }

    /** The packets that the table has dropped since it was created; empty without a table. */
    OptionalLong refusedPackets() throws NetlinkException {
        return isInstalled()
                ? socket().counters(NAME).stream()
                        .mapToLong(NftCounter::packets)
                        .findFirst()
                : OptionalLong.empty();
    }

    /** Deletes the table, also one that an earlier agent left. Asks the kernel only once. */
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
     * Deletes the table that a killed agent left.
     *
     * @return the names of the removed items, for the operator
     */
    public static List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            return delete(nft) ? List.of("table " + NAME) : List.of();
        } catch (NetlinkException e) {
            if (e.is(Errno.EPROTONOSUPPORT)) {
                return List.of(); // This kernel has no netfilter.
            }
            throw e;
        }
    }

    private static boolean delete(NftNetlink nft) throws NetlinkException {
        try {
            // A refused transaction takes the kernel much longer than a list.
            if (nft.chains(NAME).isEmpty()) {
                return false;
            }
        } catch (NetlinkException e) {
            if (e.is(Errno.EOPNOTSUPP, Errno.EAFNOSUPPORT, Errno.EINVAL)) {
                return false; // This kernel has no nftables.
            }
            throw e;
        }
        nft.commit(List.of(TABLE.deleteTable()));
        return true;
    }

    private NftNetlink socket() throws NetlinkException {
        if (socket == null) {
            socket = NftNetlink.open(kernel);
        }
        return socket;
    }

    /** Gives up the ownership of the table, which stays in the kernel. */
    @Override
    public void close() {
        if (socket != null) {
            socket.close();
            socket = null;
        }
    }
}
