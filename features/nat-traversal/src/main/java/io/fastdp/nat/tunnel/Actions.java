package io.fastdp.nat.tunnel;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.wireguard.WireGuardKey;
import io.fastdp.netlink.wireguard.WireGuardPeer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What one step of the {@link Negotiator} asks for. The caller carries it out in the order of the components, because
 * an offer tells the peer that the rest is done.
 *
 * @param removed the peers to remove from the WireGuard device
 * @param put the peers to add or change
 * @param punched the endpoints whose packets this node's router must expect
 * @param dialled all tunnel addresses to which the mesh is to be connected
 */
public record Actions(
        Set<WireGuardKey> removed,
        List<WireGuardPeer> put,
        List<InetSocketAddress> punched,
        Set<InetAddress> dialled,
        Map<PeerName, OfferMessage> offers) {
    Actions() {
        this(new HashSet<>(), new ArrayList<>(), new ArrayList<>(), new HashSet<>(), new HashMap<>());
    }
}
