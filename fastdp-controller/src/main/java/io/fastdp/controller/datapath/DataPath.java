package io.fastdp.controller.datapath;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.PortAttacher;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.kernel.DataPathReconciler;
import io.fastdp.controller.kernel.KernelPlan;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.odp.Flow;
import io.fastdp.odp.Vport;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The mechanism that forwards frames between this node's containers and other nodes. There are three implementations:
 * openvswitch, VXLAN devices, and sleeve (a UDP tunnel in user space) alone. {@link
 * io.fastdp.controller.datapath.selection.DataPathSelector} decides which one a node uses.
 *
 * <p>All implementations get the same forwarding state, which says where each frame goes. In {@link #plan}, each
 * translates that state into its own kernel objects, such as flows or devices. Its {@link DataPathReconciler} installs
 * those objects and checks them periodically.
 *
 * <p>A starting agent calls {@link #readInherited}, {@link #openSleeve}, {@link #openTables} and {@link #start} once
 * each, in this order. The resources that they open are closed with the agent. The kernel objects outlive the agent.
 */
public interface DataPath {

    /** The devices as they were when the agent started. */
    BridgeState devices();

    /** The ports with which the forwarding state starts, given this node's UDP port for VXLAN. */
    DatapathPorts ports(int vxlanPort);

    /** Why this node cannot offer the {@code fastdp} overlay (VXLAN) to its peers; empty if it can. */
    default Optional<String> whyNoVxlan() {
        return Optional.empty();
    }

    /** How containers are attached. Any thread may call this, with a socket of its own. */
    default PortAttacher portAttacher(RouteNetlink route) {
        return new PortAttacher.Bridge(route);
    }

    /** Subscribes to the list of attached containers, if the data path needs it. */
    default void follow(AttachedContainers attached) {}

    /**
     * The kernel state that the previous agent or Weave Net's router left.
     *
     * @param shortId the short id with which that state sends, if it shows one; peers drop frames that carry another
     * @param takeover hands the state to the forwarding tables without interrupting traffic; runs before they are first
     *     programmed
     */
    record Inherited(Optional<ShortId> shortId, NetlinkCalls.Action takeover) {}

    /**
     * Reads the inherited kernel state and changes nothing.
     *
     * @param hasIpsec whether the kernel has XFRM
     */
    Inherited readInherited(boolean hasIpsec) throws NetlinkException;

    /** Opens the sleeve forwarder without starting it. Returns empty if that fails and the kernel can forward without it. */
    Optional<SleeveForwarder> openSleeve(SleeveOpener opener) throws IOException;

    /**
     * Opens the tables that the {@code KernelProgrammer} maintains.
     *
     * @param sleeve receives frames that arrive over VXLAN and continue over sleeve
     * @param peerPorts is told which bridge ports lead to peers
     */
    DataPathReconciler openTables(Optional<SleeveForwarder> sleeve, PeerPorts peerPorts) throws NetlinkException;

    /** Starts the threads that need a running agent loop. */
    default void start() throws NetlinkException {}

    /** Derives the whole desired kernel state from a forwarding state. Called on the agent loop; must not block. */
    KernelPlan plan(ForwardingState state);

    /**
     * Enables VXLAN to a further UDP port and then posts {@code VxlanVportOpened}. Like the next three methods, it is called on
     * the agent loop and leaves blocking work to the scheduler.
     */
    default void openVxlanPort(int udpPort, KernelScheduler scheduler) {}

    /** Releases a UDP port that no peer uses any more. */
    default void closeVxlanPort(int udpPort, KernelScheduler scheduler) {}

    /** Recreates the port to the bridge after another program removed it. */
    default void restoreBridgePort(KernelScheduler scheduler) {}

    /** Recreates the port to the sleeve forwarder after another program removed it. */
    default void restoreSleevePort(KernelScheduler scheduler) {}

    /** Lists the vports for a report. Any thread may call this and the next two methods. */
    default List<Vport> vports() throws NetlinkException {
        return List.of();
    }

    /** Lists the flows for a report. */
    default List<Flow> flows() throws NetlinkException {
        return List.of();
    }

    /** Packets that the kernel has passed to the agent since the start. */
    default UpcallCounts upcalls() {
        return new UpcallCounts(0, 0, 0);
    }

    /** Estimates how many local frames from each address have matched no flow since the last call. For one thread. */
    default Multiset<MacAddress> takeMisses() throws NetlinkException {
        return ImmutableMultiset.of();
    }

    /**
     * Upcall counters.
     *
     * @param misses received packets that matched no flow
     * @param malformed upcalls that could not be decoded
     */
    record UpcallCounts(long received, long misses, long malformed) {}
}
