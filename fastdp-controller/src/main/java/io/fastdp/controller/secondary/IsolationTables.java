package io.fastdp.controller.secondary;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.AgentMark;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.nft.TableName;
import java.io.Closeable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The nftables tables that keep a secondary network's packets out of the host's IP stack, its connection tracking and
 * its NAT rules. They stay when the agent exits. Broadcasts and multicasts still reach the bridge device, and so the
 * agent's packet sockets, before they are dropped. Confined to one thread; blocks on the kernel.
 *
 * <p>The last chain is in the family {@code bridge}, and the others are in {@code inet}:
 *
 * <pre>
 * chain prerouting        from the bridge → count, do not track, mark and accept; from one of its ports → drop
 * chain after-prerouting  from the bridge → count, and clear the mark
 * chain input             from the bridge → drop
 * chain forward           between the bridge and another device → drop; from the bridge → count
 * chain after-forward     from the bridge → count
 * chain input             from a port, to this host or to 01:80:c2:00:00:0x → drop
 * </pre>
 */
public final class IsolationTables implements Closeable {

    private static final int PACKET_HOST = 0; // linux/if_packet.h

    /** A bridge passes frames for these addresses of IEEE 802.1D to the host as if the port had no bridge. */
    private static final FieldValue FIRST_RESERVED = FieldValue.mac(MacAddress.parse("01:80:c2:00:00:00"));

    private static final FieldValue LAST_RESERVED = FieldValue.mac(MacAddress.parse("01:80:c2:00:00:0f"));

    private final NftNetlink nft;
    private final String bridge;
    private final ManagedTable packets;
    private final ManagedTable frames;

    IsolationTables(NftNetlink nft, String bridge) {
        this.nft = nft;
        this.bridge = bridge;
        this.packets = new ManagedTable(nft, AgentTable.SECONDARY, NftFamily.INET);
        this.frames = new ManagedTable(nft, AgentTable.SECONDARY, NftFamily.BRIDGE);
    }

    /** With {@code bridge-nf-call-iptables}, the IP hooks also see bridged frames, from the bridge to the bridge. */
    private static TableContent packets(String bridge) {
        TableContent table = new TableContent();
        for (FirewallHook hook : FirewallHook.values()) {
            table.counter(hook.entered()).counter(hook.passed());
        }
        table.chain(
                HookPriority.SECONDARY_FIRST.chain(NftHook.PREROUTING),
                List.of(
                        FirewallHook.PREROUTING4.countEntered(bridge),
                        FirewallHook.PREROUTING6.countEntered(bridge),
                        // NAT applies only to tracked packets.
                        from(bridge)
                                .untracked()
                                .markBits(~0, AgentMark.SECONDARY.bits())
                                .accept(),
                        // A port that another program has taken out of the bridge.
                        fromOwnLink().drop()));
        table.chain(
                HookPriority.SECONDARY_FIRST.chain(NftHook.INPUT),
                List.of(from(bridge).drop()));
        table.chain(
                HookPriority.SECONDARY_FIRST.chain(NftHook.FORWARD),
                List.of(
                        from(bridge).outgoingIsNot(bridge).drop(),
                        NftRule.builder()
                                .outgoingIs(bridge)
                                .incomingIsNot(bridge)
                                .drop(),
                        FirewallHook.FORWARD4.countEntered(bridge),
                        FirewallHook.FORWARD6.countEntered(bridge)));
        // These chains see what the host's firewall has let through.
        table.chain(
                HookPriority.SECONDARY_LAST.chain(NftHook.PREROUTING, "after-prerouting"),
                List.of(
                        FirewallHook.PREROUTING4.countPassed(bridge),
                        FirewallHook.PREROUTING6.countPassed(bridge),
                        from(bridge).markBits(~0, 0).goOn()));
        return table.chain(
                HookPriority.SECONDARY_LAST.chain(NftHook.FORWARD, "after-forward"),
                List.of(FirewallHook.FORWARD4.countPassed(bridge), FirewallHook.FORWARD6.countPassed(bridge)));
    }

    private static TableContent frames() {
        // Routing could answer these with ICMP errors before the forward chain sees them.
        NftRule toHost = fromOwnLink()
                .is(PacketField.PACKET_TYPE, FieldValue.u8(PACKET_HOST))
                .drop();
        NftRule reserved = fromOwnLink()
                .isBetween(PacketField.link(0, MacAddress.BYTES), FIRST_RESERVED, LAST_RESERVED)
                .drop();
        return new TableContent().chain(HookPriority.SECONDARY_FRAMES.chain(NftHook.INPUT), List.of(toHost, reserved));
    }

    private static NftRule.Builder from(String bridge) {
        return NftRule.builder().incomingIs(bridge);
    }

    /** A value without the terminating NUL matches all names that begin with it. */
    private static NftRule.Builder fromOwnLink() {
        FieldValue prefix = FieldValue.of(DeviceNames.PREFIX.getBytes(StandardCharsets.US_ASCII));
        return NftRule.builder().is(PacketField.INCOMING_NAME, prefix);
    }

    /** Writes the tables unless they are as this object last wrote them. Returns whether it wrote them. */
    boolean ensure() throws NetlinkException {
        boolean isIntact = packets.isIntact() && frames.isIntact();
        if (!isIntact) {
            // More kernels lack the family bridge, and those are then left without either table.
            frames.reconcile(frames());
            packets.reconcile(packets(bridge));
        }
        return !isIntact;
    }

    /** The packets in each counter of the {@link FirewallHook}s, by its name. */
    Map<String, Long> counters() throws NetlinkException {
        return packets.packets();
    }

    /** The tables that this host lacks, or from which rules were removed. */
    public static List<TableName> missing(NetlinkKernel kernel, String bridge) throws NetlinkException {
        List<TableName> missing = new ArrayList<>();
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            for (TableName table : AgentTable.SECONDARY.names()) {
                TableContent wanted = table.family() == NftFamily.BRIDGE ? frames() : packets(bridge);
                if (!wanted.hasRuleCounts(nft.rules(table))) {
                    missing.add(table);
                }
            }
        }
        return missing;
    }

    @Override
    public void close() {
        nft.close();
    }
}
