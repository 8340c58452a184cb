package io.fastdp.netlink.conntrack;

import io.fastdp.netlink.NetfilterMessage;
import io.fastdp.netlink.NetlinkMessage;
import java.util.List;

/**
 * The packets that connection tracking has dropped in a network namespace. Immutable.
 *
 * @param packets all of them; most causes but a full table are rare
 * @param insertFailed those whose connection clashed with one that was created at the same time
 */
public record ConntrackDrops(long packets, long insertFailed) {
    /** {@code IPCTNL_MSG_CT_GET_STATS_CPU}. */
    static final int GET = NetfilterMessage.type(1, 4);

    private static final int CTA_STATS_INSERT_FAILED = 9;
    private static final int CTA_STATS_DROP = 10;

    static ConntrackDrops read(List<NetlinkMessage> perProcessor) {
        return new ConntrackDrops(sum(perProcessor, CTA_STATS_DROP), sum(perProcessor, CTA_STATS_INSERT_FAILED));
    }

    private static long sum(List<NetlinkMessage> messages, int attribute) {
        return messages.stream()
                .map(each -> NetfilterMessage.attributes(each.payload()))
                .mapToLong(from -> from.seek(attribute) ? Integer.toUnsignedLong(from.be32()) : 0)
                .sum();
    }
}
