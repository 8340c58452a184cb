package io.fastdp.controller.forwarding;

import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.learning.LearnedState;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The complete forwarding state of a node, from which its flows and other kernel state are derived. Immutable; the
 * agent loop holds the current one.
 *
 * @param self this node's peer name
 * @param ports the vports of our datapath
 * @param mesh the routes to other peers, including those that the mesh has lost but that stay for a grace period
 * @param links the paths to directly connected peers
 * @param endpoints the location of every known MAC address
 * @param learning what the agent has learned from frames that missed the flow table
 */
public record ForwardingState(
        PeerName self,
        DatapathPorts ports,
        EffectiveRoutes mesh,
        NeighbourPaths links,
        EndpointTable endpoints,
        LearnedState learning) {

    /** The state of an agent without peers. */
    public static ForwardingState alone(PeerName self, DatapathPorts ports, RoutingTable routes) {
        return new ForwardingState(
                self,
                ports,
                new EffectiveRoutes(routes, HeldPeers.NONE),
                NeighbourPaths.NONE,
                EndpointTable.EMPTY,
                LearnedState.NOTHING);
    }

    /**
     * The state of an agent that replaces an earlier one on this node: all known peers are held until the mesh confirms
     * or replaces them.
     *
     * @param routes the mesh as the earlier agent saw it
     * @param paths its paths to neighbours
     * @param claims the endpoints it knew
     */
    public static ForwardingState adopted(
            PeerName self,
            DatapathPorts ports,
            RoutingTable routes,
            Iterable<NeighbourPaths.Kept> paths,
            EndpointClaims claims) {
        NeighbourPaths links = NeighbourPaths.NONE;
        for (NeighbourPaths.Kept path : paths) {
            links = links.keeping(path);
        }
        HeldPeers held = HeldPeers.NONE.hold(routes, routes, routes.peers().values(), Duration.ZERO, true);
        return new ForwardingState(
                self,
                ports,
                new EffectiveRoutes(RoutingTable.alone(routes.self()), held),
                links,
                EndpointTable.EMPTY.withRemote(claims, self).adopted(self),
                LearnedState.NOTHING);
    }

    /** The mesh's current view. */
    public RoutingTable live() {
        return mesh.live();
    }

    /** Peers that are held although the mesh lost them. */
    public HeldPeers held() {
        return mesh.held();
    }

    /** The routes that this node has stopped relaying, but on which frames may still arrive. */
    public Set<RoutingTable.Relay> drainingRelays() {
        return mesh.draining().until().keySet();
    }

    /** The peer of a MAC address, as announced or as learnt. */
    Optional<PeerName> peerOf(MacAddress mac) {
        return endpoints.remote().peerOf(mac).or(() -> learning.macs().locationOf(mac));
    }

    /** The mesh and the held peers combined. States with the same mesh and held peers share one object. */
    public RoutingTable routingTable() {
        return mesh.routingTable();
    }

    /** Whether both states need the same flows, neighbours and announcements. */
    public boolean forwardsLike(ForwardingState other) {
        return hasPathsOf(other)
                && endpoints.isLike(other.endpoints)
                && learning.reactiveFlows()
                        .flows()
                        .keySet()
                        .equals(other.learning.reactiveFlows().flows().keySet())
                && learning.unknownSenders()
                        .dropped()
                        .all()
                        .equals(other.learning.unknownSenders().dropped().all())
                && learning.unknown()
                        .dropped()
                        .all()
                        .equals(other.learning.unknown().dropped().all());
    }

    /** Whether both states need the same flows between this node and its peers, whatever endpoints these announce. */
    public boolean hasPathsOf(ForwardingState other) {
        return ports.equals(other.ports)
                && mesh.equals(other.mesh)
                && links.forwardsLike(other.links)
                && endpoints.announcing().equals(other.endpoints.announcing())
                && endpoints.local().equals(other.endpoints.local())
                && learning.detours().equals(other.learning.detours())
                && learning.macs().hasSameLocationsAs(other.learning.macs())
                && learning.stations().hasSameLocationsAs(other.learning.stations());
    }

    ForwardingState withPorts(DatapathPorts next) {
        return new ForwardingState(self, next, mesh, links, endpoints, learning);
    }

    ForwardingState withMesh(EffectiveRoutes next) {
        return new ForwardingState(self, ports, next, links, endpoints, learning);
    }

    ForwardingState withLinks(NeighbourPaths next) {
        LearnedState still =
                learning.withUnknownSenders(learning.unknownSenders().without(sender -> next.leadTo(sender.remote())));
        return new ForwardingState(self, ports, mesh, next, endpoints, still);
    }

    ForwardingState withHeld(HeldPeers next) {
        return new ForwardingState(self, ports, mesh.withHeld(next), links, endpoints, learning);
    }

    ForwardingState withEndpoints(EndpointTable next) {
        return new ForwardingState(self, ports, mesh, links, next, learning);
    }

    ForwardingState withLearning(LearnedState next) {
        return new ForwardingState(self, ports, mesh, links, endpoints, next);
    }
}
