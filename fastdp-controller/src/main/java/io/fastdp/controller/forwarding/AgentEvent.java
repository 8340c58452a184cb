package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.path.EspKey;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.OfferedKey;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.InstalledAssociation;
import io.fastdp.odp.VportNumber;
import java.net.InetAddress;

/**
 * An input to the agent loop: a change of the mesh, of a connection, of the endpoints or in the kernel, or a frame that
 * missed the flow table. Immutable; any thread may post one.
 */
public sealed interface AgentEvent {

    /** A message of a connection's other end, which may send any number of them. */
    sealed interface PeerMessage extends AgentEvent {
        /** This node's handle of the connection. */
        long connection();
    }

    /** Topology, routes or short ids changed. */
    record MeshChanged(MeshView view) implements AgentEvent {}

    /** The mesh asks for an overlay on a connection that it is about to add. */
    record ConnectionPrepared(NeighbourConnection neighbour) implements AgentEvent {}

    /** The connection was added: heartbeats may begin. */
    record ConnectionConfirmed(long connection) implements AgentEvent {}

    /** The other end has received a heartbeat of ours. */
    record HeartbeatAcknowledged(long connection) implements PeerMessage {}

    /** The other end has sent a heartbeat, and asks how many have arrived since its last request. */
    record HeartbeatCountRequested(long connection) implements PeerMessage {}

    /** The other end reports how many heartbeats it has received since our last request. */
    record HeartbeatCountReported(long connection, int count) implements PeerMessage {}

    /**
     * The kernel reports the largest frame of a container that fits on the path to a neighbour.
     *
     * @param fits octets without Ethernet header
     */
    record PathMeasured(long connection, int fits) implements AgentEvent {}

    /** The fast datapath of a connection has failed permanently. */
    record FastdpFailed(long connection, FallbackReason reason) implements PeerMessage {

        /** A failure of the connection's encryption. */
        public FastdpFailed(long connection, String reason) {
            this(connection, new FallbackReason(FallbackReason.Kind.ENCRYPTION, reason));
        }
    }

    /** The other end has received our heartbeats over sleeve. */
    record SleeveEstablished(long connection) implements AgentEvent {}

    /** Sleeve has failed permanently on a connection. */
    record SleeveFailed(long connection, String reason) implements AgentEvent {}

    /** Packets of sleeve have not been answered for seconds: the path is broken, or the other agent busy. */
    record SleeveUnanswered(long connection) implements AgentEvent {}

    /** Frames of this size, without their Ethernet header, pass over sleeve. */
    record SleeveVerified(long connection, int mtu) implements AgentEvent {}

    /** A frame that arrived over sleeve shows where its sender is. */
    record FrameLearned(MacAddress mac, PeerName at) implements AgentEvent {}

    /**
     * A frame that arrived over sleeve continues in the kernel.
     *
     * @param source the peer where it entered the overlay
     * @param destination the peer it is for; this node: it has been delivered here, and continues as a broadcast of its
     * source
     * @param frame the frame, as if it had arrived on the vport of the sleeve thread
     */
    record FrameRelayed(PeerName source, PeerName destination, MissedFrame frame) implements AgentEvent {}

    /** A complete heartbeat arrived on one of the VXLAN devices. Only its connection UID identifies its sender. */
    record HeartbeatArrived(long connectionUid) implements AgentEvent {}

    /** The other end sent the key for frames to it. */
    record KeyAgreed(long connection, EspKey theirs) implements PeerMessage {}

    /** The wanted associations that the kernel has; replaces the previous list. */
    record AssociationsInstalled(ImmutableSet<Association> associations) implements AgentEvent {}

    /** A new key for frames from the other end, as requested by {@link Effect.RenewKey}. */
    record KeyGenerated(long connection, OfferedKey ours) implements AgentEvent {}

    /** How much each association has carried since it was installed. */
    record AssociationsUsed(ImmutableMap<Association, InstalledAssociation> used) implements AgentEvent {}

    /** The kernel refused to encrypt the path to a host. The reason is shown to people. */
    record EncryptionRefused(InetAddress remote, String reason) implements AgentEvent {}

    /** The mesh connection ended. */
    record ConnectionStopped(long connection, CloseReason reason) implements AgentEvent {}

    /** The kernel passed up a frame that matched no flow, or the heartbeat flow. */
    record FrameMissed(MissedFrame frame) implements AgentEvent {}

    /** A peer announced or withdrew endpoints. Only the newest claims matter. */
    record EndpointsChanged(EndpointClaims claims) implements AgentEvent {}

    /**
     * The bridge's complete list of addresses; replaces the previous one.
     *
     * @param macs MAC addresses on local ports
     * @param bridge the bridge's own MAC address
     * @param addresses the bridge's own IP addresses
     */
    record LocalsListed(ImmutableSet<MacAddress> macs, MacAddress bridge, ImmutableSet<InetAddress> addresses)
            implements AgentEvent {}

    /** The bridge saw MAC addresses on local ports. */
    record LocalSeen(ImmutableSet<MacAddress> macs) implements AgentEvent {
        /** One address. */
        public LocalSeen(MacAddress mac) {
            this(ImmutableSet.of(mac));
        }
    }

    /** The bridge has removed a MAC address from a local port. */
    record LocalUnseen(MacAddress mac) implements AgentEvent {}

    /** The bridge's own IP addresses changed; all of them. */
    record BridgeAddressed(ImmutableSet<InetAddress> addresses) implements AgentEvent {}

    /** The complete list of attached interfaces with their addresses; replaces the previous one. */
    record AttachedListed(ImmutableMap<MacAddress, ImmutableSet<InetAddress>> attached) implements AgentEvent {}

    /**
     * The complete list of vports with containers or this host behind them, where the datapath is the bridge.
     *
     * @param stations addresses whose vport is known; others may exist
     */
    record VportsListed(ImmutableSet<VportNumber> vports, ImmutableMap<MacAddress, VportNumber> stations)
            implements AgentEvent {}

    /** A VXLAN vport exists. */
    record VxlanVportOpened(int udpPort, VportNumber number) implements AgentEvent {}

    /** The vport to the bridge was created again. */
    record BridgeVportOpened(VportNumber number) implements AgentEvent {}

    /** The vport to the sleeve thread was created again. */
    record SleeveVportOpened(VportNumber number) implements AgentEvent {}

    /** Another program removed a vport. */
    record VportLost(VportNumber number) implements AgentEvent {}

    /**
     * Flows have lately forwarded frames.
     *
     * @param addresses the source addresses that they match
     * @param destinations the neighbours to which they send, unless they send a copy to several
     */
    record FlowsUsed(ImmutableSet<MacAddress> addresses, ImmutableSet<InetAddress> destinations)
            implements AgentEvent {}

    /** These peers are shut out, so that they are not held, and their paths without a connection end. */
    record PathsRevoked(ImmutableSet<PeerName> peers) implements AgentEvent {}

    /** Nothing but the passing of time. */
    record Tick() implements AgentEvent {}
}
