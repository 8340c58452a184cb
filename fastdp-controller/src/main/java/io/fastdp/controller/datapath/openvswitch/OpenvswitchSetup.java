package io.fastdp.controller.datapath.openvswitch;

import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.attach.PortAttacher;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeSetupSteps;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DatapathState;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.controller.device.VethPair;
import io.fastdp.controller.forwarding.ContainerPorts;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Creates the devices that a node needs to forward with openvswitch, or reuses existing ones: the datapath, its vports,
 * and the Linux bridge and veth pairs around it. The bridge is created first, so that after an interrupted setup the
 * next run can tell from it which {@link BridgeType} was being set up. Confined to one thread.
 */
public final class OpenvswitchSetup {
    private final BridgePlan plan;
    private final RouteNetlink route;
    private final UndoLog undo = new UndoLog();
    private final BridgeSetupSteps links;

    /** Changes nothing yet. */
    public OpenvswitchSetup(BridgePlan plan, RouteNetlink route) {
        this.plan = plan;
        this.route = route;
        this.links = new BridgeSetupSteps(plan, route, undo);
    }

    /** Sets up the devices. On failure, those that this call created are removed again. */
    public BridgeState ensure(OdpClient odp, UpcallReceiver receiver) throws IOException {
        return links.orRollBack(() -> {
            Front front = plan.type() == BridgeType.FASTDP ? direct(odp, receiver) : bridged(odp, receiver);
            DatapathIndex datapath = front.datapath();
            links.pair(VethPair.DATAPATH_TO_AGENT);
            VportNumber sleeveVport =
                    NetdevVport.ensure(odp, datapath, DeviceNames.SLEEVE_PORT, receiver.receivers(), undo);
            LinkIndex capture = links.capture(DeviceNames.CAPTURE);
            links.up(DeviceNames.SLEEVE_PORT, plan.bridge());
            links.reattachContainers(front.plug());
            VxlanVports vxlan = new VxlanVports(route, odp, datapath, receiver.receivers());
            vxlan.ensure(plan.vxlanPort(), undo);
            ContainerPorts access = front.bridgeVport().isPresent()
                    ? new ContainerPorts.Bridged(front.bridgeVport().get())
                    : new ContainerPorts.Direct(ImmutableSet.copyOf(
                            DatapathState.containers(odp, datapath).values()));
            return new BridgeState(
                    plan.type(),
                    front.bridge(),
                    front.routerPort(),
                    capture,
                    Optional.of(new DatapathState(front.name(), datapath, access, sleeveVport, vxlan.list())),
                    List.of());
        });
    }

    /** The devices on the containers' side of a datapath. */
    private record Front(
            LinkIndex bridge,
            Optional<LinkIndex> routerPort,
            String name,
            DatapathIndex datapath,
            Optional<VportNumber> bridgeVport,
            PortAttacher plug) {}

    private Front bridged(OdpClient odp, UpcallReceiver receiver) throws IOException {
        LinkIndex bridge = links.bridge();
        DatapathIndex datapath = datapath(odp, plan.datapath());
        receiver.claim(odp, datapath);
        links.pair(VethPair.BRIDGE_TO_DATAPATH);
        LinkIndex routerPort = links.routerPort(bridge);
        VportNumber vport = NetdevVport.ensure(odp, datapath, DeviceNames.DATAPATH_PORT, receiver.receivers(), undo);
        links.up(DeviceNames.DATAPATH_PORT, DeviceNames.ROUTER_PORT, plan.datapath());
        return new Front(
                bridge,
                Optional.of(routerPort),
                plan.datapath(),
                datapath,
                Optional.of(vport),
                new PortAttacher.Bridge(route));
    }

    private Front direct(OdpClient odp, UpcallReceiver receiver) throws IOException {
        DatapathIndex datapath = datapath(odp, plan.bridge());
        receiver.claim(odp, datapath);
        return new Front(
                links.own(),
                Optional.empty(),
                plan.bridge(),
                datapath,
                Optional.empty(),
                new VportAttacher(odp, datapath, receiver));
    }

    private DatapathIndex datapath(OdpClient odp, String name) throws IOException {
        Optional<Link> device = route.links().get(name);
        DatapathIndex index;
        if (device.isPresent()) {
            // A port of another datapath has the same kind of link.
            index = odp.datapaths().get(name).map(Datapath::index).orElseThrow(BridgeType::inconsistent);
        } else {
            index = createDatapath(odp, name);
            undo.add(() -> odp.datapaths().delete(index));
            if (!name.equals(plan.bridge())) {
                LinkSettings.disableIpv6(name);
            }
        }
        links.withMtu(name);
        return index;
    }

    private static DatapathIndex createDatapath(OdpClient odp, String name) throws NetlinkException {
        try {
            return odp.datapaths().create(name, UpcallRegistration.FEATURES).index();
        } catch (NetlinkException e) {
            if (e.is(Errno.EOPNOTSUPP)) {
                return odp.datapaths().create(name, Set.of()).index();
            }
            throw e;
        }
    }

    /** Removes the datapaths with these names, and their vports; returns the removed ones. */
    public static List<String> remove(NetlinkKernel kernel, List<String> names) throws NetlinkException {
        List<String> removed = new ArrayList<>();
        try (OdpClient odp = OdpClient.open(kernel);
                RouteNetlink route = RouteNetlink.open(kernel)) {
            for (String name : names) {
                Optional<Datapath> found = odp.datapaths().get(name);
                if (found.isPresent()
                        && new TunnelVports(route, odp)
                                .deleteDatapath(found.get().index())) {
                    removed.add(name);
                }
            }
        } catch (OdpUnavailableException e) {
            // Without the module no datapath exists.
            return removed;
        }
        return removed;
    }

    /**
     * Removes the veth pair between a deleted datapath and the agent. The kernel removes the devices of that datapath's
     * VXLAN vports with it, which frees their UDP ports.
     */
    public static void removeLeftovers(RouteNetlink route) throws NetlinkException {
        Optional<Link> end = route.links()
                .get(DeviceNames.SLEEVE_PORT)
                .filter(link -> link.isOfKind("veth") && link.master().isEmpty());
        if (end.isPresent()) {
            route.links().delete(end.get().index());
        }
    }

    /** The UDP port of the agent's first VXLAN vport that is a netdev vport, which Weave Net's router cannot use. */
    public static OptionalInt netdevVxlanPort(NetlinkKernel kernel, RouteNetlink route) throws NetlinkException {
        try (OdpClient odp = OdpClient.open(kernel)) {
            Optional<Vport> own = odp.vports().get(DeviceNames.SLEEVE_PORT);
            for (Vport vport : own.isPresent() ? odp.vports().list(own.get().datapath()) : List.<Vport>of()) {
                if (vport.type() == VportType.NETDEV && DeviceNames.isVxlan(vport.name())) {
                    return new TunnelVports(route, odp).udpPort(vport);
                }
            }
            return OptionalInt.empty();
        } catch (OdpUnavailableException e) {
            return OptionalInt.empty();
        }
    }
}
