package io.fastdp.guests;

import static io.fastdp.netlink.IpProtocols.TCP;
import static io.fastdp.netlink.nft.PacketField.TCP_FLAGS;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.text.Abridged;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the guests whose MTU exceeds the network's. A node cannot read a guest's settings, but it sees the MTU of a tap device, and the
 * maximum segment size (MSS) in the guest's TCP handshakes. Confined to one thread; blocks on the kernel.
 *
 * <pre>
 * chain prerouting  an unrouted SYN from a guest's port, with too large an MSS → add the port and the source to oversized
 * </pre>
 */
public final class GuestMtuWatch implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(GuestMtuWatch.class);
    private static final NftSet PORTS = NftSet.of("links", FieldType.INTERFACE_INDEX);
    private static final NftSet OVERSIZED = NftSet.of("oversized", FieldType.INTERFACE_INDEX, FieldType.IPV4_ADDRESS);
    private static final Duration REMEMBERED = Duration.ofMinutes(10);
    private static final int MAX_REMEMBERED = 256;
    private static final int MAX_NAMED = 3;
    private static final String CAUSE = "guest MTU";
    private static final Path DRIVERS = Path.of("/sys/class/misc");

    private static final int SYN = 2;
    private static final int HEADERS = 40;
    private static final PacketField TTL = PacketField.network(8, 1);

    /** All common systems put the MSS first. The option has the kind 2 and the length 4. */
    private static final PacketField FIRST_OPTION = PacketField.transport(20, 2);

    private static final int MSS_OPTION = 0x0204;
    private static final PacketField MSS = PacketField.transport(22, 2);

    private final ManagedTable table;
    private final GuestPorts.Node node;
    private final OpenProblems problems;

    public GuestMtuWatch(GuestPorts.Node node, OpenProblems problems) {
        this.table = new ManagedTable(node.kernel(), AgentTable.GUEST_MTU, NftFamily.BRIDGE);
        this.node = node;
        this.problems = problems;
    }

    /** Watches these containers, and the tap devices on the network's bridge and on joined ones. */
    public void check(List<Attachment> containers, int mtu) throws NetlinkException {
        Map<LinkIndex, String> ports = new HashMap<>();
        Set<String> found = new TreeSet<>();
        containers.forEach(each -> ports.put(each.hostIndex(), GuestPorts.nameOf(each)));
        for (Link tap : taps()) {
            if (tap.mtu() > mtu) {
                found.add(tap.name() + " (" + tap.mtu() + ")");
            } else {
                ports.put(tap.index(), tap.name());
            }
        }
        try {
            table.maintain(ports.isEmpty() ? Optional.empty() : Optional.of(content(ports.keySet(), mtu)));
            for (FieldValue key : ports.isEmpty() ? List.<FieldValue>of() : table.keys(OVERSIZED)) {
                ByteBuffer fields = ByteBuffer.wrap(key.octets());
                String address =
                        InetAddresses.fromInteger(fields.getInt(Integer.BYTES)).getHostAddress();
                Optional.ofNullable(ports.get(key.firstLink()))
                        .ifPresent(name -> found.add(address + " behind " + name));
            }
        } catch (NetlinkException e) {
            LOG.debug("Cannot watch the TCP handshakes of guests: {}", e.getMessage());
        }
        if (found.isEmpty()) {
            problems.resolve(CAUSE);
        } else {
            problems.report(
                    CAUSE,
                    ProblemCode.GUEST_MTU,
                    "guests have a larger MTU than the network's " + mtu + ": " + Abridged.join(found, MAX_NAMED));
        }
    }

    private List<Link> taps() throws NetlinkException {
        // Without the driver, the kernel would ignore the filter and list all links.
        if (Files.exists(DRIVERS) && !Files.exists(DRIVERS.resolve("tun"))) {
            return List.of();
        }
        List<Link> bridged = node.route().links().ofKind("tun").stream()
                .filter(each -> each.master().isPresent())
                .toList();
        Set<LinkIndex> bridges = new HashSet<>(Set.of(node.bridge()));
        if (!bridged.isEmpty()) {
            DeviceNames.joinedBridges(node.route()).forEach(each -> bridges.add(each.index()));
        }
        return bridged.stream()
                .filter(each -> bridges.contains(each.master().orElseThrow()))
                .toList();
    }

    private static TableContent content(Set<LinkIndex> ports, int mtu) {
        NftRule rule = NftRule.builder()
                .is(PacketField.ETHER_TYPE, FieldValue.be16(EtherTypes.IPV4))
                .is(PacketField.PROTOCOL, FieldValue.u8(TCP))
                .hasAnyBit(TCP_FLAGS, FieldValue.u8(SYN))
                .isIn(PORTS.name(), PacketField.INCOMING_LINK)
                // Initial TTLs are 64 or 128. A guest that routes passes on the handshakes of other networks.
                .hasNoBit(TTL, FieldValue.u8(63))
                .is(FIRST_OPTION, FieldValue.be16(MSS_OPTION))
                .isBetween(MSS, FieldValue.be16(mtu - HEADERS + 1), FieldValue.be16(0xffff))
                .renew(OVERSIZED.name(), PacketField.INCOMING_LINK, PacketField.IPV4_SOURCE)
                .goOn();
        return new TableContent()
                .fill(PORTS, SetContent.of(ports, FieldValue::link))
                .set(OVERSIZED, (to, set) -> to.addExpiringSet(set, REMEMBERED, MAX_REMEMBERED))
                .chain(HookPriority.GUEST_MTU.chain(NftHook.PREROUTING), List.of(rule));
    }

    @Override
    public void close() {
        table.close();
    }
}
