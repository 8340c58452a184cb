package io.fastdp.controller.endpoints;

import com.google.common.collect.Iterators;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints on other peers, by MAC address. It is a view of the claims, which creates each {@link Endpoint} on
 * demand. Immutable.
 */
public final class RemoteEndpoints extends AbstractMap<MacAddress, Endpoint> {
    public static final RemoteEndpoints NONE = new RemoteEndpoints(EndpointClaims.NONE, PeerName.UNKNOWN, 0);

    private final EndpointClaims claims;
    private final PeerName self;
    private final int size;

    private RemoteEndpoints(EndpointClaims claims, PeerName self, int size) {
        this.claims = claims;
        this.self = self;
        this.size = size;
    }

    /** The view of other claims, at the cost of those that have changed. */
    public RemoteEndpoints with(EndpointClaims next, PeerName ownName) {
        RemoteEndpoints uncounted = new RemoteEndpoints(next, ownName, size);
        int count = size;
        for (MacAddress mac : next.changedSince(claims)) {
            count += Boolean.compare(uncounted.containsKey(mac), containsKey(mac));
        }
        return new RemoteEndpoints(next, ownName, count);
    }

    /** The addresses whose endpoint differs from that in {@code before}, or that only one of the two has. */
    public Set<MacAddress> changedSince(RemoteEndpoints before) {
        Set<MacAddress> changed = claims.changedSince(before.claims);
        changed.removeIf(mac -> peerOf(mac).equals(before.peerOf(mac)) && Objects.equals(get(mac), before.get(mac)));
        return changed;
    }

    /** The peer of an endpoint, which is cheaper to find than the whole endpoint. */
    public Optional<PeerName> peerOf(MacAddress mac) {
        return claims.locate(mac).filter(peer -> !peer.equals(self));
    }

    @Override
    public @Nullable Endpoint get(@Nullable Object key) {
        return key instanceof MacAddress mac
                ? peerOf(mac).map(peer -> claims.endpoint(mac, peer)).orElse(null)
                : null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return key instanceof MacAddress mac && peerOf(mac).isPresent();
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public Set<Entry<MacAddress, Endpoint>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<MacAddress, Endpoint>> iterator() {
                return Iterators.transform(
                        keySet().iterator(), mac -> new SimpleImmutableEntry<>(mac, Objects.requireNonNull(get(mac))));
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    @Override
    public Set<MacAddress> keySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<MacAddress> iterator() {
                return Iterators.filter(claims.addresses(), this::contains);
            }

            @Override
            public boolean contains(@Nullable Object key) {
                return containsKey(key);
            }

            @Override
            public int size() {
                return size;
            }
        };
    }
}
