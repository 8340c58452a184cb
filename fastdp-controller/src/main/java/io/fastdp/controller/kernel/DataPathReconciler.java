package io.fastdp.controller.kernel;

import com.google.common.collect.ImmutableSet;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.odp.PacketOut;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Maintains the kernel objects with which a node forwards frames, such as openvswitch flows or VXLAN devices, so that
 * they match the newest desired state ({@link KernelPlan}). Each kind of data path has its own implementation. All
 * methods run on the {@link KernelProgrammer}'s thread.
 */
public interface DataPathReconciler {

    /** For a data path without kernel state. Its audits report no use, which lets learned addresses age. */
    DataPathReconciler NONE = new DataPathReconciler() {
        @Override
        public void send(List<PacketOut> frames) {}

        @Override
        public AgentEvent.FlowsUsed audit(Duration recent) {
            return new AgentEvent.FlowsUsed(ImmutableSet.of(), ImmutableSet.of());
        }
    };

    /** Sends single frames as their actions say. A frame that fails does not stop the others. */
    void send(List<PacketOut> frames) throws IOException;

    /**
     * Repairs what other programs have changed, and reports which senders and paths carried traffic.
     *
     * @param recent traffic within this time counts as use
     */
    AgentEvent.FlowsUsed audit(Duration recent) throws NetlinkException;

    /** The remote addresses of these VXLAN devices may have changed, so the next audit must read them. */
    default void onRemotesChanged(Predicate<LinkIndex> changed) {}

    /** Deletes the inherited entries that no plan contains. */
    default void endAdoption() throws NetlinkException {}

    /** The same for only those entries whose previous owner shut down cleanly. */
    default void endAdoptionOfReleased() throws NetlinkException {}

    /** Updates counters and open problems after a plan or an audit. */
    default void report(ProgrammerCounters counters, OpenProblems problems) {}

    /** Prepares the {@link #peerPorts} for these endpoints, before the bridge's forwarding entries point to them. */
    default void reach(ReachableEndpoints endpoints) throws NetlinkException {}

    /** The bridge ports of the peers that are not behind the router port. */
    default Map<PeerName, LinkIndex> peerPorts() {
        return Map.of();
    }

    /** Removes unplanned bridge ports. Called when no forwarding entry points to them any more. */
    default void removeUnwanted() throws NetlinkException {}
}
