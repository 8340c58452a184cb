package io.fastdp.sleeve.path;

import io.fastdp.sleeve.wire.SpecialFrame;

/**
 * An action that a {@link SleevePath} asks its caller to carry out, such as sending a heartbeat or reporting a new MTU.
 * Immutable.
 */
public sealed interface PathEffect {
    /** Sends a control frame to the remote peer, on the channel that {@link SpecialFrame#dontFragment} says. */
    record SendSpecial(SpecialFrame frame) implements PathEffect {}

    /** Sends a message over the mesh connection. */
    record SendControl(ControlMessage message) implements PathEffect {}

    /** The path carries frames. */
    record Establish() implements PathEffect {}

    /** The path has failed permanently. */
    record Fail(String reason) implements PathEffect {}

    /** No probe of any size has been answered for seconds, so the path is broken if the remote runs. */
    record Unanswered() implements PathEffect {}

    /** A path MTU has been verified. */
    record MtuVerified(int mtu) implements PathEffect {}

    /** The remote has a new address, or its first known one. */
    record RemoteMoved(UdpAddress remote) implements PathEffect {}
}
