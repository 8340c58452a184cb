package io.fastdp.guard;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Sets;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.guard.owner.Address;
import io.fastdp.guard.owner.ClusterAddresses;
import io.fastdp.guard.owner.RankedAddresses;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Combines what the other nodes announce into the addresses that they own. Not thread-safe. */
final class RemoteOwners {
    private Map<PeerName, Inferred> inferred = Map.of();
    private long lastGeneration;
    private @Nullable EndpointClaims lastClaims;
    private @Nullable RoutingTable lastRoutes;

    private record Inferred(Map<MacAddress, EndpointClaim> from, RankedAddresses addresses) {}

    /** Whether a source of the other nodes' addresses has changed since the previous call. */
    @SuppressWarnings("ReferenceEquality") // unchanged tables are the same objects
    boolean takeChanged(long gossipGeneration, EndpointClaims claims, RoutingTable routes) {
        boolean changed = gossipGeneration != lastGeneration || claims != lastClaims || routes != lastRoutes;
        lastGeneration = gossipGeneration;
        lastClaims = claims;
        lastRoutes = routes;
        return changed;
    }

    /**
     * Returns the addresses of the other nodes. A node that is neither reachable nor held keeps only its allocations, since
     * nothing could move its other addresses.
     *
     * @param announced the addresses of the nodes that have the guard's gossip channel
     */
    @SuppressWarnings("ReferenceEquality") // unchanged claims are the same object
    ClusterAddresses of(Map<PeerName, RankedAddresses> announced, EndpointClaims claims, Set<PeerName> reachable) {
        ImmutableMap.Builder<PeerName, RankedAddresses> all = ImmutableMap.builder();
        announced.forEach(
                (node, addresses) -> all.put(node, reachable.contains(node) ? addresses : addresses.allocated()));
        Map<PeerName, Inferred> next = new HashMap<>();
        for (PeerName node : Sets.difference(reachable, announced.keySet())) {
            Map<MacAddress, EndpointClaim> ofNode = claims.of(node);
            Inferred known = inferred.get(node);
            Inferred now = known != null && known.from() == ofNode
                    ? known
                    : new Inferred(ofNode, infer(node, ofNode.values()));
            next.put(node, now);
            all.put(node, now.addresses());
        }
        inferred = next;
        return new ClusterAddresses(all.buildOrThrow());
    }

    /**
     * The addresses of a node whose announcement has not arrived. Those of its bridge count, and those from which a
     * container's MAC address is derived.
     */
    private static RankedAddresses infer(PeerName node, Collection<EndpointClaim> claims) {
        MacAddress bridge = MacAddress.of(node.value());
        List<Address> all = new ArrayList<>(List.of(Address.of(bridge)));
        for (EndpointClaim claim : claims) {
            for (InetAddress address : claim.addresses()) {
                if (!address.isLinkLocalAddress()
                        && (claim.mac().equals(bridge) || Attachment.isDerived(claim.mac(), address))) {
                    all.add(Address.of(claim.mac()));
                    all.add(Address.of(address));
                }
            }
        }
        return RankedAddresses.of(all, RankedAddresses.UNDATED);
    }
}
