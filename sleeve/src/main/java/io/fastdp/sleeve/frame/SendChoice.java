package io.fastdp.sleeve.frame;

import io.fastdp.netlink.HeaderLengths;
import io.fastdp.sleeve.path.PathView;
import java.nio.ByteBuffer;

/**
 * The ways in which sleeve (the user-space UDP overlay) can treat an outgoing Ethernet frame. It may send the frame in
 * a UDP packet with or without the DF (don't fragment) bit, fragment the inner IP packet, answer with an ICMP error, or
 * drop the frame. {@link #of} chooses by the frame's size and DF bit and by the path MTU.
 */
public enum SendChoice {
    /** The frame is sent on the channel with DF. */
    DF_CHANNEL,
    /** The frame is sent on the channel without DF, where the IP stack fragments it if necessary. */
    OTHER_CHANNEL,
    /** The frame is split into {@link InnerFragments}, which are sent on the channel with DF. */
    FRAGMENT,
    /** Dropped, and answered with a {@link TooBigAnswer}. */
    ANSWER,
    /** Dropped. */
    DROP;

    /**
     * Chooses how to send a frame.
     *
     * @param frame in big-endian order
     * @param broadcast whether the frame goes to more than one peer
     */
    public static SendChoice of(ByteBuffer frame, int start, int length, PathView path, boolean broadcast) {
        if (!path.remote().isKnown()) {
            return DROP;
        }
        int ip = InnerIpv4.offset(frame, start, length);
        boolean dontFragment = ip > 0 && InnerIpv4.dontFragment(frame, start + ip);
        if (!dontFragment && (ip == 0 || path.fragmentsArrive())) {
            return OTHER_CHANNEL;
        }
        if (length <= path.mtu() + HeaderLengths.ETHERNET_HEADER) {
            return DF_CHANNEL;
        }
        if (!dontFragment) {
            return FRAGMENT;
        }
        return broadcast ? DROP : ANSWER;
    }

    /**
     * Like {@link #of}, but an oversized IPv6 packet is answered too, so that its sender does not depend on fragments.
     * On a path below the minimum MTU of IPv6 the IP stack fragments it.
     */
    public static SendChoice forEither(ByteBuffer frame, int start, int length, PathView path, boolean broadcast) {
        boolean answered = length > path.mtu() + HeaderLengths.ETHERNET_HEADER
                && !broadcast
                && path.mtu() >= InnerIpv6.MIN_MTU
                && InnerIpv6.isIn(frame, start, length);
        return answered ? ANSWER : of(frame, start, length, path, broadcast);
    }
}
