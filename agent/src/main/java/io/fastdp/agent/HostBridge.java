package io.fastdp.agent;

import io.fastdp.agent.policy.PolicyContainers;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.HairpinBroadcastFilter;
import io.fastdp.controller.bridge.DeviceReconciler;
import io.fastdp.controller.bridge.RepairScheduler;
import io.fastdp.controller.bridge.RepairScheduler.Repair;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.neighbour.ProbeReplyFilter;
import io.fastdp.controller.secondary.HostIsolation;
import io.fastdp.controller.startup.DeviceSetupContext;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps this host's bridge in order: its devices, its addresses and the list of its containers. The work runs on the
 * kernel programmer's thread.
 *
 * @param attacher used on that thread only
 */
record HostBridge(DeviceReconciler devices, Attacher attacher, AttachedContainers attached, HostGateway gateway) {
    private static final Duration LIST_INTERVAL = Duration.ofSeconds(10);

    /** Makes the filters of the ports and the data path follow the list of containers. */
    static void followContainers(
            AttachedContainers attached, DataPath dataPath, NetlinkKernel kernel, PeerName self, Closer parts) {
        attached.follow(parts.add(HairpinBroadcastFilter.open(kernel)));
        if (dataPath.devices().routerPort().isPresent()) {
            attached.follow(parts.add(ProbeReplyFilter.open(kernel, MacAddress.of(self.value()))));
        }
        dataPath.follow(attached);
    }

    /** Rescans all attached containers. */
    void search() throws IOException {
        attached.search(attacher::list);
    }

    /**
     * Schedules the periodic repairs and scans.
     *
     * @param isolation present on a secondary network
     */
    void startMaintenance(
            KernelProgrammer programmer,
            DeviceSetupContext node,
            Optional<HostIsolation> isolation,
            Supplier<ForwardingState> state,
            Supplier<Duration> clock) {
        RepairBackoff addressBackoff = new RepairBackoff(clock);
        RepairBackoff mtuBackoff = new RepairBackoff(clock);
        RepairScheduler.start(
                programmer,
                devices,
                List.of(
                        new Repair("devices", devices::check),
                        new Repair(
                                "the isolation from the host",
                                () -> isolation.isPresent() && isolation.get().repair()),
                        new Repair("the bridge's addresses", () -> gateway.repair(attacher, addressBackoff)),
                        new Repair("the filters of the containers' ports", () -> {
                            attached.repair();
                            return false;
                        }),
                        new Repair("the bridge's MTU", () -> {
                            node.mtu().restore(node.links().mtu(), mtuBackoff);
                            return false;
                        }),
                        new Repair("the containers' MTU", () -> {
                            node.links().retryMissed();
                            return false;
                        })));
        isolation.ifPresent(
                it -> programmer.every(LIST_INTERVAL, "the way through the host's firewall", it::checkFirewall));
        programmer.every(LIST_INTERVAL, "attached interfaces", this::search);
        programmer.every(
                LIST_INTERVAL,
                "former prefixes",
                () -> gateway.expire(attacher, state.get().endpoints()));
    }

    /** The containers as network policies see them. Their scans run on the programmer's thread. */
    PolicyContainers forPolicies(KernelProgrammer programmer) {
        return new PolicyContainers(
                attached,
                then -> programmer.run("attached interfaces", () -> {
                    search();
                    then.run();
                }));
    }
}
