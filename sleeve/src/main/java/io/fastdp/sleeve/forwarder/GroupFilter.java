package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableSet;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.EtherTypes;
import io.fastdp.netlink.HeaderLengths;
import io.fastdp.netlink.MacAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * The multicast addresses that sleeve, the user-space UDP overlay, sends to each neighbour. Lookups allocate nothing.
 * Immutable.
 */
final class GroupFilter {
    /** Applies to no frame. */
    static final GroupFilter NONE = new GroupFilter(new LongTable<>(0), mac -> false);

    private static final int ETHER_TYPE = 12;

    /** The addresses of one neighbour, as the caller gave them and as sorted numbers. */
    private static final class Wanted {
        private final ImmutableSet<MacAddress> given;
        private final long[] sorted;

        Wanted(ImmutableSet<MacAddress> given) {
            this.given = given;
            this.sorted = given.stream().mapToLong(MacAddress::toLong).sorted().toArray();
        }
    }

    private final LongTable<Wanted> byNeighbour;
    private final LongPredicate filterable;

    private GroupFilter(LongTable<Wanted> byNeighbour, LongPredicate filterable) {
        this.byNeighbour = byNeighbour;
        this.filterable = filterable;
    }

    /** The filter that replaces this one; unchanged parts are shared. */
    GroupFilter next(Map<PeerName, ImmutableSet<MacAddress>> wanted, LongPredicate nextFilterable) {
        LongTable<Wanted> next = new LongTable<>(wanted.size());
        wanted.forEach((neighbour, addresses) -> {
            Wanted before = byNeighbour.get(neighbour.value());
            next.put(
                    neighbour.value(),
                    before != null && before.given.equals(addresses) ? before : new Wanted(addresses));
        });
        return new GroupFilter(next, nextFilterable);
    }

    /** Whether a frame is an untagged IP packet to a filterable group address. */
    boolean appliesTo(ByteBuffer frame, int offset, int length) {
        if (length < HeaderLengths.ETHERNET_HEADER) {
            return false;
        }
        short etherType = frame.getShort(offset + ETHER_TYPE);
        long destination = MacField.destination(frame, offset);
        return (etherType == (short) EtherTypes.IPV4 || etherType == (short) EtherTypes.IPV6)
                && MacField.isGroup(destination)
                && filterable.test(destination);
    }

    /** Whether a neighbour is sent a frame to which the filter {@linkplain #appliesTo applies}. */
    boolean sends(long neighbour, long destination) {
        Wanted wanted = byNeighbour.get(neighbour);
        return wanted == null || Arrays.binarySearch(wanted.sorted, destination) >= 0;
    }
}
