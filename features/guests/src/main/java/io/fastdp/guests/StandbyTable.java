package io.fastdp.guests;

import com.google.common.collect.Sets;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.EtherTypes;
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
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Drops the frames of the ports on standby. The kernel opens a port at its first RARP, so the switch does not wait for the agent, and an agent that
 * was down finds out later. Thread-safe; blocks on the kernel.
 *
 * <pre>
 * chain prerouting  from a port in standby → goto waiting
 * chain waiting     RARP → add the port to arrived, and accept; a port in arrived → renew it, and accept; drop
 * </pre>
 */
final class StandbyTable implements Closeable {
    private static final NftSet STANDBY = NftSet.of("standby", FieldType.INTERFACE_INDEX);
    private static final NftSet ARRIVED = NftSet.of("arrived", FieldType.INTERFACE_INDEX);
    private static final String WAITING = "waiting";
    private static final PacketField PORT = PacketField.INCOMING_LINK;
    private static final Duration ARRIVAL_LIFETIME = Duration.ofDays(1);
    private static final int MAX_ARRIVALS = 16_384;

    private final ManagedTable table;
    private final Set<LinkIndex> ports = new HashSet<>();

    StandbyTable(NetlinkKernel kernel) {
        table = new ManagedTable(kernel, AgentTable.STANDBY, NftFamily.BRIDGE);
    }

    /** Notes a port that an earlier agent has put on standby. */
    synchronized void adopt(LinkIndex port) {
        ports.add(port);
    }

    synchronized void add(LinkIndex port) throws NetlinkException {
        write(Sets.union(ports, Set.of(port)));
        ports.add(port);
    }

    /** Takes effect at the next {@link #audit}. */
    synchronized void remove(LinkIndex port) {
        ports.remove(port);
    }

    synchronized Set<LinkIndex> ports() {
        return Set.copyOf(ports);
    }

    /** Brings the table up to date, and returns the ports on standby that have sent a RARP. */
    synchronized Set<LinkIndex> audit() throws NetlinkException {
        write(ports);
        List<FieldValue> arrived = ports.isEmpty() ? List.of() : table.keys(ARRIVED);
        return arrived.stream()
                .map(FieldValue::firstLink)
                .filter(ports::contains)
                .collect(Collectors.toUnmodifiableSet());
    }

    private void write(Set<LinkIndex> wanted) throws NetlinkException {
        table.maintain(wanted.isEmpty() ? Optional.empty() : Optional.of(content(Set.copyOf(wanted))));
    }

    private static TableContent content(Set<LinkIndex> standby) {
        List<NftRule> waiting = List.of(
                NftRule.builder()
                        .is(PacketField.ETHER_TYPE, FieldValue.be16(EtherTypes.RARP))
                        .renew(ARRIVED.name(), PORT)
                        .accept(),
                NftRule.builder()
                        .isIn(ARRIVED.name(), PORT)
                        .renew(ARRIVED.name(), PORT)
                        .accept(),
                NftRule.builder().drop());
        return new TableContent()
                .fill(STANDBY, SetContent.of(standby, FieldValue::link))
                .set(ARRIVED, (to, set) -> to.addExpiringSet(set, ARRIVAL_LIFETIME, MAX_ARRIVALS))
                .chain(NftChain.of(WAITING), waiting)
                .chain(
                        HookPriority.STANDBY.chain(NftHook.PREROUTING),
                        List.of(NftRule.builder().isIn(STANDBY.name(), PORT).goTo(WAITING)));
    }

    @Override
    public synchronized void close() {
        table.close();
    }
}
