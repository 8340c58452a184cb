package io.fastdp.policy.table;

import com.google.common.collect.Comparators;
import com.google.common.net.InetAddresses;
import com.google.common.primitives.Ints;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Union and subtraction of inclusive address or port ranges. Results are sorted, disjoint and not adjacent, as nftables
 * interval sets need them. Stateless.
 */
public final class Ranges {
    /** An inclusive range of keys of equal length. */
    public record Range(FieldValue first, FieldValue last) {
        /** All addresses of a network. */
        public static Range of(IpPrefix network) {
            return new Range(FieldValue.address(network.network()), FieldValue.address(network.last()));
        }

        public static Range of(InetAddress address) {
            FieldValue key = FieldValue.address(address);
            return new Range(key, key);
        }

        /** The IP version of this range of addresses. */
        public IpVersion family() {
            return first.ipVersion();
        }

        /** Whether this range of addresses contains an address, which may be of either IP version. */
        public boolean contains(FieldValue address) {
            return first.ipVersion() == address.ipVersion()
                    && first.compareTo(address) <= 0
                    && address.compareTo(last) <= 0;
        }
    }

    private Ranges() {}

    /** All keys that are in any of these. */
    public static List<Range> union(Collection<Range> any) {
        List<Range> sorted = new ArrayList<>(any);
        sorted.sort(Comparator.comparing(Range::first));
        List<Range> union = new ArrayList<>();
        for (Range each : sorted) {
            if (union.isEmpty() || hasGap(each.first(), union.getLast().last())) {
                union.add(each);
            } else {
                Range before = union.removeLast();
                union.add(new Range(before.first(), Comparators.max(before.last(), each.last())));
            }
        }
        return union;
    }

    /** Whether there is a key between the end of one range and the beginning of a later one. */
    private static boolean hasGap(FieldValue first, FieldValue last) {
        return first.compareTo(last) > 0 && !first.equals(last.next());
    }

    /** All keys of a range that are in none of the others. */
    public static List<Range> without(Range range, Collection<Range> others) {
        List<Range> left = new ArrayList<>();
        FieldValue from = range.first();
        for (Range hole : union(others)) {
            if (hole.last().compareTo(from) < 0) {
                continue;
            }
            if (hole.first().compareTo(range.last()) > 0) {
                break;
            }
            if (hole.first().compareTo(from) > 0) {
                left.add(new Range(from, hole.first().previous()));
            }
            if (hole.last().compareTo(range.last()) >= 0) {
                return left;
            }
            from = hole.last().next();
        }
        left.add(new Range(from, range.last()));
        return left;
    }

    /** The smallest network that contains these IPv4 addresses, of which there must be at least one. */
    public static IpPrefix enclosing(Collection<FieldValue> addresses) {
        int first = Ints.fromByteArray(Collections.min(addresses).octets());
        int last = Ints.fromByteArray(Collections.max(addresses).octets());
        return new IpPrefix(InetAddresses.fromInteger(first), Integer.numberOfLeadingZeros(first ^ last)).subnet();
    }
}
