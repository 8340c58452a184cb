package io.fastdp.agent;

import io.fastdp.agent.policy.PolicyNetwork;
import io.fastdp.agent.status.CounterCollector;
import io.fastdp.agent.status.RouterCollector;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.loop.AgentLoop;
import io.fastdp.controller.loop.BacklogLogger;
import io.fastdp.controller.loop.EndpointMoveCounter;
import io.fastdp.controller.loop.EventQueue;
import io.fastdp.controller.membership.PathRevoker;
import io.fastdp.controller.mtu.PodMtuReconciler;
import io.fastdp.controller.overlay.HeldPeerRedialler;
import io.fastdp.controller.overlay.OverlaySwitch;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.dns.DnsService;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The components that forward frames to other nodes. */
record ForwardingComponents(
        Mesh mesh,
        KnownPeers known,
        EndpointGossip gossip,
        OverlaySwitch overlay,
        AgentLoop loop,
        KernelProgrammer programmer,
        DataPath dataPath,
        Optional<SleeveForwarder> sleeve) {
    private static final Duration PRUNE_INTERVAL = Duration.ofMinutes(1);
    private static final Duration WEAVE_PEERS_INTERVAL = Duration.ofSeconds(10);

    /** Starts to forward, and to keep the containers' MTU within what the paths carry. The mesh starts later. */
    void start(PodMtuReconciler mtu) throws NetlinkException {
        loop.start();
        dataPath.start();
        sleeve.ifPresent(SleeveForwarder::start);
        programmer.every(PodMtuReconciler.INTERVAL, "MTU of containers", () -> {
            mtu.check(loop.state(), gossip.claims());
            mtu.own().ifPresent(gossip::announceMtu);
        });
    }

    /** Schedules the periodic work on the programmer's thread. */
    void startMaintenance(EventQueue queue, AlignedClock clock) {
        programmer.every(AlignedClock.INTERVAL, "clock", clock::align);
        programmer.every(BacklogLogger.INTERVAL, "event backlog", new BacklogLogger(queue, loop::hang));
        programmer.every(
                HeldPeerRedialler.INTERVAL,
                "held peers",
                new HeldPeerRedialler(loop::state, clock, mesh::networkChanged)::run);
        programmer.every(PRUNE_INTERVAL, "stale announcements", () -> {
            RoutingTable now = loop.state().routingTable();
            gossip.prune(peer -> now.peer(peer).isEmpty());
            Set<PeerName> announcing = gossip.claims().knownPeers();
            known.prune(peer -> now.peer(peer).isPresent()
                    || announcing.contains(peer)
                    || mesh.view().topology().peer(peer).isPresent());
        });
    }

    /** Periodically tells the allocator which peers run Weave Net. */
    void reportWeavePeers(IpamIntegration to, Supplier<Duration> clock) {
        programmer.every(
                WEAVE_PEERS_INTERVAL,
                "Weave Net peers",
                () -> to.reportWeavePeers(mesh.view(), gossip.claims(), clock.get()));
    }

    PathRevoker revoker(EventQueue queue) {
        return new PathRevoker(loop::state, queue, programmer);
    }

    PolicyNetwork forPolicies(Optional<AllocatorService> allocator, LaunchConfig.Ipam options, Runnable clearCache) {
        return new PolicyNetwork(dataPath.devices().type(), allocator, options, known, loop::state, clearCache);
    }

    RouterCollector router(Supplier<Duration> clock, PodMtuReconciler mtu) {
        return new RouterCollector(mesh, known, loop::state, clock, dataPath, mtu::current);
    }

    CounterCollector counters(ProgrammerCounters kernel, EventQueue queue, EndpointMoveCounter moves) {
        return new CounterCollector(loop::state, kernel, dataPath, sleeve, queue, moves, overlay::renewals);
    }

    /** Starts the DNS server, if it is on. */
    Optional<DnsService> names(LaunchConfig config, PeerName self, Closer parts) {
        return config.names()
                .map(options -> parts.add(DnsService.start(
                        options,
                        self,
                        mesh,
                        config.identity().dbPrefix(),
                        () -> loop.state().endpoints(),
                        config.ipam().isolation())));
    }
}
