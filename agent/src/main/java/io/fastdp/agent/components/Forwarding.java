package io.fastdp.agent.components;

import io.fastdp.agent.status.CounterCollector;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.loop.AgentLoop;
import io.fastdp.controller.membership.Members;
import io.fastdp.controller.membership.PathRevoker;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.util.Optional;

/**
 * The components that talk to other nodes and forward frames to them.
 *
 * @param addresses empty if address allocation is off
 * @param announceLeave tells the other nodes that this one leaves permanently, and deletes its saved state
 */
public record Forwarding(
        Mesh mesh,
        Members members,
        KnownPeers known,
        EndpointGossip gossip,
        AgentLoop loop,
        KernelProgrammer programmer,
        PeerPorts ports,
        Optional<SleeveForwarder> sleeve,
        boolean hasIpsec,
        PathRevoker revoker,
        Optional<IpamIntegration> addresses,
        CounterCollector counters,
        Runnable announceLeave) {
    public Optional<AllocatorService> allocator() {
        return addresses.map(IpamIntegration::host);
    }
}
