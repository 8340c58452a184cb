package io.fastdp.controller.datapath.openvswitch;

import com.google.common.collect.Maps;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.SkipReason.Code;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.ExternalVxlanDevice;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import io.fastdp.odp.VportSpec;
import io.fastdp.odp.VportType;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The VXLAN vports of the agent's datapath: one for each UDP port in use. Confined to one thread.
 *
 * @param receivers port ids for the misses of new vports
 */
record VxlanVports(RouteNetlink route, OdpClient odp, DatapathIndex datapath, List<Integer> receivers) {
    /** Attempts to create a vport, as older kernels free a UDP port only some time after its vport was deleted. */
    private static final int ATTEMPTS = 5;

    private static final long PAUSE_NANOS = 10_000_000;

    private TunnelVports tunnels() {
        return new TunnelVports(route, odp);
    }

    /** The existing vports by UDP port. */
    Map<Integer, VportNumber> list() throws NetlinkException {
        return Map.copyOf(Maps.transformValues(byUdpPort(), Vport::number));
    }

    private Map<Integer, Vport> byUdpPort() throws NetlinkException {
        Map<Integer, Vport> found = new HashMap<>();
        for (Vport vport : odp.vports().list(datapath)) {
            if (vport.type() == VportType.VXLAN || DeviceNames.isVxlan(vport.name())) {
                tunnels().udpPort(vport).ifPresent(port -> found.put(port, vport));
            }
        }
        return found;
    }

    /** The vport for a UDP port, created if missing. */
    VportNumber ensure(int udpPort, UndoLog undo) throws IOException {
        VportNumber existing = list().get(udpPort);
        if (existing != null) {
            return existing;
        }
        removeDetachedDevice(udpPort);
        Vport made = create(new VportSpec.Vxlan(DeviceNames.vxlan(udpPort), udpPort));
        undo.add(() -> tunnels().delete(made));
        LinkSettings.disableIpv6(made.name());
        return made.number();
    }

    /** A device outlives its netdev vport, and would keep the name and the UDP port from the next one. */
    private void removeDetachedDevice(int udpPort) throws NetlinkException {
        Optional<ExternalVxlanDevice> detached = route.vxlan()
                .external(DeviceNames.vxlan(udpPort))
                .filter(device ->
                        device.udpPort() == udpPort && device.link().master().isEmpty());
        if (detached.isPresent()) {
            route.links().delete(detached.get().link().index());
        }
    }

    private Vport create(VportSpec.Vxlan spec) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return created(spec);
            } catch (NetlinkException e) {
                if (!e.is(Errno.EADDRINUSE)) {
                    throw explained(spec, e);
                }
                if (attempt == ATTEMPTS) {
                    throw new BridgeException(
                            "UDP port " + spec.udpPort() + ", needed for VXLAN, is in use: stop what listens on it"
                                    + " (see 'ss -lunp') or choose another --port on all peers",
                            e);
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Detects a failure that kernels 4.2 and 4.3 do not report: if the port is in use, they leave the device down. */
    private Vport created(VportSpec.Vxlan spec) throws IOException {
        Vport vport = tunnels()
                .create(
                        datapath,
                        spec,
                        receivers,
                        () -> LinkSettings.present(route, DeviceNames.CAPTURE).index());
        Optional<Link> device = route.links().get(spec.name());
        if (device.isPresent() && !device.get().isUp()) {
            tunnels().delete(vport);
            throw new NetlinkException("bring " + spec.name() + " up", Errno.EADDRINUSE);
        }
        return vport;
    }

    private static IOException explained(VportSpec.Vxlan spec, NetlinkException e) {
        if (e.is(Errno.EOPNOTSUPP)) {
            return new BridgeException.Unsupported(
                    Code.OPENVSWITCH_LACKS_VXLAN,
                    "this kernel has no VXLAN: load the module vxlan (" + e.getMessage() + ")",
                    e);
        }
        if (e.is(Errno.EEXIST)) {
            return new BridgeException(
                    "unable to create " + spec.name() + ": another device has that name or VXLAN on UDP port "
                            + spec.udpPort() + " (see 'ip -d link show type vxlan')",
                    e);
        }
        return e;
    }

    /** Removes the VXLAN vport of a UDP port. The vport is looked up first, since the kernel reuses vport numbers. */
    void remove(int udpPort) throws NetlinkException {
        Vport vport = byUdpPort().get(udpPort);
        if (vport != null) {
            tunnels().delete(vport);
        }
    }
}
