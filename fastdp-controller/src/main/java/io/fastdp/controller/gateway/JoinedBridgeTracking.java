package io.fastdp.controller.gateway;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.secondary.FirewallHook;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps conntrack from seeing a packet twice. With br_netfilter, a packet from a joined bridge to the gateway passes the NAT rules while that
 * bridge forwards it. Conntrack decides a connection's translation only once, so the host could no longer masquerade the packet when it routes it.
 * Not thread-safe; blocks on the kernel.
 *
 * <pre>
 * chain prerouting  unicast that a joined bridge forwards into or out of a masqueraded subnet → do not track
 * </pre>
 */
final class JoinedBridgeTracking implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(JoinedBridgeTracking.class);

    private final ManagedTable table;
    private final NetlinkKernel kernel;
    private boolean isFailing;

    JoinedBridgeTracking(NetlinkKernel kernel) {
        this.table = new ManagedTable(kernel, AgentTable.JOINED, NftFamily.INET);
        this.kernel = kernel;
    }

    /** Writes the rules for these masqueraded subnets, or removes the table if there are none. */
    void reconcile(List<IpPrefix> subnets) {
        List<IpPrefix> filtered = subnets.stream()
                .filter(each -> (each.isIpv6() ? FirewallHook.FORWARD6 : FirewallHook.FORWARD4).seesBridgedPackets())
                .toList();
        try {
            table.maintain(filtered.isEmpty() ? Optional.empty() : Optional.of(content(filtered)));
            isFailing = false;
        } catch (NetlinkException e) {
            if (!isFailing && !filtered.isEmpty()) {
                LOG.warn("Guests behind a joined bridge cannot reach outside hosts; retrying: {}", e.getMessage());
            }
            isFailing = !filtered.isEmpty();
        }
    }

    private TableContent content(List<IpPrefix> subnets) throws NetlinkException {
        List<NftRule> rules = new ArrayList<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            for (Link bridge : DeviceNames.joinedBridges(route)) {
                for (IpPrefix subnet : subnets) {
                    rules.add(forwardedBy(bridge, subnet)
                            .sourceIn(subnet)
                            .destinationNotIn(subnet)
                            .untracked()
                            .goOn());
                    rules.add(forwardedBy(bridge, subnet)
                            .sourceNotIn(subnet)
                            .destinationIn(subnet)
                            .untracked()
                            .goOn());
                }
            }
        }
        return new TableContent().chain(HookPriority.JOINED.chain(NftHook.PREROUTING), rules);
    }

    private static NftRule.Builder forwardedBy(Link bridge, IpPrefix subnet) {
        return NftRule.builder()
                .incomingIs(bridge.name())
                .is(PacketField.INCOMING_TYPE, PacketField.ETHERNET)
                .isNot(PacketField.DESTINATION_MAC, FieldValue.mac(bridge.mac()))
                .hasNoBit(PacketField.link(0, 1), FieldValue.u8(1))
                .is(PacketField.IP_VERSION, PacketField.valueOf(IpVersion.of(subnet.address())));
    }

    @Override
    public void close() {
        table.close();
    }
}
