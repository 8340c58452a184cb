package io.fastdp.netlink.xfrm;

import java.time.Duration;

/**
 * The lifetime limits of an IPsec security association. At a soft limit the kernel sends a notification
 * to its subscribers; at a hard limit it also deletes the association. 0 means no limit.
 *
 * @param softPackets the number of packets after which the kernel sends the notification
 * @param hardPackets the number of packets after which the kernel deletes the association
 * @param softAge the age of the association at which the kernel sends the notification, in whole seconds
 * @param hardAge the age at which the kernel deletes the association, in whole seconds
 */
public record Limits(long softPackets, long hardPackets, Duration softAge, Duration hardAge) {
    /** It lasts until it is deleted. */
    public static final Limits NONE = new Limits(0, 0, Duration.ZERO, Duration.ZERO);
}
