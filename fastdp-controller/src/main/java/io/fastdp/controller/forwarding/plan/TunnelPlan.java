package io.fastdp.controller.forwarding.plan;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.util.Optional;

/**
 * The desired VXLAN devices of a node without openvswitch: the equivalent of {@link FlowPlanner}'s flows. Immutable.
 *
 * <p>A tunnel id (the VXLAN VNI) names a source peer S and a destination peer D, written S→D. The device for S→D
 * receives frames with that id, and sends frames with the reverse id, D→S, to the next hop towards S. The kernel's
 * path-MTU replies arrive at the device that could not send, so this arrangement gives them the right path. The list
 * below shows what replaces each row of the flow table in {@link FlowPlanner}'s comment:
 *
 * <pre>
 * rows 1, 3, 6  a device P→us for each peer is a port of the bridge, with the peer's endpoints behind it
 * row 2         the bridge floods to the devices of the next hops of our broadcasts
 * row 4         device P→us copies broadcasts to device m→P for each next hop m of P's broadcasts
 * rows 5, 7     devices P→Q and Q→P redirect to each other, and are no ports of the bridge
 * row 8         the agent reads heartbeats from the devices of neighbours
 * row 12        the kernel drops packets from addresses that no neighbour has: {@link CleartextAllowlist#among}
 * </pre>
 *
 * @param tunnels the devices, by the tunnel id that they receive
 */
public record TunnelPlan(ImmutableMap<TunnelId, Tunnel> tunnels) {
    /** No devices. */
    public static final TunnelPlan EMPTY = new TunnelPlan(ImmutableMap.of());

    /**
     * One device.
     *
     * @param source where the frames that it receives entered the overlay
     * @param destination this node, or the peer to which they are relayed
     * @param local our address
     * @param remote where it sends to; absent if frames towards {@code source} go over sleeve
     * @param onward devices that send its frames on: its broadcasts if they are for this node, else all
     */
    public record Tunnel(
            PeerName source,
            PeerName destination,
            InetAddress local,
            int udpPort,
            Optional<InetAddress> remote,
            ImmutableSet<Role> roles,
            ImmutableSet<TunnelId> onward) {
        /** Whether it has a role. */
        public boolean is(Role role) {
            return roles.contains(role);
        }
    }

    /** What a device is for. */
    public enum Role {
        /** Its frames are for this node: it is a port of the bridge. */
        DELIVERS,
        /** It gets our broadcasts. */
        BROADCASTS,
        /** It gets frames for unknown addresses, since its peer announces none. */
        FLOODS,
        /** Heartbeats arrive on it. */
        HEARTBEATS,
        /** The frames that it sends on also go to the sleeve thread. */
        TO_SLEEVE
    }

    /** The plan for a state. */
    public static TunnelPlan of(ForwardingState state) {
        return new TunnelPlanner(state).plan();
    }
}
