package io.fastdp.controller.neighbour;

import com.google.common.collect.Sets;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops the replies that the bridge itself gives to ARP probes and IPv6 duplicate address detection, so that only an
 * address's real owner answers (ADR 56). Since Linux 7.2, and in backports to older kernels, the bridge answers from
 * its neighbour entries. Those outlast an address that is moving, so the new owner would see a false conflict.
 *
 * <p>The replies pass no hook of the bridge, so an nftables table has an egress chain on each container's port. Kernels
 * without that hook get no filter. Thread-safe; blocks on the kernel.
 */
public final class ProbeReplyFilter implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeReplyFilter.class);

    private static final TableName NAME = new TableName(NftFamily.NETDEV, "fastdp-probes");
    private static final TableChanges TABLE = new TableChanges(NAME);

    /** The chain that all ports share. The others have the names of their ports. */
    private static final String LOCAL = "local";

    /** In linux/if_packet.h. A frame that the bridge forwards has another type, so it costs one comparison. */
    private static final int PACKET_HOST = 0;

    private static final NftRule PORT_RULE = NftRule.builder()
            .equal(PacketField.PACKET_TYPE, FieldValue.u8(PACKET_HOST), true)
            .goTo(LOCAL);

    private static final PacketField SOURCE_MAC = PacketField.link(MacAddress.BYTES, MacAddress.BYTES);

    /** An ARP reply to the address 0.0.0.0. */
    private static final NftRule ARP_REPLY = NftRule.builder()
            .equal(PacketField.ETHER_TYPE, FieldValue.be16(0x0806), true)
            .equal(PacketField.network(6, 2), FieldValue.be16(2), true)
            .equal(PacketField.network(24, 4), FieldValue.u32(0), true)
            .drop();

    /** A neighbour advertisement (next header 58, type 136) to a multicast address. */
    private static final NftRule ADVERTISEMENT = NftRule.builder()
            .equal(PacketField.ETHER_TYPE, FieldValue.be16(0x86dd), true)
            .equal(PacketField.network(6, 1), FieldValue.u8(58), true)
            .equal(PacketField.network(24, 1), FieldValue.u8(0xff), true)
            .equal(PacketField.network(40, 1), FieldValue.u8(136), true)
            .drop();

    private final Optional<NftNetlink> nft;
    private final MacAddress bridge;

    /** Whether this object has written the shared chain. An earlier agent may have had another MAC address. */
    private boolean written;

    /** The ports of the previous call, if that succeeded. */
    private @Nullable Set<String> filtered;

    private boolean unsupported;
    private boolean failing;

    private ProbeReplyFilter(Optional<NftNetlink> nft, MacAddress bridge) {
        this.nft = nft;
        this.bridge = bridge;
    }

    /**
     * Opens the filter without changing it.
     *
     * @param bridge the bridge's MAC address, with which the host defends its own addresses
     */
    public static ProbeReplyFilter open(NetlinkKernel kernel, MacAddress bridge) throws NetlinkException {
        try {
            return new ProbeReplyFilter(Optional.of(NftNetlink.open(kernel)), bridge);
        } catch (NetlinkException e) {
            if (NftErrors.isUnsupported(e)) {
                return new ProbeReplyFilter(Optional.empty(), bridge);
            }
            throw e;
        }
    }

    /**
     * Adds the chains of new interfaces. A call with an unchanged list, as after each periodic scan, reads the table
     * and reconciles all of it. So does the call after a failure.
     */
    public synchronized void update(Collection<Attachment> attached) {
        if (nft.isEmpty() || unsupported) {
            return;
        }
        Set<String> ports = attached.stream().map(Attachment::hostLink).collect(Collectors.toSet());
        Set<String> before = filtered;
        filtered = null;
        try {
            if (before == null || before.equals(ports) || !add(nft.get(), Sets.difference(ports, before))) {
                reconcile(nft.get(), ports);
            }
            filtered = ports;
            failing = false;
        } catch (NetlinkException e) {
            // A refused transaction takes milliseconds, which every attach would have to wait for.
            unsupported = NftErrors.isUnsupported(e);
            if (!failing) {
                LOG.debug("Unable to filter the bridge's replies to address probes: {}", e.getMessage());
            }
            failing = true;
        }
    }

    /** Returns false if the table was not as expected, and nothing has changed. */
    private static boolean add(NftNetlink kernel, Set<String> ports) throws NetlinkException {
        try {
            kernel.commit(ports.stream()
                    .flatMap(port -> Stream.of(
                            TABLE.addEgressChain(port, port),
                            TABLE.flushChain(port),
                            TABLE.appendRule(port, PORT_RULE)))
                    .toList());
            return true;
        } catch (RefusedChangeException e) {
            return false;
        }
    }

    /** Some kernels delete a chain with its device and others keep it, so only a dump shows which ones to delete. */
    private void reconcile(NftNetlink kernel, Set<String> ports) throws NetlinkException {
        Set<String> chains = kernel.chains(NAME).stream().map(NftChain::name).collect(Collectors.toSet());
        Set<String> withRules = kernel.rules(NAME).keySet();
        List<NftChange> changes = new ArrayList<>();
        if (!written || !withRules.contains(LOCAL)) {
            NftRule fromHost = NftRule.builder()
                    .equal(SOURCE_MAC, FieldValue.mac(bridge), true)
                    .accept();
            changes.addAll(List.of(TABLE.addTable(), TABLE.addChain(NftChain.of(LOCAL)), TABLE.flushChain(LOCAL)));
            List.of(fromHost, ARP_REPLY, ADVERTISEMENT).forEach(rule -> changes.add(TABLE.appendRule(LOCAL, rule)));
        }
        for (String gone : Sets.difference(chains, Sets.union(ports, Set.of(LOCAL)))) {
            changes.add(TABLE.deleteChain(gone));
        }
        for (String port : Sets.difference(ports, withRules)) {
            if (!chains.contains(port)) {
                changes.add(TABLE.addEgressChain(port, port));
            }
            changes.add(TABLE.appendRule(port, PORT_RULE));
        }
        kernel.commit(changes);
        written = true;
    }

    /** Removes the table; returns what was removed, for the operator. */
    public static List<String> remove(NetlinkKernel kernel) throws NetlinkException {
        return NftNetlink.deleteIfPresent(kernel, NAME) ? List.of("table " + NAME) : List.of();
    }

    @Override
    public void close() {
        nft.ifPresent(NftNetlink::close);
    }
}
