package io.fastdp.controller.datapath.selection;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.attach.ContainerEndConfigurer;
import io.fastdp.controller.config.DatapathOptions;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeSetupSteps;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.datapath.openvswitch.OpenvswitchDataPath;
import io.fastdp.controller.datapath.openvswitch.OpenvswitchSetup;
import io.fastdp.controller.datapath.openvswitch.UpcallReceiver;
import io.fastdp.controller.datapath.openvswitch.UpcallRegistration;
import io.fastdp.controller.datapath.sleeve.SleeveDataPath;
import io.fastdp.controller.datapath.sleeve.SleeveDeviceSetup;
import io.fastdp.controller.datapath.vxlan.VxlanDataPath;
import io.fastdp.controller.datapath.vxlan.VxlanSetup;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.KernelModules;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.device.SkipReason.Code;
import io.fastdp.controller.device.VethPair;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how a node forwards frames (its {@link DataPath}), and sets up the devices. It uses the first of these that
 * applies:
 *
 * <ol>
 *   <li><b>openvswitch</b>, unless {@code --no-fastdp} or {@code --no-openvswitch} is given, or the kernel lacks
 *       openvswitch or VXLAN. Containers attach to a Linux bridge in front of the openvswitch datapath, or with
 *       {@code --no-bridged-fastdp} to the datapath itself.
 *   <li><b>VXLAN devices</b>, unless {@code --no-fastdp} is given, weave-npc filters this node's packets (or that cannot be
 *       ruled out), or a probe device cannot be created on the VXLAN port. The kernel must also have tc redirects and XFRM,
 *       except with {@code --no-openvswitch}, which accepts VXLAN devices without them.
 *   <li><b>Sleeve</b> alone, which tunnels frames over UDP in user space.
 * </ol>
 *
 * <p>Existing devices matter in two ways. First, a failure to set up an available openvswitch normally fails the
 * agent's start; a node that already runs without openvswitch skips it instead. Second, existing VXLAN devices are not
 * probed again.
 *
 * <p>The choice holds for one run of the agent. The agent restarts itself to choose again when the openvswitch module
 * appears, or when weave-npc comes or goes. Whether a single connection uses VXLAN or sleeve is a separate decision,
 * made by {@link io.fastdp.controller.forwarding.path.NeighbourPaths}.
 *
 * <p>Calls block on the kernel and use sockets of their own, in the calling thread's network namespace. Only one thread
 * at a time may call {@link #select}.
 */
public final class DataPathSelector {
    private static final Logger LOG = LoggerFactory.getLogger(DataPathSelector.class);

    private final NetlinkKernel kernel;
    private final Optional<UpcallRegistration> upcalls;
    private final WeaveNpcDetector weaveNpc;
    private final boolean checksForAgent;

    private DataPathSelector(
            NetlinkKernel kernel,
            Optional<UpcallRegistration> upcalls,
            ExternalPolicyMode hooks,
            boolean checksForAgent) {
        this.kernel = kernel;
        this.upcalls = upcalls;
        this.weaveNpc = new WeaveNpcDetector(kernel, hooks);
        this.checksForAgent = checksForAgent;
    }

    /** A selector for an agent. {@code parts} closes the socket on which it receives a datapath's upcalls. */
    public static DataPathSelector forAgent(NetlinkKernel kernel, ExternalPolicyMode hooks, Closer parts) {
        return new DataPathSelector(kernel, Optional.of(parts.add(new UpcallRegistration(kernel))), hooks, true);
    }

    /** A selector that only detects and sets up devices. It ignores weave-npc and upcalls, and cannot {@link #open}. */
    public static DataPathSelector of(NetlinkKernel kernel) {
        return new DataPathSelector(kernel, Optional.empty(), ExternalPolicyMode.OFF, true);
    }

    /** Like {@link #of}, but changes the type even if the mesh's port is in use: an exiting agent keeps it to the end. */
    public static DataPathSelector forHandBack(NetlinkKernel kernel) {
        return new DataPathSelector(kernel, Optional.empty(), ExternalPolicyMode.OFF, false);
    }

    /** The most preferred type that the flags allow. */
    public static BridgeType requested(DatapathOptions options) {
        if (!options.fast()) {
            return BridgeType.BRIDGE;
        }
        if (!options.openvswitch()) {
            return BridgeType.VXLAN;
        }
        return options.bridged() ? BridgeType.BRIDGED_FASTDP : BridgeType.FASTDP;
    }

    /**
     * Selects the data path, starting from the plan's type, and creates or adopts its devices. A change of type keeps
     * the containers attached and the host's addresses. A failed call removes the devices that it created; devices of
     * the previous type may then be missing until the next call.
     *
     * @throws BridgeException with a message for the operator: inconsistent devices, a port in use, or another
     *     kernel error
     */
    public BridgeState select(BridgePlan plan) throws BridgeException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            removeProbe(kernel, route);
            BridgeType existing = detect(route, plan.bridge(), plan.datapath());
            if (!existing.hasDatapath()) {
                OpenvswitchSetup.removeLeftovers(route);
            }
            Optional<Link> before = route.links().get(plan.bridge());
            Set<IpPrefix> addresses =
                    before.isPresent() ? ContainerEndConfigurer.addresses(route, before.get()) : Set.of();
            BridgeState state = switch (plan.type()) {
                case BRIDGE ->
                    sleeve(
                            plan,
                            route,
                            existing,
                            List.of(new SkipReason(Code.NO_FASTDP_FLAG, "started with --no-fastdp")));
                case VXLAN ->
                    vxlanOrSleeve(
                            plan, route, new SkipReason(Code.NO_OPENVSWITCH_FLAG, "started with --no-openvswitch"));
                default -> openvswitchOrFallback(plan, route, existing);
            };
            if (before.filter(link -> !link.index().equals(state.bridge())).isPresent()) {
                for (IpPrefix address : addresses) {
                    route.addresses().add(new InterfaceAddress(state.bridge(), address));
                }
            }
            return state;
        } catch (BridgeException e) {
            throw e;
        } catch (IOException e) {
            throw BridgeException.of("unable to set up bridge \"" + plan.bridge() + "\"", e);
        }
    }

    private BridgeState openvswitchOrFallback(BridgePlan plan, RouteNetlink route, BridgeType existing)
            throws IOException {
        if (!existing.hasDatapath()) {
            KernelModules.load(route);
        }
        SkipReason reason;
        try (OdpClient odp = OdpClient.open(kernel)) {
            removeOldDevices(plan, route, existing, plan.type());
            return openvswitch(plan, route, existing, odp);
        } catch (OdpUnavailableException e) {
            reason = new SkipReason(
                    Code.OPENVSWITCH_MISSING, "this kernel has no openvswitch; waiting for 'modprobe openvswitch'");
        } catch (BridgeException.Unsupported e) {
            reason = e.reason();
        }
        logSkipped(plan.type(), reason);
        return vxlanOrSleeve(plan, route, reason);
    }

    private BridgeState openvswitch(BridgePlan plan, RouteNetlink route, BridgeType existing, OdpClient odp)
            throws IOException {
        try {
            return new OpenvswitchSetup(plan, route)
                    .ensure(odp, upcalls.isPresent() ? upcalls.get() : UpcallReceiver.NONE);
        } catch (BridgeException.Unsupported e) {
            throw e;
        } catch (IOException e) {
            if (existing == BridgeType.BRIDGE || existing == BridgeType.VXLAN) {
                // Containers must not lose their connections because a datapath cannot be created.
                throw new BridgeException.Unsupported(Code.OPENVSWITCH_SETUP_FAILED, String.valueOf(e.getMessage()), e);
            }
            throw e;
        }
    }

    private BridgeState vxlanOrSleeve(BridgePlan plan, RouteNetlink route, SkipReason noOpenvswitch)
            throws IOException {
        BridgeType existing = detect(route, plan.bridge(), plan.datapath());
        Optional<SkipReason> noVxlan = weaveNpc.whyNoVxlanDevices();
        if (noVxlan.isEmpty() && existing.hasDatapath()) {
            // Before the probe, since the datapath's vport holds the UDP port.
            removeOldDevices(plan, route, existing, BridgeType.VXLAN);
            existing = BridgeType.NONE;
        }
        if (noVxlan.isEmpty() && existing != BridgeType.VXLAN) {
            noVxlan = VxlanSetup.probe(kernel, route, plan.vxlanPort(), plan.type() != BridgeType.VXLAN);
        }
        if (noVxlan.isPresent()) {
            logSkipped(BridgeType.VXLAN, noVxlan.get());
            return sleeve(plan, route, existing, List.of(noOpenvswitch, noVxlan.get()));
        }
        removeOldDevices(plan, route, existing, BridgeType.VXLAN);
        return VxlanSetup.ensure(plan, route, List.of(noOpenvswitch));
    }

    private BridgeState sleeve(BridgePlan plan, RouteNetlink route, BridgeType existing, List<SkipReason> skipped)
            throws IOException {
        removeOldDevices(plan, route, existing, BridgeType.BRIDGE);
        return SleeveDeviceSetup.ensure(plan, route, skipped);
    }

    private static void logSkipped(BridgeType type, SkipReason reason) {
        LOG.warn("Skipping bridge creation of \"{}\" due to: {}: bridge not supported", type, reason.text());
    }

    /**
     * Opens the implementation for the devices that {@link #select} returned.
     *
     * @param route used by the calling thread, and afterwards by the thread that programs the kernel
     * @param cleartext the senders from which unencrypted VXLAN is accepted
     * @param parts closes the data path's resources with the agent
     */
    public DataPath open(
            BridgeState devices,
            RouteNetlink route,
            MeshOptions mesh,
            CleartextAllowlist cleartext,
            EventSink events,
            ProgrammerCounters counters,
            OpenProblems problems,
            Closer parts)
            throws NetlinkException {
        return switch (devices.type()) {
            case BRIDGED_FASTDP, FASTDP ->
                new OpenvswitchDataPath(
                        devices, upcalls.orElseThrow(), kernel, cleartext, events, problems, counters, parts);
            case VXLAN ->
                new VxlanDataPath(
                        devices, kernel, route, cleartext, mesh.password().isPresent(), events, parts);
            case BRIDGE -> new SleeveDataPath(devices, cleartext);
            case NONE -> throw new IllegalArgumentException("no data path has been selected");
        };
    }

    /** Polls for the openvswitch module if it was missing, and runs {@code restart} when it appears. */
    public void restartWhenModuleAppears(BridgeState devices, KernelScheduler scheduler, Runnable restart) {
        if (devices.awaitsOpenvswitch()) {
            scheduler.every(
                    OpenvswitchModuleWatch.INTERVAL, "openvswitch", new OpenvswitchModuleWatch(kernel, restart));
        }
    }

    /** Runs {@code restart} if weave-npc has come or gone and the choice depended on it. For any thread. */
    public void restartIfWeaveNpcChanged(Runnable restart) {
        weaveNpc.ifChanged(restart);
    }

    /** The type of the existing devices. */
    public BridgeType detect(String bridge, String datapath) throws BridgeException {
        try (RouteNetlink route = RouteNetlink.open(kernel)) {
            return detect(route, bridge, datapath);
        } catch (BridgeException e) {
            throw e;
        } catch (IOException e) {
            throw new BridgeException("unable to read the network's devices: " + e.getMessage(), e);
        }
    }

    private static BridgeType detect(RouteNetlink route, String bridge, String datapath) throws IOException {
        Optional<Link> apart =
                bridge.equals(datapath) ? Optional.empty() : route.links().get(datapath);
        return BridgeType.detect(
                route.links().get(bridge),
                apart,
                route.links().get(DeviceNames.TUNNEL_PARENT).isPresent());
    }

    /**
     * Removes devices that only the other type has. Containers' interfaces stay, but must be attached again if a
     * datapath replaces a Linux bridge, or the reverse.
     */
    private void removeOldDevices(BridgePlan plan, RouteNetlink route, BridgeType existing, BridgeType next)
            throws IOException {
        if (existing == BridgeType.NONE || existing == next) {
            return;
        }
        if (checksForAgent) {
            announceChange(plan, existing, next);
        }
        if (existing.hasDatapath()) {
            OpenvswitchSetup.remove(kernel, List.of(plan.datapath(), plan.bridge()));
            OpenvswitchSetup.removeLeftovers(route);
        }
        if (existing == BridgeType.VXLAN) {
            VxlanSetup.remove(route);
        }
        if (next == BridgeType.FASTDP) {
            VethPair.BRIDGE_TO_DATAPATH.remove(route);
            // The bridge is removed last: after an interruption it tells the next run which type to remove.
            BridgeSetupSteps.removeBridge(route, plan.bridge());
        }
    }

    /** Refuses to change the type while another agent may be using the devices. */
    private static void announceChange(BridgePlan plan, BridgeType existing, BridgeType next) throws BridgeException {
        try {
            new ServerSocket(plan.controlPort()).close();
            LOG.info("Bridge type changes from {} to {}; containers stay attached", existing, next);
        } catch (IOException e) {
            throw new BridgeException(
                    "bridge type cannot change from " + existing + " to " + next + " while an agent runs: TCP port "
                            + plan.controlPort() + " is in use",
                    e);
        }
    }

    /**
     * Removes the probe device of an agent that was killed while it tested the kernel, since that device may hold the
     * VXLAN port. Returns whether there was one.
     */
    public static boolean removeProbe(NetlinkKernel kernel, RouteNetlink route) throws NetlinkException {
        // The kernel also finds a link by its alternative name, and the release 0.7.0 gives this one to another link.
        Optional<Link> probe =
                route.links().get(DeviceNames.PROBE).filter(link -> link.name().equals(DeviceNames.PROBE));
        if (probe.isEmpty()) {
            return false;
        }
        return probe.get().isOfKind("openvswitch")
                ? !OpenvswitchSetup.remove(kernel, List.of(DeviceNames.PROBE)).isEmpty()
                : route.links().delete(probe.get().index());
    }
}
