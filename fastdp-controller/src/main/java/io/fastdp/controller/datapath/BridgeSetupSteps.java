package io.fastdp.controller.datapath;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PortAttacher;
import io.fastdp.controller.device.BridgeFeature;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.controller.device.VethPair;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Creates the bridge and the veth pairs that a {@link BridgePlan} describes, or reuses them if they exist. These steps
 * are the same whether the node forwards with openvswitch, with VXLAN devices or in user space. Devices that are
 * already correct are left untouched, so that no frame is lost. Confined to one thread.
 */
public final class BridgeSetupSteps {
    private static final List<BridgePortOption> FLOODING =
            List.of(BridgePortOption.UNICAST_FLOOD, BridgePortOption.MULTICAST_FLOOD, BridgePortOption.BROADCAST_FLOOD);

    private final BridgePlan plan;
    private final RouteNetlink route;
    private final UndoLog undo;

    public BridgeSetupSteps(BridgePlan plan, RouteNetlink route, UndoLog undo) {
        this.plan = plan;
        this.route = route;
        this.undo = undo;
    }

    public LinkIndex bridge() throws IOException {
        if (route.links().get(plan.bridge()).isEmpty()) {
            createBridge();
        }
        LinkIndex bridge = own();
        for (BridgeFeature feature : BridgeFeature.enabled(route, bridge)) {
            feature.disable(route, bridge);
        }
        return bridge;
    }

    /** This host's interface in the network: the device of the bridge or datapath. */
    public LinkIndex own() throws IOException {
        Link device = LinkSettings.present(route, plan.bridge());
        if (!device.mac().equals(plan.mac())) {
            route.links().setMac(device.index(), plan.mac());
        }
        LinkIndex bridge = withMtu(plan.bridge());
        LinkSettings.refuseRouterAdvertisements(plan.bridge());
        LinkSettings.disableDad(plan.bridge());
        LinkSettings.tuneArp(plan.bridge());
        LinkSettings.promoteSecondaries(plan.bridge());
        return bridge;
    }

    private void createBridge() throws IOException {
        route.links().create(LinkSpec.bridge(plan.bridge()).withMac(plan.mac()));
        undo.add(() -> route.links().delete(plan.bridge()));
        // An MTU that was changed after the bridge's creation is kept when ports are added.
        LinkIndex bridge = LinkSettings.present(route, plan.bridge()).index();
        route.links().setMtu(bridge, plan.mtu() - 1);
        route.links().setMtu(bridge, plan.mtu());
    }

    public void pair(VethPair pair) throws IOException {
        pair.ensure(route, undo);
        for (String end : List.of(pair.outer(), pair.inner())) {
            LinkSettings.disableIpv6(end);
            withMtu(end, VethPair.LARGEST_MTU);
        }
    }

    /** The link by which the agent exchanges frames. It is set up first, so that no frames to it are lost. */
    public LinkIndex capture(String name) throws IOException {
        LinkSettings.ignoreIpv4(name);
        up(name);
        return LinkSettings.present(route, name).index();
    }

    /** Adds the port towards other peers to the bridge. */
    public LinkIndex routerPort(LinkIndex bridge) throws IOException {
        Link port = LinkSettings.present(route, DeviceNames.ROUTER_PORT);
        if (!port.master().equals(Optional.of(bridge))) {
            route.links().setMaster(port.index(), bridge);
            port = LinkSettings.present(route, DeviceNames.ROUTER_PORT);
        }
        if (port.details()
                .port()
                .filter(p -> p.has(BridgePortOption.NEIGH_SUPPRESS))
                .isEmpty()) {
            suppressNeighbours(port.index());
        }
        for (BridgePortOption option : FLOODING) {
            // Old kernels lack some of these options, and always flood.
            if (port.details()
                    .port()
                    .filter(p -> !p.options().getOrDefault(option, true))
                    .isPresent()) {
                route.links().setPortOptions(port.index(), Map.of(option, true));
            }
        }
        return port.index();
    }

    private void suppressNeighbours(LinkIndex port) throws NetlinkException {
        // Before 4.15 ARP passes the datapath like any broadcast, which is slower but works.
        NetlinkCalls.attempt(
                () -> route.links().setPortOptions(port, Map.of(BridgePortOption.NEIGH_SUPPRESS, true)),
                Errno.EINVAL,
                Errno.EOPNOTSUPP);
    }

    public LinkIndex withMtu(String name) throws IOException {
        return withMtu(name, plan.mtu());
    }

    private LinkIndex withMtu(String name, int mtu) throws IOException {
        Link link = LinkSettings.present(route, name);
        if (link.mtu() != mtu) {
            route.links().setMtu(link.index(), mtu);
        }
        return link.index();
    }

    /** Sets links up in this order. Each end of a pair should come before links that send through it. */
    public void up(String... names) throws IOException {
        for (String name : names) {
            Link link = LinkSettings.present(route, name);
            if (!link.isUp()) {
                route.links().setUp(link.index());
            }
        }
    }

    /** Attaches containers and other bridges whose bridge was replaced, or whose attachment was interrupted. */
    public void reattachContainers(PortAttacher plug) throws IOException {
        List<Link> loose = route.links().list().stream()
                .filter(link -> DeviceNames.isPort(link) && link.master().isEmpty())
                .toList();
        if (loose.isEmpty()) {
            return;
        }
        Link bridge = LinkSettings.present(route, plan.bridge());
        for (Link hostEnd : loose) {
            try {
                plug.attach(hostEnd, bridge, Attachment.isHairpin(hostEnd));
            } catch (NetlinkException e) {
                if (!e.is(Errno.ENODEV)) {
                    throw e; // else its container has just gone
                }
            }
        }
        plug.restoreMacs(route, loose);
    }

    /** Sets up the devices of one data path. */
    public interface Setup {
        BridgeState run() throws IOException;
    }

    /** Runs a setup. If it fails, removes the devices that it created. */
    public BridgeState orRollBack(Setup setup) throws IOException {
        try {
            return setup.run();
        } catch (IOException | RuntimeException e) {
            undo.rollBack(e);
            throw e;
        }
    }

    /** Removes a Linux bridge of that name; returns whether it existed. */
    public static boolean removeBridge(RouteNetlink route, String name) throws NetlinkException {
        Optional<Link> link = route.links().get(name).filter(found -> found.isOfKind("bridge"));
        return link.isPresent() && route.links().delete(link.get().index());
    }
}
