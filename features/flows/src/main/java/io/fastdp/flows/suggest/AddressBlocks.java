package io.fastdp.flows.suggest;

import com.google.common.collect.Multimaps;
import com.google.common.net.InetAddresses;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.route.IpPrefix;
import java.math.BigInteger;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Finds the narrowest CIDR blocks around a set of addresses. Pure. */
final class AddressBlocks {
    private AddressBlocks() {}

    /**
     * Returns one block for addresses that are close together, and several for ones that are far apart.
     *
     * @param avoided networks that no block may overlap
     */
    static List<IpPrefix> around(Collection<InetAddress> addresses, List<IpPrefix> avoided) {
        List<IpPrefix> blocks = new ArrayList<>();
        Multimaps.index(addresses, IpVersion::of)
                .asMap()
                .values()
                .forEach(all -> cover(List.copyOf(all), avoided, blocks));
        blocks.sort(Comparator.comparing(IpPrefix::network, IpAddresses.ORDER));
        return blocks;
    }

    private static void cover(List<InetAddress> addresses, List<IpPrefix> avoided, List<IpPrefix> blocks) {
        InetAddress first = addresses.get(0);
        BigInteger differing = addresses.stream()
                .map(each -> InetAddresses.toBigInteger(each).xor(InetAddresses.toBigInteger(first)))
                .reduce(BigInteger.ZERO, BigInteger::or);
        IpPrefix block = new IpPrefix(first, IpPrefix.host(first).length() - differing.bitLength()).subnet();
        boolean overlaps = avoided.stream().anyMatch(each -> each.contains(first) || block.contains(each.network()));
        if (differing.signum() == 0 || (block.length() >= shortestLength(first) && !overlaps)) {
            blocks.add(block);
        } else {
            Multimaps.index(addresses, each -> InetAddresses.toBigInteger(each).testBit(differing.bitLength() - 1))
                    .asMap()
                    .values()
                    .forEach(half -> cover(List.copyOf(half), avoided, blocks));
        }
    }

    /** A wider block would span several networks. Between public addresses, those would be other people's. */
    private static int shortestLength(InetAddress address) {
        if (address instanceof Inet6Address) {
            return 56;
        }
        return address.isSiteLocalAddress() ? 16 : 24;
    }
}
