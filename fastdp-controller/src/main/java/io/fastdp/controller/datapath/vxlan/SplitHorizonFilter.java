package io.fastdp.controller.datapath.vxlan;

import static io.fastdp.netlink.IpProtocols.UDP;

import com.google.common.collect.Sets;
import com.google.common.primitives.Ints;
import io.fastdp.controller.forwarding.plan.SplitHorizon;
import io.fastdp.controller.forwarding.plan.SplitHorizon.Arrival;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Enforces a {@link SplitHorizon} with nftables, because the tc filters that copy broadcasts no longer see the outer header.
 * The tables exist only while the node relays broadcasts. Thread-safe; blocks on the kernel.
 */
final class SplitHorizonFilter implements Closeable {

    /** The VNI and a reserved octet (RFC 7348, section 5). */
    private static final PacketField VNI_WORD = PacketField.transport(12, 4);

    /** The first octet of the frame's destination, whose lowest bit marks a group address. */
    private static final PacketField DESTINATION_OCTET = PacketField.transport(16, 1);

    private static final String DROPPED = "dropped";
    private static final Logger LOG = LoggerFactory.getLogger(SplitHorizonFilter.class);

    private final Map<IpVersion, ManagedTable> tables;
    private boolean hasReportedFailure;

    SplitHorizonFilter(NetlinkKernel kernel) {
        tables = Map.of(
                IpVersion.IPV4, new ManagedTable(kernel, AgentTable.SPLIT_HORIZON, NftFamily.IP),
                IpVersion.IPV6, new ManagedTable(kernel, AgentTable.SPLIT_HORIZON, NftFamily.IP6));
    }

    /** A failure does not stop the relay, and the next call retries. */
    synchronized void want(SplitHorizon horizon) {
        tables.forEach((version, table) -> {
            Set<Arrival> refused = Sets.filter(horizon.refused(), each -> IpVersion.of(each.sender()) == version);
            try {
                table.maintain(
                        refused.isEmpty() ? Optional.empty() : Optional.of(content(version, Set.copyOf(refused))));
            } catch (NetlinkException e) {
                // The kernel deletes the outdated table with its socket.
                table.close();
                if (!refused.isEmpty() && !hasReportedFailure) {
                    hasReportedFailure = true;
                    LOG.info(
                            "Relayed broadcasts can loop while routes change, since nftables cannot filter them (modprobe nf_tables): {}",
                            e.getMessage());
                }
            }
        });
    }

    private static TableContent content(IpVersion version, Set<Arrival> refused) {
        NftSet set = NftSet.of("refused", FieldType.address(version), FieldType.PORT, FieldType.MARK);
        PacketField source = version == IpVersion.IPV4 ? PacketField.IPV4_SOURCE : PacketField.IPV6_SOURCE;
        PacketField[] key = {source, PacketField.DESTINATION_PORT, VNI_WORD};
        NftRule rule = NftRule.builder()
                .is(PacketField.PROTOCOL, FieldValue.u8(UDP))
                .hasAnyBit(DESTINATION_OCTET, FieldValue.u8(1))
                .isIn(set.name(), key)
                .count(DROPPED)
                .drop();
        return new TableContent()
                .counter(DROPPED)
                .set(set, (make, it) -> make.addSetOfFields(it, key))
                .fill(set, SetContent.of(refused, SplitHorizonFilter::key))
                .chain(HookPriority.SPLIT_HORIZON.chain(NftHook.INPUT), List.of(rule));
    }

    private static FieldValue key(Arrival arrival) {
        return FieldValue.joined(
                FieldValue.address(arrival.sender()),
                FieldValue.be16(arrival.udpPort()),
                FieldValue.of(Ints.toByteArray((int) arrival.id().value() << Byte.SIZE)));
    }

    /** Deletes the tables, which nothing would update. Kernels before Linux 5.13 do not delete them with their sockets. */
    @Override
    public synchronized void close() {
        want(SplitHorizon.NONE);
    }
}
