package io.fastdp.agent;

import io.fastdp.agent.diagnostics.DockerRuntime;
import io.fastdp.base.concurrent.Closer;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.guard.GuardStatus;
import io.fastdp.guard.SourceGuard;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import java.util.List;
import java.util.Optional;

/** Connects the {@link SourceGuard} to the rest of the agent. A secondary network has none. */
record GuardAssembly(Optional<SourceGuard> guard) {
    static final GuardAssembly NONE = new GuardAssembly(Optional.empty());

    static GuardAssembly open(
            LaunchConfig config,
            PeerName self,
            NetlinkKernel kernel,
            BridgeState bridge,
            OpenProblems problems,
            Closer parts)
            throws NetlinkException {
        if (config.role() == NetworkRole.SECONDARY) {
            return NONE;
        }
        return new GuardAssembly(Optional.of(parts.add(
                new SourceGuard(config, self, kernel, bridge, problems, container -> dockerName(config, container)))));
    }

    private static Optional<String> dockerName(LaunchConfig config, Attachment container) {
        return new DockerContainers(DockerRuntime.at(config.docker().map(DockerOptions::api)))
                .of(new LocalInterface(
                        container.identifier().orElse(""),
                        container.pod(),
                        container.hostLink(),
                        container.addresses()))
                .map(ContainerRuntime.Listed::name);
    }

    AddressOwnership ownership() {
        return guard.isPresent() ? guard.get() : AddressOwnership.UNGUARDED;
    }

    /** Adopts the containers that the agent found at its start, and begins to guard them. */
    void start(ForwardingComponents forwarder, AttachedContainers attached, HostGateway gateway, List<Attachment> found)
            throws NetlinkException {
        if (guard.isPresent()) {
            guard.get()
                    .start(
                            new SourceGuard.Agent(
                                    forwarder.mesh(),
                                    forwarder.loop()::state,
                                    forwarder.programmer(),
                                    attached,
                                    gateway),
                            found);
        } else {
            attached.adopt(found);
        }
    }

    void leave() {
        guard.ifPresent(SourceGuard::leave);
    }

    Optional<GuardStatus> status() {
        return guard.map(SourceGuard::status);
    }
}
