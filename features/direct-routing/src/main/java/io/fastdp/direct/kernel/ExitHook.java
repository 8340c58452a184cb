package io.fastdp.direct.kernel;

import static io.fastdp.netlink.HeaderLengths.ETHERNET_HEADER;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.List;

/** The hook at which a frame leaves its way into the tunnel. The devices that have such a hook are the <i>exits</i>. */
enum ExitHook {
    /** The egress hook of the bridge's ports towards other nodes. It needs Linux 5.16. */
    EGRESS,
    /** The ingress hook of the vport through which frames enter the openvswitch datapath. */
    DATAPATH_INGRESS,
    /**
     * The bridge's postrouting hook readdresses the frame, and a tc filter on the port redirects it. This hook precedes
     * source NAT, so masqueraded packets are sent directly too.
     */
    POSTROUTING;

    /** Asks the kernel for the first hook that it can provide. The port of direct routing must exist. */
    static ExitHook choose(RouteNetlink route, NftNetlink nft) throws NetlinkException {
        TableChanges table = new TableChanges(AgentTable.DIRECT.in(NftFamily.NETDEV));
        String trial = "trial";
        var changes = List.of(
                table.addTable(),
                HookPriority.DIRECT_EGRESS.addDeviceChain(table, trial, DirectRoutingResources.PORT),
                table.deleteChain(trial));
        if (NetlinkCalls.attempt(() -> nft.commit(changes), Errno.EOPNOTSUPP)) {
            return EGRESS;
        }
        return route.links().get(DeviceNames.DATAPATH_PORT).isPresent() ? DATAPATH_INGRESS : POSTROUTING;
    }

    /** The bytes before the IP header that a counter at this hook includes. */
    int headerBytes() {
        return this == EGRESS ? ETHERNET_HEADER : 0;
    }

    /** Lists the devices that need this hook now. */
    List<Link> exits(RouteNetlink route, LinkIndex bridge) throws NetlinkException {
        if (this == DATAPATH_INGRESS) {
            return route.links().get(DeviceNames.DATAPATH_PORT).stream().toList();
        }
        return route.links().portsOf(bridge).stream()
                .filter(port -> DeviceNames.isTunnel(port) || port.name().equals(DeviceNames.ROUTER_PORT))
                .toList();
    }
}
