package io.fastdp.agent;

import com.google.common.collect.Sets;
import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.HostBridge;
import io.fastdp.agent.components.NodeDevices;
import io.fastdp.controller.addressing.AllocatorWatchdog;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.bridge.AddressMoveDetector;
import io.fastdp.controller.bridge.RepairScheduler;
import io.fastdp.controller.bridge.RepairScheduler.Repair;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.loop.AgentLoop;
import io.fastdp.controller.loop.BacklogLogger;
import io.fastdp.controller.membership.Members;
import io.fastdp.controller.neighbour.NeighbourRelay;
import io.fastdp.controller.overlay.HeldPeerRedialler;
import io.fastdp.controller.secondary.HostIsolation;
import io.fastdp.controller.shares.SharedResource;
import io.fastdp.controller.startup.DeviceSetupContext;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Schedules the periodic repairs and scans of a running agent. They run on the kernel scheduler's thread. */
final class Maintenance {
    private static final Duration DEPARTURE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration LIST_INTERVAL = Duration.ofSeconds(10);
    private static final Duration PRUNE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration WEAVE_PEERS_INTERVAL = Duration.ofSeconds(10);

    private final AgentContext agent;
    private final NodeDevices devices;
    private final Forwarding forwarding;
    private final HostBridge host;
    private final KernelProgrammer programmer;
    private final KernelScheduler scheduler;
    private final AgentLoop loop;
    private final Mesh mesh;

    Maintenance(AgentContext agent, AgentCore core) {
        this.agent = agent;
        this.devices = core.devices();
        this.forwarding = core.forwarding();
        this.host = core.host().bridge();
        this.programmer = forwarding.programmer();
        this.scheduler = programmer.scheduler();
        this.loop = forwarding.loop();
        this.mesh = forwarding.mesh();
    }

    void start() throws NetlinkException {
        BridgeState bridge = devices.bridge();
        maintainBridge(devices.setup(), devices.isolation());
        maintainForwarding();
        watchShares();
        devices.setup().selector().restartWhenModuleAppears(bridge, scheduler, agent.restart(mesh));
        forwarding.addresses().ifPresent(this::maintainAddresses);
        if (bridge.routerPort().isPresent()) {
            var detector = new AddressMoveDetector(loop::state, host.attached()::isAttaching, scheduler, host::search);
            String name = agent.config.datapath().bridge();
            boolean hasIpv6 = agent.config.ipam().ipv6().isPresent();
            agent.parts.add(
                    NeighbourRelay.start(agent.kernel, bridge.bridge(), name, hasIpv6, forwarding.ports(), detector));
        }
    }

    private void maintainBridge(DeviceSetupContext setup, Optional<HostIsolation> isolation) {
        RepairBackoff addressBackoff = new RepairBackoff(agent.clock);
        RepairBackoff mtuBackoff = new RepairBackoff(agent.clock);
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
                            setup.mtu().restore(setup.links().mtu(), mtuBackoff);
                            return false;
                        }),
                        new Repair("the containers' MTU", () -> {
                            setup.links().retryMissed();
                            return false;
                        })));
        isolation.ifPresent(it -> {
            scheduler.every(LIST_INTERVAL, "the way through the host's firewall", it::checkFirewall);
            scheduler.every(LIST_INTERVAL, "the filters in the containers", it::checkContainers);
        });
        scheduler.every(LIST_INTERVAL, "attached interfaces", host::search);
        scheduler.every(
                LIST_INTERVAL,
                "former prefixes",
                () -> host.gateway().expire(host.attacher(), loop.state().endpoints()));
    }

    private void maintainForwarding() {
        scheduler.every(AlignedClock.INTERVAL, "clock", agent.clock::align);
        scheduler.every(BacklogLogger.INTERVAL, "event backlog", new BacklogLogger(agent.queue, loop::hang));
        scheduler.every(
                HeldPeerRedialler.INTERVAL,
                "held peers",
                new HeldPeerRedialler(loop::state, agent.clock, mesh::networkChanged)::run);
        scheduler.every(Members.EXPIRY_INTERVAL, "members' addresses", forwarding.members()::expire);
        scheduler.every(
                DEPARTURE_INTERVAL,
                "departed members",
                () -> forwarding.members().onDeclaredGone(departed()));
        forwarding
                .revoker()
                .watch(() -> Sets.union(departed(), forwarding.members().removed()));
        scheduler.every(PRUNE_INTERVAL, "stale announcements", () -> {
            RoutingTable now = loop.state().routingTable();
            forwarding.gossip().prune(peer -> now.peer(peer).isEmpty());
            Set<PeerName> announcing = forwarding.gossip().claims().knownPeers();
            forwarding
                    .known()
                    .prune(peer -> now.peer(peer).isPresent()
                            || announcing.contains(peer)
                            || mesh.view().topology().peer(peer).isPresent());
        });
    }

    /** The peers that Kubernetes or an earlier release has declared gone, and those of such a release that have left. */
    private Set<PeerName> departed() {
        Set<PeerName> gone = forwarding
                .allocator()
                .map(it -> it.status().problems().declaredGone())
                .orElse(Set.of());
        return Sets.union(gone, loop.state().endpoints().departed());
    }

    private void watchShares() {
        scheduler.every(
                LIST_INTERVAL,
                "shares of the flows for rare frames",
                () -> loop.state()
                        .learning()
                        .reactiveFlows()
                        .offender()
                        .filter(it -> agent.clock.get().minus(it.at()).compareTo(LIST_INTERVAL.multipliedBy(2)) < 0)
                        .filter(it -> loop.state().endpoints().local().containsKey(it.mac()))
                        .ifPresent(it -> agent.shares.record(it.mac(), SharedResource.RARE_FRAMES)));
    }

    private void maintainAddresses(IpamIntegration addresses) {
        scheduler.every(
                WEAVE_PEERS_INTERVAL,
                "Weave Net peers",
                () -> addresses.reportWeavePeers(
                        mesh.view(), forwarding.gossip().claims(), agent.clock.get()));
        new AllocatorWatchdog(addresses.host()::isBroken, agent.restart(mesh)).watch(scheduler);
        addresses.watchBridge(scheduler, host.gateway(), host.attacher(), host.attached(), devices.services());
    }
}
