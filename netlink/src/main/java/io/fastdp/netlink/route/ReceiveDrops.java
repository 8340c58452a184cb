package io.fastdp.netlink.route;

import io.fastdp.netlink.AttributeReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.util.Optional;

/**
 * The frames that a link has lost on arrival. {@code /proc/net/dev} shows only the sum of the two counts.
 *
 * @param missed those for which the card's receive ring had no room
 * @param dropped those that the kernel has discarded, because a queue was full or it does not speak their protocol
 */
public record ReceiveDrops(Link link, long missed, long dropped) {
    /** Positions in {@code struct rtnl_link_stats64}. */
    private static final int RX_DROPPED = 6;

    private static final int RX_MISSED_ERRORS = 15;

    static Optional<ReceiveDrops> read(ByteBuffer payload) {
        Link link = LinkReader.read(payload.duplicate());
        AttributeReader all = LinkReader.attributes(payload);
        if (!all.seek(Rtnetlink.IFLA_STATS64) || all.length() < (RX_MISSED_ERRORS + 1) * Long.BYTES) {
            return Optional.empty();
        }
        LongBuffer counts = all.buffer().order(ByteOrder.nativeOrder()).asLongBuffer();
        return Optional.of(new ReceiveDrops(link, counts.get(RX_MISSED_ERRORS), counts.get(RX_DROPPED)));
    }
}
