package io.fastdp.controller.kernel;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.LocalEndpoint;
import io.fastdp.controller.forwarding.learning.LearnedMacs;
import io.fastdp.controller.neighbour.BridgeEndpoint;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The MAC and IP addresses on other, currently reachable peers, for which the Linux bridge should have neighbour and
 * forwarding (FDB) entries. The floating addresses of local containers count too, because another node may still claim
 * them after a failover. Immutable.
 *
 * @param peers the peers that can be reached
 * @param lost those of them that the mesh has lost
 * @param learned the peers of MAC addresses that were learned from frames rather than announced; used only on the VXLAN
 *     data path, where the bridge's port {@code vethwe-bridge} does not learn them itself
 * @param tunnels the VXLAN device of each peer that has one; all other peers are behind the bridge's port
 *     {@code vethwe-bridge}
 * @param bridge the MAC address of this node's bridge
 */
public record ReachableEndpoints(
        EndpointTable table,
        Set<PeerName> peers,
        Set<PeerName> lost,
        Map<MacAddress, PeerName> learned,
        Map<PeerName, LinkIndex> tunnels,
        MacAddress bridge) {
    /** No endpoints. */
    public static final ReachableEndpoints NONE =
            new ReachableEndpoints(EndpointTable.EMPTY, Set.of(), Set.of(), Map.of(), Map.of(), MacAddress.ZERO);

    /** The reachable endpoints of a state, without their tunnel ports yet. */
    public static ReachableEndpoints of(ForwardingState state, boolean withLearned) {
        Map<MacAddress, PeerName> learned = withLearned
                ? Maps.transformValues(state.learning().macs().byMac(), LearnedMacs.Entry::location)
                : Map.of();
        return new ReachableEndpoints(
                state.endpoints(),
                state.routingTable().peers().keySet(),
                Sets.difference(
                                state.held().byName().keySet(),
                                state.live().peers().keySet())
                        .immutableCopy(),
                learned,
                Map.of(),
                MacAddress.of(state.self().value()));
    }

    ReachableEndpoints behind(Map<PeerName, LinkIndex> ports) {
        return new ReachableEndpoints(table, peers, lost, learned, ports, bridge);
    }

    /** Creates each endpoint when it is read, because a list of all would enlarge the heap. */
    Iterable<BridgeEndpoint> all() {
        return () -> stream(Sets.union(
                        Sets.union(table.remote().keySet(), learned.keySet()),
                        table.local().keySet()))
                .iterator();
    }

    /** The addresses whose endpoint may have come, changed or gone, and all addresses of the peers that have moved. */
    public Set<MacAddress> changedSince(ReachableEndpoints before, Set<PeerName> moved) {
        Set<PeerName> otherwise = new HashSet<>(Sets.symmetricDifference(peers, before.peers));
        otherwise.addAll(moved);
        Sets.symmetricDifference(tunnels.entrySet(), before.tunnels.entrySet())
                .forEach(port -> otherwise.add(port.getKey()));
        otherwise.addAll(Sets.symmetricDifference(lost, before.lost));
        Set<MacAddress> local = EndpointTable.localChanges(before.table.local(), table.local());
        if (!local.isEmpty()) {
            otherwise.addAll(lost);
        }
        Set<MacAddress> changed = table.changedSince(before.table, otherwise);
        changed.addAll(learned.keySet());
        changed.addAll(before.learned.keySet());
        changed.addAll(local);
        return changed;
    }

    List<BridgeEndpoint> among(Set<MacAddress> macs) {
        return stream(macs).toList();
    }

    private Stream<BridgeEndpoint> stream(Set<MacAddress> macs) {
        Stream<BridgeEndpoint> here = table.local().entrySet().stream()
                .filter(entry ->
                        macs.contains(entry.getKey()) && !entry.getKey().equals(bridge))
                .filter(entry -> entry.getValue().origin() != LocalEndpoint.Origin.BRIDGE)
                .map(entry ->
                        BridgeEndpoint.ofLocal(entry.getKey(), entry.getValue().addresses()))
                .map(BridgeEndpoint::floating);
        return Stream.concat(remoteAmong(macs), here);
    }

    private Stream<BridgeEndpoint> remoteAmong(Set<MacAddress> macs) {
        Set<InetAddress> own = lost.isEmpty() ? Set.of() : ownAddresses();
        return macs.stream()
                .flatMap(mac -> endpoint(mac).stream())
                .filter(this::isReachable)
                .map(endpoint -> onBridge(endpoint, own));
    }

    /** The reachable peer that has an address. */
    public Optional<PeerName> peerOf(MacAddress mac) {
        return endpoint(mac).filter(this::isReachable).map(Endpoint::peer);
    }

    private boolean isReachable(Endpoint endpoint) {
        return peers.contains(endpoint.peer()) && !table.local().containsKey(endpoint.mac());
    }

    /** A lost peer's claim on an address of this node is stale, and its entry would hide the local owner. */
    private BridgeEndpoint onBridge(Endpoint endpoint, Set<InetAddress> own) {
        LinkIndex port = tunnels.getOrDefault(endpoint.peer(), LinkIndex.NONE);
        return lost.contains(endpoint.peer())
                ? new BridgeEndpoint(
                        endpoint.mac(), Sets.difference(endpoint.addresses(), own), port, BridgeEndpoint.Location.HELD)
                : new BridgeEndpoint(endpoint.mac(), endpoint.addresses(), port);
    }

    /** The addresses of the bridge, and those of local containers that do not float. */
    private Set<InetAddress> ownAddresses() {
        Set<InetAddress> own = new HashSet<>();
        table.local().forEach((mac, endpoint) -> {
            BridgeEndpoint here = BridgeEndpoint.ofLocal(mac, endpoint.addresses());
            boolean isBridge = mac.equals(bridge) || endpoint.origin() == LocalEndpoint.Origin.BRIDGE;
            own.addAll(Sets.filter(here.addresses(), address -> isBridge || !here.mayFloat(address)));
        });
        return own;
    }

    private Optional<Endpoint> endpoint(MacAddress mac) {
        return Optional.ofNullable(table.remote().get(mac))
                .or(() ->
                        Optional.ofNullable(learned.get(mac)).map(peer -> new Endpoint(mac, peer, ImmutableSet.of())));
    }
}
