package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.endpoints.RemoteEndpoints;
import io.fastdp.controller.forwarding.LocalEndpoint.Origin;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The location of every known endpoint (a MAC address with its IP addresses): on the local bridge or at another peer.
 * Immutable.
 *
 * @param claims the peers' gossiped announcements, from which {@code remote}, {@code announcing} and {@code departed}
 *     are derived
 * @param remote endpoints that other peers announced
 * @param announcing peers that announce their endpoints, so that MAC learning is not needed for them
 * @param departed peers that have left permanently, and so get no grace period in the routing table
 * @param local MAC addresses on our own bridge
 * @param yielded MAC addresses attached here that another peer announced later. They are local only while the bridge
 *     has them, and stop being yielded if a list of the attached interfaces arrives during that time
 */
public record EndpointTable(
        EndpointClaims claims,
        RemoteEndpoints remote,
        ImmutableSet<PeerName> announcing,
        ImmutableSet<PeerName> departed,
        ImmutableMap<MacAddress, LocalEndpoint> local,
        ImmutableSet<MacAddress> yielded) {

    /** No endpoints. */
    public static final EndpointTable EMPTY = new EndpointTable(
            EndpointClaims.NONE,
            RemoteEndpoints.NONE,
            ImmutableSet.of(),
            ImmutableSet.of(),
            ImmutableMap.of(),
            ImmutableSet.of());

    EndpointTable withRemote(EndpointClaims next, PeerName self) {
        return new EndpointTable(
                next,
                remote.with(next, self),
                ImmutableSet.copyOf(next.announcing()),
                ImmutableSet.copyOf(next.departed()),
                local,
                yielded);
    }

    /** The remote endpoints of one peer. */
    public Set<MacAddress> remoteAt(PeerName peer) {
        return Sets.filter(claims.addressesOf(peer), mac -> remote.peerOf(mac).equals(Optional.of(peer)));
    }

    /** Whether an address was yielded to another peer, and is not on the bridge now. */
    public boolean hasLeft(MacAddress mac) {
        return yielded.contains(mac) && !local.containsKey(mac);
    }

    /** Whether any peer, this one included, claims an address. */
    boolean isClaimed(MacAddress mac, PeerName self) {
        return remote.containsKey(mac) || claims.isClaimedBy(self, mac);
    }

    /** Whether both tables have the same location for every endpoint. */
    boolean isLike(EndpointTable other) {
        return remote.changedSince(other.remote).isEmpty()
                && announcing.equals(other.announcing)
                && departed.equals(other.departed)
                && local.equals(other.local)
                && yielded.equals(other.yielded);
    }

    /**
     * The addresses whose flow or neighbour may differ from those of {@code before}.
     *
     * @param peers the peers that are now reached over a different path
     */
    public Set<MacAddress> changedSince(EndpointTable before, Set<PeerName> peers) {
        Set<MacAddress> changed = remote.changedSince(before.remote);
        localChanges(before.local, local).stream()
                .filter(mac -> local.containsKey(mac) != before.local.containsKey(mac))
                .forEach(changed::add);
        peers.forEach(peer -> changed.addAll(claims.addressesOf(peer)));
        return changed;
    }

    /** The addresses whose local endpoint has come, changed or gone. */
    @SuppressWarnings("ReferenceEquality") // what is shared has not changed
    public static Set<MacAddress> localChanges(
            Map<MacAddress, LocalEndpoint> before, Map<MacAddress, LocalEndpoint> after) {
        Set<MacAddress> changed = new HashSet<>();
        if (before == after) {
            return changed;
        }
        int common = 0;
        for (Map.Entry<MacAddress, LocalEndpoint> each : after.entrySet()) {
            LocalEndpoint earlier = before.get(each.getKey());
            common += earlier == null ? 0 : 1;
            if (!Objects.equals(each.getValue(), earlier)) {
                changed.add(each.getKey());
            }
        }
        if (common < before.size()) {
            changed.addAll(Sets.difference(before.keySet(), after.keySet()));
        }
        return changed;
    }

    /** Our own endpoints as an earlier agent claimed them, until the bridge lists its addresses. */
    EndpointTable adopted(PeerName self) {
        Map<MacAddress, LocalEndpoint> ours = new LinkedHashMap<>();
        claims.endpoints(claims.addressesOf(self)).forEach((mac, endpoint) -> {
            if (endpoint.peer().equals(self)) {
                ours.put(mac, new LocalEndpoint(endpoint.addresses(), Origin.SEEN));
            }
        });
        return with(ours, yielded);
    }

    /** Yields local addresses to another peer that claims them, until they are seen here again. */
    EndpointTable yielding(Set<MacAddress> moved) {
        Map<MacAddress, LocalEndpoint> rest = new LinkedHashMap<>(local);
        rest.keySet().removeAll(moved);
        Set<MacAddress> all = new LinkedHashSet<>(yielded);
        all.addAll(moved);
        return with(rest, all);
    }

    /** Replaces addresses by the bridge's list. Attached ones stay, as the bridge does not know silent interfaces. */
    EndpointTable listed(Set<MacAddress> macs, MacAddress bridge, ImmutableSet<InetAddress> addresses) {
        Map<MacAddress, LocalEndpoint> all = new LinkedHashMap<>(local);
        all.entrySet().removeIf(e -> e.getValue().origin() != Origin.ATTACHED && !macs.contains(e.getKey()));
        macs.forEach(mac -> all.putIfAbsent(mac, new LocalEndpoint(ImmutableSet.of(), Origin.SEEN)));
        all.put(bridge, new LocalEndpoint(addresses, Origin.BRIDGE));
        return with(all, yielded);
    }

    EndpointTable seen(Set<MacAddress> macs) {
        List<MacAddress> added = macs.stream()
                .filter(mac -> !local.containsKey(mac) && !mac.isGroup() && !mac.isZero())
                .toList();
        if (added.isEmpty()) {
            return this;
        }
        Map<MacAddress, LocalEndpoint> all = new LinkedHashMap<>(local);
        added.forEach(mac -> all.put(mac, new LocalEndpoint(ImmutableSet.of(), Origin.SEEN)));
        return with(all, yielded);
    }

    EndpointTable unseen(MacAddress mac) {
        LocalEndpoint known = local.get(mac);
        if (known == null || known.origin() != Origin.SEEN) {
            return this;
        }
        Map<MacAddress, LocalEndpoint> rest = new LinkedHashMap<>(local);
        rest.remove(mac);
        return with(rest, yielded);
    }

    EndpointTable bridgeAddressed(ImmutableSet<InetAddress> addresses) {
        Map<MacAddress, LocalEndpoint> all = new LinkedHashMap<>(local);
        all.replaceAll(
                (mac, known) -> known.origin() == Origin.BRIDGE ? new LocalEndpoint(addresses, Origin.BRIDGE) : known);
        return with(all, yielded);
    }

    /** Replaces the list of attached interfaces. */
    EndpointTable attached(Map<MacAddress, ImmutableSet<InetAddress>> attached) {
        Map<MacAddress, LocalEndpoint> all = new LinkedHashMap<>(local);
        all.entrySet().removeIf(e -> e.getValue().origin() == Origin.ATTACHED && !attached.containsKey(e.getKey()));
        attached.forEach((mac, addresses) -> {
            LocalEndpoint known = all.get(mac);
            if (!hasLeft(mac) && (known == null || known.origin() != Origin.BRIDGE)) {
                boolean isUnchanged = known != null
                        && known.origin() == Origin.ATTACHED
                        && known.addresses().equals(addresses);
                if (!isUnchanged) { // An endpoint that stays the same object is quick to compare.
                    all.put(mac, new LocalEndpoint(addresses, Origin.ATTACHED));
                }
            }
        });
        Set<MacAddress> stillYielded = new LinkedHashSet<>(yielded);
        stillYielded.removeIf(mac -> !attached.containsKey(mac) || !hasLeft(mac));
        return with(all, stillYielded);
    }

    private EndpointTable with(Map<MacAddress, LocalEndpoint> newLocal, Set<MacAddress> newYielded) {
        return new EndpointTable(
                claims, remote, announcing, departed, ImmutableMap.copyOf(newLocal), ImmutableSet.copyOf(newYielded));
    }
}
