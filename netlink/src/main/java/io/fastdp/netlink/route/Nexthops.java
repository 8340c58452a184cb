package io.fastdp.netlink.route;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;

/**
 * Changes nexthop objects, like {@code ip nexthop}. They need Linux 5.3. The kernel deletes a nexthop and its routes
 * when the link loses its carrier. Thread-safe; see {@link RouteNetlink}.
 */
public final class Nexthops {
    private static final int RTM_NEWNEXTHOP = 104;
    private static final int NHA_ID = 1;
    private static final int NHA_OIF = 5;
    private static final int RTA_NH_ID = 30;

    private final TableSocket socket;

    Nexthops(TableSocket socket) {
        this.socket = socket;
    }

    /**
     * Adds or replaces a nexthop without a gateway, and a route that uses it.
     *
     * @param route has neither a link nor a gateway; the nexthop gets its IP version and protocol
     * @throws NetlinkException EOPNOTSUPP if the kernel has no nexthop objects
     */
    public void replaceWithRoute(int id, LinkIndex link, Route route) throws NetlinkException {
        AttributeWriter nexthop = new AttributeWriter()
                .putU8(AddressCodec.family(route.destination().address()))
                .putU8(0)
                .putU8(route.protocol())
                .putU8(0)
                .putU32(0)
                .u32(NHA_ID, id)
                .u32(NHA_OIF, link.value());
        socket.replace("replace nexthop " + id, RTM_NEWNEXTHOP, nexthop);
        socket.replace(
                "replace route to " + route.destination(),
                Rtnetlink.RTM_NEWROUTE,
                RouteCodec.write(route).u32(RTA_NH_ID, id));
    }
}
