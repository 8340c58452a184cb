package io.fastdp.agent;

import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.direct.DirectRouting;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.Optional;

/** Removes everything that direct routing has put into the kernel, on a node whose agent has stopped. */
public final class DirectRoutingRemoval {
    private DirectRoutingRemoval() {}

    /** Idempotent. The bridge need not exist. */
    public static void removeAll(NetlinkKernel kernel, String bridge) throws IOException {
        DirectRouting.remove(kernel);
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            Optional<Link> found = route.links().get(bridge).filter(link -> link.isOfKind("bridge"));
            if (found.isPresent()) {
                BridgeNeighbours.removeLocal(route, found.get().index());
            }
        }
    }
}
