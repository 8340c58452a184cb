package io.fastdp.controller.attach;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Connects the host end of a container's veth pair to the switch: as a port of a Linux bridge, or as a vport of the
 * datapath. Every step is idempotent.
 */
public interface PortAttacher {
    /** The specification of a new link, attached at its creation if possible. */
    LinkSpec prepare(LinkSpec hostEnd, Link bridge);

    /**
     * Attaches a link.
     *
     * @param hairpin whether a Linux bridge may send frames back to the port they came from; a datapath does so for
     * frames to their sender
     */
    void attach(Link hostEnd, Link bridge, boolean hairpin) throws IOException;

    /**
     * Records the container behind a port before it sends a frame, and permanently, so that a silent container stays
     * known.
     */
    void pinMac(Link hostEnd, MacAddress container) throws NetlinkException;

    /**
     * Like {@link #pinMac}, for ports that were attached again. It skips the address of an absent guest, because this
     * node would announce it.
     */
    default void restoreMacs(RouteNetlink route, List<Link> ports) throws IOException {
        new AttachmentSearch(route).visit(ports, (hostEnd, inside, inner) -> {
            if (GuestPort.of(hostEnd)
                    .filter(guest -> guest.withholds(inner.mac()))
                    .isEmpty()) {
                pinMac(hostEnd, inner.mac());
            }
        });
    }

    /** Whether the port forwards received frames. */
    boolean isForwarding(Link hostEnd) throws NetlinkException;

    /** Attaches to a Linux bridge. */
    record Bridge(RouteNetlink route) implements PortAttacher {
        @Override
        public LinkSpec prepare(LinkSpec hostEnd, Link bridge) {
            return hostEnd.withMaster(bridge.index());
        }

        @Override
        public void attach(Link hostEnd, Link bridge, boolean hairpin) throws IOException {
            if (!hostEnd.master().equals(Optional.of(bridge.index()))) {
                route.links().setMaster(hostEnd.index(), bridge.index());
            }
            boolean already = hostEnd.details()
                    .port()
                    .filter(port -> port.has(BridgePortOption.HAIRPIN) == hairpin)
                    .isPresent();
            if (!already) {
                route.links().setPortOptions(hostEnd.index(), Map.of(BridgePortOption.HAIRPIN, hairpin));
            }
        }

        @Override
        public void pinMac(Link hostEnd, MacAddress container) throws NetlinkException {
            route.fdb().putAll(List.of(FdbEntry.stat(hostEnd.index(), container)));
        }

        @Override
        public boolean isForwarding(Link hostEnd) throws NetlinkException {
            return route.links()
                    .get(hostEnd.index())
                    .flatMap(link -> link.details().port())
                    .filter(port -> port.isForwarding())
                    .isPresent();
        }
    }
}
