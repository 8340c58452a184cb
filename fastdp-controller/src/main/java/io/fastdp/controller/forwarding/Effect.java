package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.plan.FlowPlanner;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.wire.Octets;
import io.fastdp.netlink.MacAddress;
import io.fastdp.odp.Action;
import java.util.List;

/**
 * A one-time action that the {@link ForwardingStateMachine} requests in response to an event, such as sending a heartbeat or logging a
 * line. Immutable. The kernel's flows are not effects but are derived from the state: see {@link FlowPlanner}.
 *
 * <p>A {@code long connection} is this node's handle of a connection.
 */
public sealed interface Effect {

    /**
     * Sends one frame through the datapath.
     *
     * @param frame the whole frame
     * @param actions what the datapath does with it; not empty
     */
    record SendFrame(MissedFrame frame, List<Action> actions) implements Effect {}

    /**
     * Sends a heartbeat, or several of different sizes.
     *
     * @param neighbour the connection at the time of sending
     * @param actions encapsulation and output
     * @param requestsCount whether to ask how many have arrived; Weave Net would log the unknown message
     */
    record SendHeartbeat(NeighbourConnection neighbour, List<Action> actions, boolean requestsCount)
            implements Effect {}

    /** Sends the control message that acknowledges heartbeats. */
    record Acknowledge(long connection) implements Effect {}

    /**
     * Tells the other end how many heartbeats have arrived since its last request.
     *
     * @param count 0 to 255
     */
    record ReportHeartbeats(long connection, int count) implements Effect {}

    /**
     * Reports a connection as established.
     *
     * @param peer the other end
     */
    record Establish(long connection, PeerId peer) implements Effect {}

    /**
     * Sends the control message from which the other end derives our key.
     *
     * @param offer nonce and SPI
     */
    record OfferKey(long connection, Octets offer) implements Effect {}

    /** Requests a new key, which arrives as {@link AgentEvent.KeyGenerated}. */
    record RenewKey(long connection) implements Effect {}

    /**
     * Ends a connection that cannot carry frames.
     *
     * @param reason shown to people
     */
    record Fail(long connection, String reason) implements Effect {}

    /**
     * Requests a VXLAN vport; it is reported as an event.
     *
     * @param udpPort its UDP port
     */
    record OpenVxlanPort(int udpPort) implements Effect {}

    /** Creates the vport to the bridge again, after another program removed it. */
    record OpenBridgePort() implements Effect {}

    /**
     * Removes the VXLAN vport of a UDP port that no neighbour uses.
     *
     * @param udpPort of the vport
     */
    record CloseVxlanPort(int udpPort) implements Effect {}

    /** Creates the vport to the sleeve thread again, after another program removed it. */
    record OpenSleevePort() implements Effect {}

    /**
     * Announces these endpoints in place of our earlier ones.
     *
     * @param local our endpoints
     */
    record Announce(ImmutableMap<MacAddress, LocalEndpoint> local) implements Effect {}

    /**
     * Logs the MTU that sleeve has verified, under the connection's name.
     *
     * @param mtu the largest frame, without Ethernet header
     */
    record LogMtu(long connection, int mtu) implements Effect {}

    /**
     * Logs a line.
     *
     * @param level its importance
     * @param text the line
     */
    record Log(Level level, String text) implements Effect {
        /** The importance of a line. */
        public enum Level {
            /** An operator may want to know. */
            INFO,
            /** The agent repaired or refused something. */
            WARN,
            /** An operator must act. */
            ERROR
        }
    }
}
