package io.fastdp.controller.bridge;

import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeSetupSteps;
import io.fastdp.controller.datapath.openvswitch.DatapathRelease;
import io.fastdp.controller.datapath.openvswitch.OpenvswitchSetup;
import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.datapath.vxlan.VxlanSetup;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.CaptureOffloads;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.NetAdminCapability;
import io.fastdp.controller.device.UndoLog;
import io.fastdp.controller.device.VethPair;
import io.fastdp.controller.forwarding.path.ConnectionEncryption;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.controller.secondary.ReturnRoutes;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.InstalledAssociation;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Tears down a node's network for {@code fastdp reset}, or prepares the network so that Weave Net can take it over
 * again. Removes only what the agent created. Idempotent. Confined to one thread; works in the calling thread's network
 * namespace.
 */
public final class NetworkTeardown {
    private NetworkTeardown() {}

    /**
     * Checks the permission early, for commands that do other work first.
     *
     * @throws BridgeException this process may not change the network's devices; the message is for the operator
     */
    public static void requireRights() throws BridgeException {
        NetAdminCapability.require("change the network's devices");
    }

    /**
     * Removes the containers' interfaces, the bridge, the datapath and the devices between them, with all flows,
     * vports, neighbours and forwarding entries. Then removes the agent's IPsec associations and policies.
     *
     * @return names of the removed items, for the operator
     */
    public static List<String> removeAll(NetlinkKernel kernel, String bridge, String datapath) throws BridgeException {
        NetAdminCapability.require("remove the network's devices");
        List<String> removed = new ArrayList<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            if (DataPathSelector.removeProbe(kernel, route)) {
                removed.add(DeviceNames.PROBE);
            }
            removeOwnLinks(route, removed);
            if (BridgeSetupSteps.removeBridge(route, bridge)) {
                removed.add(bridge);
            }
            removed.addAll(OpenvswitchSetup.remove(kernel, List.of(datapath, bridge)));
            removed.addAll(removeEncryption(kernel));
            removed.addAll(ReturnRoutes.remove(route));
            return removed;
        } catch (IOException e) {
            throw new BridgeException("unable to remove bridge \"" + bridge + "\": " + e.getMessage(), e);
        }
    }

    /**
     * Keeps all devices with their containers, and prepares them for Weave Net's router: see {@link DatapathRelease}
     * and {@link CaptureOffloads}. No agent may run. Removes what only the agent would keep up to date: its
     * neighbour entries and IPsec. The flows that would then send unencrypted frames are removed first.
     *
     * @return removed items, for the operator
     * @throws BridgeException with the line for the operator
     */
    public static List<String> handBack(NetlinkKernel kernel, String bridge, String datapath) throws BridgeException {
        requireRights();
        List<String> removed = new ArrayList<>();
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            if (DataPathSelector.removeProbe(kernel, route)) {
                removed.add(DeviceNames.PROBE);
            }
            if (replaceTunnels(route, bridge)) {
                removed.add("VXLAN devices");
            }
            if (replaceDatapath(kernel, route, bridge, datapath)) {
                removed.add("the openvswitch datapath");
            }
            Optional<Link> own = route.links().get(bridge);
            if (own.isPresent() && BridgeNeighbours.removeAll(route, own.get().index())) {
                removed.add("neighbour entries");
            }
            CaptureOffloads.completeInKernel();
            boolean encrypted = NetlinkCalls.ifPresent(() -> isEncrypting(kernel), Errno.EPROTONOSUPPORT)
                    .orElse(false);
            try (OdpClient odp = OdpClient.open(kernel)) {
                for (String name : List.of(datapath, bridge)) {
                    Optional<Datapath> found = odp.datapaths().get(name);
                    if (found.isPresent()) {
                        new DatapathRelease(odp, found.get().index()).close();
                        if (encrypted) {
                            odp.flows().flush(found.get().index());
                            removed.add("flows of " + name);
                        }
                    }
                }
            } catch (OdpUnavailableException e) {
                // Without the module no datapath exists.
            }
            if (!removeEncryption(kernel).isEmpty()) {
                removed.add("IPsec keys and policies");
            }
            return removed;
        } catch (IOException e) {
            throw new BridgeException("unable to hand the devices back: " + e.getMessage(), e);
        }
    }

    private static boolean isEncrypting(NetlinkKernel kernel) throws NetlinkException {
        try (XfrmNetlink ipsec = XfrmNetlink.open(kernel)) {
            return ipsec.allPolicies().stream().anyMatch(policy -> policy.reqId() == ConnectionEncryption.REQ_ID);
        }
    }

    private static void removeOwnLinks(RouteNetlink route, List<String> removed) throws NetlinkException {
        for (Link link : route.links().list()) {
            // Deleting one end of a pair also deletes the other.
            if (DeviceNames.isOurs(link) && route.links().delete(link.index())) {
                removed.add(link.name());
            }
        }
    }

    /** Weave Net's router knows a bridge without a datapath by its pair to the router. */
    private static boolean replaceTunnels(RouteNetlink route, String bridge) throws IOException {
        if (!VxlanSetup.remove(route)) {
            return false;
        }
        VethPair.BRIDGE_TO_AGENT.ensure(route, new UndoLog());
        LinkIndex port = LinkSettings.present(route, DeviceNames.ROUTER_PORT).index();
        route.links().setMaster(port, LinkSettings.present(route, bridge).index());
        route.links().setUp(LinkSettings.present(route, DeviceNames.CAPTURE).index());
        route.links().setUp(port);
        return true;
    }

    /** Where Weave Net's router cannot use the datapath, leaves the containers on a Linux bridge without one. */
    private static boolean replaceDatapath(NetlinkKernel kernel, RouteNetlink route, String bridge, String datapath)
            throws IOException {
        OptionalInt udpPort = OpenvswitchSetup.netdevVxlanPort(kernel, route);
        if (udpPort.isEmpty()) {
            return false;
        }
        Link own = LinkSettings.present(route, bridge);
        DataPathSelector.forHandBack(kernel)
                .select(new BridgePlan(BridgeType.BRIDGE, bridge, datapath, own.mac(), own.mtu(), udpPort.getAsInt()));
        return true;
    }

    /** Called last: as long as devices exist, frames could be sent unencrypted. */
    private static List<String> removeEncryption(NetlinkKernel kernel) throws NetlinkException {
        List<String> removed = new ArrayList<>();
        try (XfrmNetlink ipsec = XfrmNetlink.open(kernel)) {
            for (InstalledAssociation found : ipsec.allAssociations()) {
                Association association = found.association();
                if (association.reqId() == ConnectionEncryption.REQ_ID && ipsec.delete(association)) {
                    removed.add(association.toString());
                }
            }
            for (Policy policy : ipsec.allPolicies()) {
                if (policy.reqId() == ConnectionEncryption.REQ_ID && ipsec.delete(policy)) {
                    removed.add(policy.toString());
                }
            }
        } catch (NetlinkException e) {
            // A kernel without IPsec has nothing to remove.
            if (!e.is(Errno.EPROTONOSUPPORT)) {
                throw e;
            }
        }
        return removed;
    }
}
