package io.fastdp.feature;

import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.endpoints.EndpointGossip;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.kernel.KernelProgrammer;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.membership.PathRevoker;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The parts of an agent that its features may use. They forward frames, but serve no attachment requests yet. */
public interface Node {
    /** This node's place in the mesh. */
    interface Network {
        Mesh mesh();

        /** Returns the latest forwarding state, on any thread. */
        ForwardingState state();

        PeerRpc rpc();

        KnownPeers known();

        EndpointGossip gossip();

        PathRevoker revoker();

        Optional<SleeveForwarder> sleeve();

        /** Returns empty if the kernel forwards with VXLAN. */
        Optional<String> whyNoVxlan();

        boolean hasIpsec();
    }

    /** This node's bridge, and the containers on it. */
    interface Host {
        BridgeState bridge();

        /** Once the agent has started, only the tasks of the {@link Node#scheduler()} may use this socket. */
        RouteNetlink route();

        AttachedContainers attached();

        /** Reads the attached containers from the kernel, with the socket of {@link #route()}. */
        List<Attachment> scan() throws IOException;

        /** Starts a scan, and runs the callback once the listeners of {@link #attached} have its result. */
        void rescan(Runnable then);

        AttachExecutor executor();

        /** Returns empty if the agent maintains no firewall rules. */
        Optional<HostRulesReconciler> firewall();

        /**
         * Serves the agent's metrics on one more port, if it serves them on any.
         *
         * @return closes the port
         */
        Closeable serveMetrics(int port) throws IOException;

        int containerMtu();

        /** Whether a separate controller, such as weave-npc, enforces the network policies. */
        boolean hasPolicyController();

        /** Restarts the agent if that controller has come or gone, and the data path must change for it. */
        void onPolicyControllerChanged();

        /** Returns empty if the agent serves no names. */
        Optional<ContainerNames> names();
    }

    Network network();

    Host host();

    /** Writes the forwarding state to the kernel. */
    KernelProgrammer programmer();

    /** Runs tasks on the thread that programs the kernel. */
    default KernelScheduler scheduler() {
        return programmer().scheduler();
    }

    /** Returns empty if address allocation is off. */
    Optional<AllocatorService> allocator();

    /** Kubernetes' Service ranges, from which no address may be allocated. */
    ServiceRangeReconciler services();

    PacketCache cache();
}
