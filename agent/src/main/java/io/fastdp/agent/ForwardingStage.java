package io.fastdp.agent;

import io.fastdp.agent.components.Forwarding;
import io.fastdp.agent.components.NodeDevices;
import io.fastdp.agent.status.CounterCollector;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.datapath.SleeveOpener;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.KeyLimits;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.loop.AgentLoop;
import io.fastdp.controller.loop.EffectRunner;
import io.fastdp.controller.loop.EndpointMoveCounter;
import io.fastdp.controller.membership.Members;
import io.fastdp.controller.membership.PathRevoker;
import io.fastdp.controller.membership.WeaveNetNeighbours;
import io.fastdp.controller.neighbour.BridgeNeighbours;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.controller.overlay.MeshConfigFactory;
import io.fastdp.controller.overlay.OverlaySwitch;
import io.fastdp.controller.startup.AdoptedState;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.controller.state.StateWriter;
import io.fastdp.diagnostics.events.ForwardingChangeLogger;
import io.fastdp.feature.Feature;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.MeshEvent;
import io.fastdp.mesh.connection.NettyTransport;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.sleeve.forwarder.SleeveConnections;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The second stage of the start: builds the mesh, the agent's loop and the allocator. Nothing is forwarded yet. */
final class ForwardingStage {
    private final AgentContext agent;
    private final NodeDevices devices;
    private final SecureRandom random = new SecureRandom();
    private final PeerUid uid = PeerUid.of(random.nextLong(1, Long.MAX_VALUE));

    ForwardingStage(AgentContext agent, NodeDevices devices) {
        this.agent = agent;
        this.devices = devices;
    }

    Forwarding run(AdoptedState adopted) throws IOException {
        DataPath dataPath = devices.dataPath();
        MeshOptions options = agent.config.mesh();
        ForwardingState initial = adopted.forwarding(agent.self, devices.vports(), options, random);
        Optional<SleeveForwarder> sleeve =
                dataPath.openSleeve(new SleeveOpener(agent.self, options, agent.queue, agent.clock, agent.parts));
        PeerPorts ports = new PeerPorts(devices.bridge().routerPort());
        KernelProgrammer programmer = agent.parts.add(programmer(sleeve, ports));
        adopted.ipsec().ifPresent(ipsec -> agent.encryption.watch(programmer, agent.parts));

        OverlaySwitch overlay = overlay(sleeve);
        EndpointGossip gossip = endpointGossip(adopted);
        Mesh mesh = mesh(initial.live().self(), overlay);
        Members members = agent.parts.add(members(adopted));
        members.follow(mesh);
        KnownPeers known = KnownPeers.follow(mesh, adopted.knownPeers());
        StateWriter writer = agent.parts.add(new StateWriter(agent.stateFile, gossip, known, agent.problems));
        agent.parts.add(mesh);
        GossipChannel channel = mesh.channel(EndpointGossip.CHANNEL, gossip);

        EndpointMoveCounter moves = new EndpointMoveCounter();
        EffectRunner effects = new EffectRunner(
                dataPath,
                programmer,
                devices.setup().heartbeatMtus(),
                overlay,
                sleeve,
                ours -> gossip.announce(channel, ours),
                moves.andThen(writer::save)
                        .andThen(new ForwardingChangeLogger())
                        .andThen(state -> agent.features.onRoutesChanged()),
                agent.queue);
        AgentLoop loop = agent.parts.add(new AgentLoop(initial, agent.queue, effects, agent.clock));
        Optional<IpamIntegration> addresses = devices.store().map(store -> addressing(store, mesh, known));
        addresses.ifPresent(ipam -> ipam.host().listen(status -> members.onRing(owners(status))));
        return new Forwarding(
                mesh,
                members,
                known,
                gossip,
                loop,
                programmer,
                ports,
                sleeve,
                adopted.ipsec().isPresent(),
                new PathRevoker(loop::state, agent.queue, programmer),
                addresses,
                new CounterCollector(
                        loop::state, agent.kernelCounters, dataPath, sleeve, agent.queue, moves, overlay::renewals),
                () -> {
                    gossip.leave(channel);
                    members.remove(agent.self);
                    agent.features.instances().forEach(Feature.Instance::leave);
                    writer.delete();
                });
    }

    private Members members(AdoptedState adopted) {
        MeshOptions options = agent.config.mesh();
        StateFile file =
                new StateFile(AgentFile.MEMBERS.path(agent.config.identity().dbPrefix()));
        Members members = new Members(agent.self, options, file, adopted.saved(), agent.clock, agent.problems);
        if (devices.store().filter(AllocationStore::followsWeaveNet).isPresent()) {
            List<String> targets = adopted.savedTargets().orElse(List.of());
            members.inherit(WeaveNetNeighbours.find(agent.kernel, options.port(), targets));
        }
        return members;
    }

    private static Set<PeerName> owners(AllocatorStatus status) {
        return status.entries().stream().map(AllocatorStatus.Entry::peer).collect(Collectors.toSet());
    }

    private KernelProgrammer programmer(Optional<SleeveForwarder> sleeve, PeerPorts ports) throws IOException {
        return new KernelProgrammer(
                agent.kernel,
                devices.dataPath().openTables(sleeve, ports),
                new BridgeNeighbours(devices.setup().route(), devices.bridge().bridge(), ports),
                agent.queue,
                agent.kernelCounters,
                agent.problems);
    }

    private OverlaySwitch overlay(Optional<SleeveForwarder> sleeve) {
        return new OverlaySwitch(
                agent.config.mesh().port(),
                agent.self,
                devices.dataPath().whyNoVxlan(),
                sleeve.map(SleeveConnections.class::cast),
                agent.queue,
                random,
                KeyLimits.of(agent.config.mesh().rekeyAfter()),
                agent.config.role());
    }

    private EndpointGossip endpointGossip(AdoptedState adopted) {
        EndpointGossip gossip = new EndpointGossip(
                agent.self,
                adopted.claims(),
                InstantSource.system(),
                claims -> agent.queue.post(new AgentEvent.EndpointsChanged(claims)));
        agent.problems.watch(gossip.overflow());
        return gossip;
    }

    private Mesh mesh(ShortId shortId, OverlaySwitch overlay) throws IOException {
        var identity =
                new MeshConfig.Identity(agent.self, agent.config.identity().nickName(), uid, Optional.of(shortId));
        return Mesh.create(MeshConfigFactory.of(agent.config, identity), NettyTransport.open(), overlay, this::onMesh);
    }

    private void onMesh(MeshEvent event) {
        if (event instanceof MeshEvent.ViewChanged changed) {
            agent.queue.post(new AgentEvent.MeshChanged(changed.view()));
            agent.features.onRoutesChanged();
        } else if (event instanceof MeshEvent.Fatal broken) {
            agent.onEnd.accept(AgentLifecycle.Outcome.failed(broken.text()));
        }
    }

    private IpamIntegration addressing(AllocationStore store, Mesh mesh, KnownPeers known) {
        PeerId id = new PeerId(agent.self, agent.config.identity().nickName());
        IpamIntegration created = IpamIntegration.of(agent.config, id, uid, store, mesh, random);
        agent.parts.add(created.host());
        created.shareNickNames(known);
        return created;
    }
}
