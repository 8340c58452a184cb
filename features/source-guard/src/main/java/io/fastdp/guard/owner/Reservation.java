package io.fastdp.guard.owner;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.netlink.route.LinkIndex;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Addresses that containers may not claim even while they have no owner. Immutable.
 *
 * @param ranges at most one of each kind of address
 * @param exceptions the parts that some ports may claim all the same
 */
public record Reservation(List<Range<Address>> ranges, Map<LinkIndex, List<Range<Address>>> exceptions) {
    public static final Reservation NONE = new Reservation(List.of(), Map.of());

    /** Reserves IPv4 networks, together with the MAC and IPv6 addresses that are derived from them. */
    public static Reservation of(Cidr range, Map<LinkIndex, List<Cidr>> exceptions, Optional<Ipv6Range> ipv6) {
        return new Reservation(
                withDerived(List.of(range), ipv6),
                Map.copyOf(Maps.transformValues(exceptions, networks -> withDerived(networks, ipv6))));
    }

    private static List<Range<Address>> withDerived(List<Cidr> networks, Optional<Ipv6Range> ipv6) {
        List<Range<Address>> all = new ArrayList<>();
        for (Span each : Spans.join(networks.stream().map(Span::of).toList())) {
            Inet4Address first = Ipv4.ofLong(each.start());
            Inet4Address last = Ipv4.ofLong(each.end() - 1);
            all.add(Range.closed(Address.of(first), Address.of(last)));
            all.add(Range.closed(Address.of(Attachment.macOf(first)), Address.of(Attachment.macOf(last))));
            ipv6.ifPresent(
                    range -> all.add(Range.closed(Address.of(range.derive(first)), Address.of(range.derive(last)))));
        }
        return List.copyOf(all);
    }

    boolean refuses(LinkIndex port, Address address) {
        return ranges.stream().anyMatch(each -> each.contains(address))
                && exceptions.getOrDefault(port, List.of()).stream().noneMatch(each -> each.contains(address));
    }
}
