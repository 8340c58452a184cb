package io.fastdp.nat.tunnel;

import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.wireguard.WireGuardDevice.PeerState;
import io.fastdp.netlink.wireguard.WireGuardKey;
import io.fastdp.netlink.wireguard.WireGuardPeer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One peer that the WireGuard device should have, and what the kernel reports of it. Not thread-safe. */
final class Tunnel {
    /** Many routers forget a UDP mapping after 30 s. */
    private static final Duration KEEPALIVE = Duration.ofSeconds(20);

    private final WireGuardKey key;
    private @Nullable PeerState state;
    private Optional<InetSocketAddress> newEndpoint = Optional.empty();
    private boolean hasStarted;
    private Duration heardAt;

    Tunnel(WireGuardKey key, Duration now) {
        this.key = key;
        this.heardAt = now;
    }

    WireGuardKey key() {
        return key;
    }

    void observe(@Nullable PeerState current, Duration now) {
        if (current != null && state != null && current.receivedBytes() != state.receivedBytes()) {
            heardAt = now;
        }
        state = current;
    }

    boolean isUp() {
        return state != null && state.hasHandshake();
    }

    /** Where the peer's packets come from, while the tunnel is up. */
    Optional<InetSocketAddress> endpoint() {
        return state != null && state.hasHandshake() ? state.settings().endpoint() : Optional.empty();
    }

    /** Restarts the time of silence, because nothing can be expected to arrive now. */
    void excuseSilence(Duration now) {
        heardAt = now;
    }

    boolean isSilentFor(Duration time, Duration now) {
        return now.minus(heardAt).compareTo(time) >= 0;
    }

    /** Starts the handshake, once. */
    void start(InetSocketAddress endpoint) {
        if (!hasStarted) {
            hasStarted = true;
            newEndpoint = Optional.of(endpoint);
        }
    }

    /** Adds the change that the kernel needs, if any. The passive end stays quiet until the handshake. */
    void reconcile(InetAddress address, Actions actions) {
        List<IpPrefix> allowed = List.of(IpPrefix.host(address));
        Duration keepalive = hasStarted || isUp() ? KEEPALIVE : Duration.ZERO;
        if (state == null
                || newEndpoint.isPresent()
                || !state.settings().allowed().equals(allowed)
                || !state.settings().keepalive().equals(keepalive)) {
            actions.put().add(new WireGuardPeer(key, allowed, newEndpoint, keepalive));
            newEndpoint = Optional.empty();
        }
    }
}
