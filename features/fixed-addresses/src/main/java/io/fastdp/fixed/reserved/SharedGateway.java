package io.fastdp.fixed.reserved;

import static io.fastdp.netlink.IpProtocols.ICMPV6;
import static io.fastdp.netlink.nft.PacketField.ARP_SENDER_IP;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.neighbour.BridgeEndpoint;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import java.io.Closeable;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Makes this node answer for the gateway that all nodes share. No interface has its addresses, so neither {@code arp_ignore} nor a network
 * manager affects it. The bridge answers ARP and neighbour discovery from a neighbour entry, as it does for containers on other nodes.
 * Thread-safe; blocks on the kernel.
 *
 * <pre>
 * bridge chain prerouting  a claim of the gateway's addresses → drop; to its MAC address → goto to-gateway
 * bridge chain to-gateway  ARP or a neighbour solicitation → make it a broadcast, which the bridge answers; hand it to the host
 * inet chain prerouting    from the bridge to the gateway's own address → redirect to the bridge's address
 * </pre>
 */
public final class SharedGateway implements Closeable {
    private static final String TO_GATEWAY = "to-gateway";
    private static final PacketField ICMPV6_TYPE = PacketField.transport(0, 1);
    private static final PacketField TARGET = PacketField.transport(8, 16);
    private static final int SOLICITATION = 135;
    private static final int ADVERTISEMENT = 136;

    private final ManagedTable frames;
    private final ManagedTable translation;
    private final Host host;
    private final ReservationTable reservations;

    /**
     * This node's part.
     *
     * @param answers has the bridge answer for endpoints
     */
    public record Host(
            String bridge, MacAddress mac, Optional<Ipv6Range> ipv6, Consumer<List<BridgeEndpoint>> answers) {}

    /** Create it before the agent first programs the bridge, which would otherwise delete the entries of an earlier agent. */
    public SharedGateway(NetlinkKernel kernel, Host host, ReservationTable reservations) {
        this.frames = new ManagedTable(kernel, AgentTable.GATEWAY, NftFamily.BRIDGE);
        this.translation = new ManagedTable(kernel, AgentTable.GATEWAY, NftFamily.INET);
        this.host = host;
        this.reservations = reservations;
        host.answers().accept(endpoints());
    }

    /** Writes and repairs the tables. A network without a shared gateway has none. */
    public synchronized void reconcile() throws NetlinkException {
        List<BridgeEndpoint> gateways = endpoints();
        Optional<List<BridgeEndpoint>> any = gateways.isEmpty() ? Optional.empty() : Optional.of(gateways);
        frames.maintain(any.map(this::frames));
        host.answers().accept(gateways);
        translation.maintain(any.map(this::translation));
    }

    private List<BridgeEndpoint> endpoints() {
        return reservations.gateways().stream()
                .map(address -> new BridgeEndpoint(
                        Attachment.macOf(address),
                        host.ipv6()
                                .map(range -> Set.of(address, range.derive(address)))
                                .orElse(Set.of(address)),
                        LinkIndex.NONE,
                        BridgeEndpoint.Location.ANYCAST))
                .toList();
    }

    private TableContent frames(List<BridgeEndpoint> gateways) {
        // The bridge's own answers pass this hook when they enter a joined bridge.
        List<NftRule> rules = new ArrayList<>();
        rules.add(
                NftRule.builder().incomingWithPrefix(DeviceNames.JOINED_PREFIX).accept());
        for (BridgeEndpoint each : gateways) {
            for (InetAddress address : each.addresses()) {
                FieldValue value = FieldValue.address(address);
                NftRule.Builder claim = address instanceof Inet4Address
                        ? ofType(EtherTypes.ARP).is(ARP_SENDER_IP, value)
                        : discovery(ADVERTISEMENT).is(TARGET, value);
                rules.add(claim.isNot(PacketField.SOURCE_MAC, FieldValue.mac(each.mac()))
                        .drop());
            }
            rules.add(NftRule.builder()
                    .is(PacketField.SOURCE_MAC, FieldValue.mac(each.mac()))
                    .incomingWithPrefix(DeviceNames.PORT_PREFIX)
                    .drop());
            rules.add(NftRule.builder()
                    .is(PacketField.DESTINATION_MAC, FieldValue.mac(each.mac()))
                    .goTo(TO_GATEWAY));
        }
        FieldValue broadcast = FieldValue.mac(MacAddress.BROADCAST);
        return new TableContent()
                .chain(
                        NftChain.of(TO_GATEWAY),
                        List.of(
                                ofType(EtherTypes.ARP)
                                        .write(PacketField.DESTINATION_MAC, broadcast)
                                        .accept(),
                                discovery(SOLICITATION)
                                        .write(PacketField.DESTINATION_MAC, broadcast)
                                        .accept(),
                                NftRule.builder().toHost(host.mac()).accept()))
                .chain(HookPriority.GATEWAY.chain(NftHook.PREROUTING), rules);
    }

    private TableContent translation(List<BridgeEndpoint> gateways) {
        return new TableContent()
                .natChain(
                        HookPriority.GATEWAY_NAT.chain(NftHook.PREROUTING),
                        gateways.stream()
                                .flatMap(each -> each.addresses().stream())
                                .map(address -> NftRule.builder()
                                        .is(PacketField.IP_VERSION, PacketField.valueOf(IpVersion.of(address)))
                                        .destinationIn(IpPrefix.host(address))
                                        .incomingIs(host.bridge())
                                        .redirect())
                                .toList());
    }

    private static NftRule.Builder discovery(int type) {
        return ofType(EtherTypes.IPV6)
                .is(PacketField.PROTOCOL, FieldValue.u8(ICMPV6))
                .is(ICMPV6_TYPE, FieldValue.u8(type));
    }

    private static NftRule.Builder ofType(int etherType) {
        return NftRule.builder().is(PacketField.ETHER_TYPE, FieldValue.be16(etherType));
    }

    @Override
    public synchronized void close() {
        frames.close();
        translation.close();
    }
}
