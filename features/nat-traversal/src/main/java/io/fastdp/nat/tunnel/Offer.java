package io.fastdp.nat.tunnel;

import io.fastdp.netlink.wireguard.WireGuardKey;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;

/**
 * One node's side of the negotiation with another. It is a state, so only the newest offer matters. The node with the
 * lower peer name is the <em>leader</em>, which decides on the attempts. Immutable.
 *
 * @param method the leader's decision; {@link Method#KEEP} in the follower's offer
 * @param attempt the number of the attempt for which the sender is ready, or 0
 * @param obstacle why the leader's last attempt has failed
 * @param endpoint where a third node sees the sender
 * @param observed where the sender sees the receiver, while their tunnel works
 * @param lan the sender's own endpoint, if the two nodes share a public address
 */
public record Offer(
        Settings settings,
        Need need,
        Method method,
        long attempt,
        Obstacle obstacle,
        Optional<InetSocketAddress> endpoint,
        Optional<InetSocketAddress> observed,
        Optional<InetSocketAddress> lan) {

    /**
     * A node's WireGuard device.
     *
     * @param range the first address of the tunnel range
     */
    public record Settings(WireGuardKey key, InetAddress range, int port) {}

    /** What the sender wants a tunnel for, in ascending order. Offers carry the ordinal. */
    public enum Need {
        NONE,
        /** The receiver is to report the sender's public endpoint. */
        INTRODUCTION,
        /** The mesh connection is to run inside the tunnel. */
        CONNECTION
    }

    /**
     * How the tunnel is made. Only one end starts the handshake, because WireGuard loses two that cross. Offers carry
     * the ordinal.
     */
    public enum Method {
        /** Both ends remove the tunnel. */
        NONE,
        /** Both ends leave the tunnel as it is. */
        KEEP,
        /** The leader sends to the address of their mesh connection, or else to the usual port at the public address. */
        LEADER_DIALS,
        FOLLOWER_DIALS,
        /** The follower opens its router, and the leader then sends to the follower's public endpoint. */
        LEADER_PUNCHES,
        FOLLOWER_PUNCHES,
        /** The same between the endpoints on the LAN, to pass the hosts' firewalls. */
        LEADER_PUNCHES_ON_LAN;

        boolean isAttempt() {
            return this != NONE && this != KEEP;
        }

        boolean punches() {
            return this == LEADER_PUNCHES || this == FOLLOWER_PUNCHES || this == LEADER_PUNCHES_ON_LAN;
        }

        boolean isStartedByLeader() {
            return this == LEADER_DIALS || this == LEADER_PUNCHES || this == LEADER_PUNCHES_ON_LAN;
        }
    }
}
