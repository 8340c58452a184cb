package io.fastdp.agent;

import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.addressing.AllocatorWatchdog;
import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.bridge.AddressMoveDetector;
import io.fastdp.controller.bridge.RepairScheduler;
import io.fastdp.controller.bridge.RepairScheduler.Repair;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.loop.AgentLoop;
import io.fastdp.controller.loop.BacklogLogger;
import io.fastdp.controller.loop.EventQueue;
import io.fastdp.controller.neighbour.NeighbourRelay;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.controller.secondary.HostIsolation;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Starts the work that keeps a running agent's node in order: the periodic repairs and scans on the kernel programmer's
 * thread, and the relay of gratuitous ARP.
 *
 * @param parts closes what is started here when the agent stops
 * @param isolation present on a secondary network
 */
record MaintenanceTasks(
        LaunchConfig config,
        NetlinkKernel kernel,
        Closer parts,
        EventQueue queue,
        ServiceRangeReconciler services,
        AlignedClock clock,
        Optional<HostIsolation> isolation) {
    private static final Duration LIST_INTERVAL = Duration.ofSeconds(10);
    private static final Duration PRUNE_INTERVAL = Duration.ofMinutes(1);

    void start(ForwardingComponents forwarder, HostComponents host, PeerPorts ports, Runnable restartAgent)
            throws NetlinkException {
        KernelProgrammer programmer = forwarder.programmer();
        AgentLoop loop = forwarder.loop();
        EndpointGossip gossip = forwarder.gossip();
        RepairBackoff addressBackoff = new RepairBackoff(clock);
        RepairBackoff mtuBackoff = new RepairBackoff(clock);
        RepairScheduler.start(
                programmer,
                host.devices(),
                List.of(
                        new Repair("devices", host.devices()::check),
                        new Repair(
                                "the isolation from the host",
                                () -> isolation.isPresent() && isolation.get().repair()),
                        new Repair(
                                "the bridge's addresses", () -> host.gateway().repair(host.attacher(), addressBackoff)),
                        new Repair("the filters of the containers' ports", () -> {
                            host.attached().repair();
                            return false;
                        }),
                        new Repair("the bridge's MTU", () -> {
                            host.node().mtu().restore(host.node().links().mtu(), mtuBackoff);
                            return false;
                        })));
        isolation.ifPresent(
                it -> programmer.every(LIST_INTERVAL, "the way through the host's firewall", it::checkFirewall));
        programmer.every(LIST_INTERVAL, "attached interfaces", host::search);
        programmer.every(
                LIST_INTERVAL,
                "former prefixes",
                () -> host.gateway().expire(host.attacher(), loop.state().endpoints()));
        programmer.every(AlignedClock.INTERVAL, "clock", clock::align);
        programmer.every(BacklogLogger.INTERVAL, "event backlog", new BacklogLogger(queue, loop::hang));
        programmer.every(PRUNE_INTERVAL, "stale announcements", () -> {
            RoutingTable now = loop.state().routingTable();
            gossip.prune(peer -> now.peer(peer).isEmpty());
        });
        BridgeState bridge = host.bridge();
        host.node().selector().restartWhenModuleAppears(bridge, programmer, restartAgent);
        host.addresses().ifPresent(it -> {
            programmer.every(
                    LIST_INTERVAL,
                    "Weave Net peers",
                    () -> it.reportWeavePeers(forwarder.mesh().view(), gossip.claims(), clock.get()));
            new AllocatorWatchdog(it.host()::isBroken, restartAgent).watch(programmer);
            it.watchBridge(programmer, host.gateway(), host.attacher(), host.attached(), services);
        });
        if (bridge.routerPort().isPresent()) {
            parts.add(NeighbourRelay.start(
                    kernel,
                    bridge.bridge(),
                    config.datapath().bridge(),
                    ports,
                    new AddressMoveDetector(loop::state, programmer, host::search)));
        }
    }
}
