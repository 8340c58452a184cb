package io.fastdp.controller.secondary;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.Optional;

/**
 * Tells from the kernel's state whether a node belongs to a primary or to a secondary network, whether or not an agent
 * runs. A node can have only one of them, because both use the same device names and ports. Changes nothing.
 */
public final class NodeRole {
    /** The alias of a secondary network's bridge. Later releases must recognise it. */
    static final String SECONDARY_ALIAS = "fastdp secondary network";

    private NodeRole() {}

    /** Whether a link is the bridge of a secondary network. */
    public static boolean isSecondary(Link bridge) {
        return bridge.alias().filter(SECONDARY_ALIAS::equals).isPresent();
    }

    /**
     * Whether this node has a secondary network. The tables count too, since they exist before the bridge has its
     * alias.
     */
    public static boolean hasSecondary(NetlinkKernel kernel) throws NetlinkException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return route.links().ofKind("bridge").stream().anyMatch(NodeRole::isSecondary)
                    || !AgentTable.SECONDARY.present(kernel).isEmpty();
        }
    }

    /** The name of a device that a primary fastdp or Weave Net has created on this node, if there is one. */
    public static Optional<String> primaryDevice(NetlinkKernel kernel) throws NetlinkException {
        if (hasSecondary(kernel)) {
            return Optional.empty();
        }
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return route.links().list().stream()
                    .filter(link -> link.name().equals("weave") || DeviceNames.isOurs(link))
                    .map(Link::name)
                    .findFirst();
        }
    }
}
