package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import java.util.OptionalLong;

/**
 * The forwarding information for sleeve, the user-space UDP overlay: which peer hosts each MAC address, and the next
 * hop towards each peer. The node's control plane computes it and hands it to the {@link
 * SleeveForwarder}. Immutable; equal plans forward identically.
 *
 * @param self the name of this peer
 * @param local the MAC addresses of local containers
 * @param endpoints the route to each MAC address of a remote container, if its next hop is reached over sleeve
 * @param ownBroadcast the directly connected peers to which sleeve sends the broadcasts of local containers; each copy
 *     names the receiving peer as its destination
 * @param peers for every other peer, how frames to it and broadcasts from it are forwarded
 * @param shortIds maps short ids to peers, including this one. A short id is the 12-bit number that stands for a peer
 *     in the VLAN tags of relayed frames; see {@link TunnelTags}. The map is empty if there is no Open vSwitch
 *     datapath, because all VLAN tags then come from containers
 */
public record SleevePlan(
        PeerName self,
        ImmutableSet<MacAddress> local,
        ImmutableMap<MacAddress, Hop> endpoints,
        ImmutableList<Hop> ownBroadcast,
        ImmutableMap<PeerName, Reach> peers,
        ImmutableMap<ShortId, PeerName> shortIds) {

    /** A node without peers. */
    public static SleevePlan empty(PeerName self) {
        return new SleevePlan(
                self, ImmutableSet.of(), ImmutableMap.of(), ImmutableList.of(), ImmutableMap.of(), ImmutableMap.of());
    }

    /**
     * A path to a peer.
     *
     * @param destination the peer that the frame is for
     * @param connection the sleeve connection to the next hop
     */
    public record Hop(PeerName destination, long connection) {
        // Handwritten, because each change of the routes compares the hops of all peers.
        @Override
        public boolean equals(Object other) {
            return other instanceof Hop that && connection == that.connection && destination.equals(that.destination);
        }

        @Override
        public int hashCode() {
            return 31 * destination.hashCode() + Long.hashCode(connection);
        }
    }

    /**
     * How frames to a peer, and broadcasts from it, are forwarded.
     *
     * @param connection the sleeve connection to the next hop towards the peer; empty if the kernel forwards there
     * @param passOn neighbours on sleeve to which the peer's broadcasts are relayed; each is its own destination
     * @param passOnByKernel whether the peer's broadcasts are also relayed to neighbours that the kernel reaches
     */
    public record Reach(OptionalLong connection, ImmutableList<Hop> passOn, boolean passOnByKernel) {}
}
