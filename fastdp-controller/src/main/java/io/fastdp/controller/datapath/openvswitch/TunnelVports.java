package io.fastdp.controller.datapath.openvswitch;

import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.controller.device.VethPair;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.ExternalVxlanDevice;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportSpec;
import io.fastdp.odp.VportType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Creates, recognises and deletes the VXLAN vports of any datapath, in both of their forms (ADR 58). A vport of
 * openvswitch's own type {@code vxlan} is preferred, because Weave Net knows no other. Where the kernel refuses that
 * type, as Linux 7.3 does, the vport is an {@link ExternalVxlanDevice} that is added as a netdev vport. Calls block on
 * the kernel.
 *
 * @param route a client in the calling thread's network namespace
 */
public record TunnelVports(RouteNetlink route, OdpClient odp) {
    /** Marks the devices that are deleted with their vports. A device that an operator has created stays. */
    private static final String ALIAS = "fastdp VXLAN vport";

    /** The most that a device with a parent accepts: the kernel subtracts the headers of VXLAN over IPv6. */
    private static final int MTU = VethPair.LARGEST_MTU - 70;

    /** Provides the link with which the kernel removes a new VXLAN device. It is called only if a device is needed. */
    interface Parent {
        LinkIndex prepare() throws IOException;
    }

    /**
     * Creates a vport. A failed call leaves no device.
     *
     * @param receivers port ids for the vport's misses
     * @throws NetlinkException EADDRINUSE if the UDP port is taken; EEXIST if another device has the name or the port;
     *     EOPNOTSUPP if the kernel has no VXLAN at all
     */
    public Vport create(DatapathIndex datapath, VportSpec.Vxlan spec, List<Integer> receivers) throws IOException {
        return create(datapath, spec, receivers, () -> LinkIndex.NONE);
    }

    Vport create(DatapathIndex datapath, VportSpec.Vxlan spec, List<Integer> receivers, Parent parent)
            throws IOException {
        try {
            return odp.vports().create(datapath, spec, receivers);
        } catch (NetlinkException e) {
            if (!e.is(Errno.EAFNOSUPPORT)) {
                throw e;
            }
        }
        route.vxlan().createExternal(spec.name(), spec.udpPort(), parent.prepare());
        UndoLog undo = new UndoLog();
        undo.add(() -> route.links().delete(spec.name()));
        try {
            LinkIndex device = LinkSettings.present(route, spec.name()).index();
            route.links().setAlias(device, ALIAS);
            route.links().setMtu(device, MTU);
            LinkSettings.disableIpv6(spec.name());
            route.links().setUp(device);
            return odp.vports().create(datapath, new VportSpec.Netdev(spec.name()), receivers);
        } catch (IOException | RuntimeException e) {
            undo.rollBack(e);
            throw e;
        }
    }

    /** The UDP port of a VXLAN vport; empty for all other vports. */
    public OptionalInt udpPort(Vport vport) throws NetlinkException {
        if (vport.type() == VportType.VXLAN) {
            return vport.udpPort();
        }
        return device(vport).stream().mapToInt(ExternalVxlanDevice::udpPort).findFirst();
    }

    /** Deletes a vport of any type, and its device if {@link #create} made it. */
    public void delete(Vport vport) throws NetlinkException {
        Optional<LinkIndex> device = ownDevice(vport);
        odp.vports().delete(vport.datapath(), vport.number());
        if (device.isPresent()) {
            route.links().delete(device.get());
        }
    }

    /** Deletes a datapath, and the devices that {@link #create} made for it. Returns whether it existed. */
    public boolean deleteDatapath(DatapathIndex datapath) throws NetlinkException {
        List<LinkIndex> devices = new ArrayList<>();
        for (Vport vport : odp.vports().list(datapath)) {
            ownDevice(vport).ifPresent(devices::add);
        }
        boolean existed = odp.datapaths().delete(datapath);
        for (LinkIndex device : devices) {
            route.links().delete(device);
        }
        return existed;
    }

    private Optional<LinkIndex> ownDevice(Vport vport) throws NetlinkException {
        return device(vport)
                .map(ExternalVxlanDevice::link)
                .filter(link -> link.alias().equals(Optional.of(ALIAS)))
                .map(Link::index);
    }

    private Optional<ExternalVxlanDevice> device(Vport vport) throws NetlinkException {
        return vport.type() == VportType.NETDEV ? route.vxlan().external(vport.name()) : Optional.empty();
    }
}
