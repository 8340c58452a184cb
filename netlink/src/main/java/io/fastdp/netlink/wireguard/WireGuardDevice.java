package io.fastdp.netlink.wireguard;

import java.util.Map;
import java.util.Optional;

/**
 * The state of a WireGuard device, without its secrets. Immutable.
 *
 * @param publicKey absent until the device has a private key
 * @param port the UDP port on which it listens and from which it sends
 */
public record WireGuardDevice(Optional<WireGuardKey> publicKey, int port, Map<WireGuardKey, PeerState> peers) {
    public WireGuardDevice {
        peers = Map.copyOf(peers);
    }

    /**
     * A peer as the kernel has it.
     *
     * @param hasHandshake whether a handshake has been completed since the peer was added
     * @param receivedBytes counts all authentic packets, including handshakes and keepalives
     */
    public record PeerState(WireGuardPeer settings, boolean hasHandshake, long receivedBytes) {}
}
