package io.fastdp.direct.path;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.route.IpPrefix;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes which containers on other nodes are reached directly, and the routes to them. The result is a function of
 * the endpoints' claims, the allocator's ring and the paths. Each call examines only the addresses that have changed.
 * Not thread-safe.
 *
 * <p>A container's route is the largest prefix around its address that the ring assigns to its node. A container that
 * lives outside its node's ranges gets a host route, which takes precedence.
 */
public final class DestinationPlanner {
    /** A container to which packets are routed directly. */
    public record Receiver(PathId path, MacAddress mac, InetAddress address) {}

    /** A route to containers on a peer. */
    public record PeerRoute(PathId path, IpPrefix prefix) {}

    /** The changes since the previous call. */
    public record Changes(List<Receiver> removed, List<Receiver> added, boolean routesChanged) {}

    private record Destination(Receiver receiver, PeerRoute route, boolean direct) {}

    private final ContainerRanges ranges;
    /** The endpoints on other nodes that claim each address; usually one. */
    private final Map<InetAddress, List<Endpoint>> claims = new HashMap<>();

    private final Map<InetAddress, Destination> planned = new HashMap<>();
    private final Multiset<PeerRoute> routes = HashMultiset.create();

    private EndpointTable endpoints = EndpointTable.EMPTY;
    private Set<InetAddress> local = Set.of();
    private List<OwnedRange> ring = List.of();
    private Set<PathId> agreed = Set.of();
    private Set<PathId> direct = Set.of();

    public DestinationPlanner(ContainerRanges ranges) {
        this.ranges = ranges;
    }

    /** The routes to the containers behind all agreed paths. This is a live view. */
    public Set<PeerRoute> routes() {
        return Collections.unmodifiableSet(routes.elementSet());
    }

    /**
     * Brings the plan up to date.
     *
     * @param nowAgreed the paths that need routes
     * @param nowDirect those of them on which packets are sent
     */
    public Changes update(EndpointTable table, List<OwnedRange> nowRing, Set<PathId> nowAgreed, Set<PathId> nowDirect) {
        Set<InetAddress> stale = index(table);
        if (!nowRing.equals(ring)) {
            stale.addAll(planned.keySet());
        }
        for (PathId path :
                Sets.union(Sets.symmetricDifference(agreed, nowAgreed), Sets.symmetricDifference(direct, nowDirect))) {
            table.remoteAt(path.peer())
                    .forEach(mac -> stale.addAll(addresses(table.remote().get(mac))));
        }
        ring = nowRing;
        agreed = nowAgreed;
        direct = nowDirect;
        List<Receiver> removed = new ArrayList<>();
        List<Receiver> added = new ArrayList<>();
        boolean routesChanged = false;
        for (InetAddress address : stale) {
            Optional<Destination> next = destination(address);
            Optional<Destination> old =
                    Optional.ofNullable(next.isPresent() ? planned.put(address, next.get()) : planned.remove(address));
            routesChanged |= next.isPresent() && routes.add(next.get().route, 1) == 0;
            routesChanged |= old.isPresent() && routes.remove(old.get().route, 1) == 1;
            Optional<Receiver> was = old.filter(Destination::direct).map(Destination::receiver);
            Optional<Receiver> is = next.filter(Destination::direct).map(Destination::receiver);
            if (!was.equals(is)) {
                was.ifPresent(removed::add);
                is.ifPresent(added::add);
            }
        }
        return new Changes(removed, added, routesChanged);
    }

    /** Updates the claims by address, and returns the addresses whose claims have changed. */
    private Set<InetAddress> index(EndpointTable table) {
        Set<InetAddress> changed = new HashSet<>();
        for (MacAddress mac : table.remote().changedSince(endpoints.remote())) {
            for (InetAddress address : addresses(endpoints.remote().get(mac))) {
                claims.computeIfPresent(
                        address,
                        (key, all) -> all.size() == 1
                                ? null
                                : all.stream()
                                        .filter(each -> !each.mac().equals(mac))
                                        .toList());
                changed.add(address);
            }
            Endpoint endpoint = table.remote().get(mac);
            for (InetAddress address : addresses(endpoint)) {
                List<Endpoint> all = new ArrayList<>(claims.getOrDefault(address, List.of()));
                all.add(endpoint);
                claims.put(address, List.copyOf(all));
                changed.add(address);
            }
        }
        if (!table.local().equals(endpoints.local())) {
            Set<InetAddress> here = new HashSet<>();
            table.local().values().forEach(each -> here.addAll(each.addresses()));
            changed.addAll(Sets.symmetricDifference(local, here));
            local = here;
        }
        endpoints = table;
        return changed;
    }

    private static Set<InetAddress> addresses(@Nullable Endpoint endpoint) {
        return endpoint == null ? Set.of() : endpoint.addresses();
    }

    private Optional<Destination> destination(InetAddress address) {
        List<Endpoint> claimants = claims.getOrDefault(address, List.of());
        // A route cannot tell two owners of an address apart, whereas the tunnel goes by the MAC address.
        if (claimants.size() != 1 || local.contains(address) || !ranges.contains(address)) {
            return Optional.empty();
        }
        Endpoint endpoint = claimants.get(0);
        PathId path = new PathId(endpoint.peer(), address instanceof Inet6Address);
        boolean isBridge = endpoint.mac().toLong() == endpoint.peer().value();
        if (isBridge || !agreed.contains(path)) {
            return Optional.empty();
        }
        PeerRoute route = new PeerRoute(path, ranges.prefix(block(address, endpoint.peer()), path.ipv6()));
        return Optional.of(new Destination(new Receiver(path, endpoint.mac(), address), route, direct.contains(path)));
    }

    /** The largest aligned block around an address that lies within one ring range of the peer, or the address alone. */
    private Cidr block(InetAddress address, PeerName peer) {
        long value = Integer.toUnsignedLong(InetSocketName.toInt(ContainerRanges.allocated(address)));
        int hostBits = 0;
        Optional<OwnedRange> owned = rangeOf(value).filter(range -> range.peer().equals(peer));
        while (owned.isPresent() && fits(value, hostBits + 1, owned.get())) {
            hostBits++;
        }
        return new Cidr(InetSocketName.toAddress((int) (value >>> hostBits << hostBits)), Integer.SIZE - hostBits);
    }

    private static boolean fits(long address, int hostBits, OwnedRange range) {
        long mask = (1L << hostBits) - 1;
        return (address & ~mask) >= range.first() && (address | mask) <= range.last();
    }

    private Optional<OwnedRange> rangeOf(long address) {
        int low = 0;
        int high = ring.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            OwnedRange range = ring.get(middle);
            if (address < range.first()) {
                high = middle - 1;
            } else if (address > range.last()) {
                low = middle + 1;
            } else {
                return Optional.of(range);
            }
        }
        return Optional.empty();
    }
}
