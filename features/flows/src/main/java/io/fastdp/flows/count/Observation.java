package io.fastdp.flows.count;

import io.fastdp.netlink.IpProtocols;
import io.fastdp.policy.AttemptedConnection;
import java.net.InetAddress;

/**
 * The connections with the same addresses, port and outcome that the kernel has counted between two reads. Immutable.
 *
 * @param count the number of connections; 0 reports that an older connection is still open
 * @param all an interval within which all of these connections began
 * @param last an interval within which the last of them began
 */
public record Observation(
        AttemptedConnection connection, boolean isBlocked, long count, Interval all, Interval last, Origin origin) {
    /** Where connections come from. */
    public enum Origin {
        /** A container, or another host. */
        NETWORK,
        /** A program in this host's own network namespace. */
        HOST,
        /** Such a program that runs as root and has connected straight to a container's TCP port, as the kubelet does. */
        POSSIBLE_PROBE
    }

    public Observation(AttemptedConnection connection, boolean isBlocked, long count, Interval all, Interval last) {
        this(connection, isBlocked, count, all, last, Origin.NETWORK);
    }

    /** Whether the kernel has counted these as connections of this host, whose keys have no source address. */
    public boolean lacksSource() {
        return connection.source().isAnyLocalAddress();
    }

    /** Completes an observation that {@linkplain #lacksSource lacks its source} with this host's bridge address. */
    public Observation fromHost(InetAddress bridge) {
        boolean mayBeProbe = connection.protocol() == CountingRules.POSSIBLE_PROBE;
        var complete = new AttemptedConnection(
                bridge,
                connection.destination(),
                mayBeProbe ? IpProtocols.TCP : connection.protocol(),
                connection.port());
        return new Observation(complete, isBlocked, count, all, last, mayBeProbe ? Origin.POSSIBLE_PROBE : Origin.HOST);
    }
}
