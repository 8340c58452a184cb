package io.fastdp.controller.shares;

import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Multiset;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/**
 * The containers that have exceeded their share of the conntrack table. Each is identified by its bridge port, because
 * another container can get its address between two checks.
 *
 * @param addressesByPort the addresses that the containers had when their connections were counted
 */
record ConntrackOffenders(ImmutableSetMultimap<LinkIndex, InetAddress> addressesByPort) {
    static final ConntrackOffenders NONE = new ConntrackOffenders(ImmutableSetMultimap.of());

    /**
     * Selects the containers that have opened more connections than the share allows.
     *
     * @param opened the source address of each connection
     */
    static ConntrackOffenders among(List<Attachment> containers, Multiset<InetAddress> opened, long share) {
        return new ConntrackOffenders(byPort(containers.stream()
                .filter(each -> each.addressesWithGuest().stream()
                                .mapToLong(opened::count)
                                .sum()
                        > share)
                .toList()));
    }

    /** Keeps the addresses that are still on the same port. */
    ConntrackOffenders stillAmong(List<Attachment> containers) {
        return new ConntrackOffenders(ImmutableSetMultimap.copyOf(
                Multimaps.filterEntries(addressesByPort, byPort(containers).entries()::contains)));
    }

    Set<InetAddress> addresses() {
        return Set.copyOf(addressesByPort.values());
    }

    private static ImmutableSetMultimap<LinkIndex, InetAddress> byPort(List<Attachment> containers) {
        return containers.stream()
                .collect(ImmutableSetMultimap.flatteningToImmutableSetMultimap(
                        Attachment::hostIndex, each -> each.addressesWithGuest().stream()));
    }
}
