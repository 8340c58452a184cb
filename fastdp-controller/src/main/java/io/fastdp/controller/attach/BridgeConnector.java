package io.fastdp.controller.attach;

import static io.fastdp.controller.attach.NamespaceWork.withErrorContext;

import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.controller.device.VethPair;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Connects other Linux bridges of this host to the network by a veth pair. Confined to one thread; blocks on the
 * kernel.
 */
public final class BridgeConnector {
    private final RouteNetlink route;
    private final String bridge;
    private final PortAttacher plug;

    BridgeConnector(RouteNetlink route, String bridge, PortAttacher plug) {
        this.route = route;
        this.bridge = bridge;
        this.plug = plug;
    }

    /** Whether another bridge is joined to the network. */
    public boolean hasJoined() throws BridgeException {
        return withErrorContext(
                "list the bridges joined to " + bridge,
                () -> route
                        .links()
                        .portsOf(AttachmentSearch.bridge(route, bridge).index())
                        .stream()
                        .anyMatch(DeviceNames::isJoin));
    }

    /** Separates a joined bridge from the network; returns whether it was joined. */
    public boolean part(String other) throws BridgeException {
        String outer = DeviceNames.join(other).outer();
        return withErrorContext("remove " + outer, () -> route.links().delete(outer));
    }

    /**
     * Joins another bridge to the network, so that both form one broadcast domain. Lasts until {@link #part} or until
     * one of the bridges is removed.
     *
     * @return false if it was joined already
     */
    public boolean join(String other) throws BridgeException {
        return withErrorContext("join bridge " + other, () -> join(AttachmentSearch.bridge(route, bridge), other));
    }

    private boolean join(Link master, String other) throws IOException {
        Link device = route.links()
                .get(other)
                .filter(link -> link.isOfKind("bridge") && !link.index().equals(master.index()))
                .orElseThrow(() -> new BridgeException("\"" + other
                        + "\" is no other Linux bridge of this host; 'ip link show type bridge' lists them"));
        VethPair pair = DeviceNames.join(other);
        UndoLog undo = new UndoLog();
        try {
            pair.ensure(route, undo);
            return connect(pair, master, device);
        } catch (IOException e) {
            undo.rollBack(e);
            throw e;
        }
    }

    private boolean connect(VethPair pair, Link master, Link other) throws IOException {
        Link inner = LinkSettings.present(route, pair.inner());
        boolean isNew = inner.master().isEmpty();
        if (isNew) {
            // Set first, because a bridge adopts the smallest MTU of its ports.
            route.links().setMtu(inner.index(), other.mtu());
            route.links().setMaster(inner.index(), other.index());
        } else if (!inner.master().equals(Optional.of(other.index()))) {
            throw new BridgeException(pair.inner() + " leads to another bridge whose name has the same suffix");
        }
        Link outer = LinkSettings.present(route, pair.outer());
        for (Link end : List.of(inner, outer)) {
            LinkSettings.refuseRouterAdvertisements(end.name());
            route.links().setUp(end.index());
        }
        plug.attach(outer, master, false);
        return isNew;
    }
}
