package io.fastdp.direct.kernel;

import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Lets direct IPv4 packets pass the kernel's reverse path filter ({@code rp_filter}). The filter ignores a packet's
 * mark, and so the routes of direct routing, unless {@code src_valid_mark} is on. That setting can disturb transparent
 * proxies, so it is turned on only for interfaces that need it. Stateless.
 */
final class ReversePathFilter {
    private static final int STRICT = 1;
    private static final String VALID_MARK = "src_valid_mark";

    private ReversePathFilter() {}

    /** Whether the filter would drop packets from some address of the range that arrive on this interface. */
    static boolean blocks(RouteNetlink route, Link link, IpPrefix range) throws IOException {
        int mode = effective(link, "rp_filter");
        if (mode == 0 || effective(link, VALID_MARK) != 0) {
            return false;
        }
        for (var end : List.of(range.network(), range.last())) {
            RouteAnswer back = route.routes().ask(RouteQuestion.to(end));
            // The kernel accepts a route over another interface only if this one has an address.
            boolean passes = back.link().equals(link.index())
                    || (mode != STRICT && back.refusal().isEmpty() && hasAddress(route, link));
            if (!passes) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasAddress(RouteNetlink route, Link link) throws IOException {
        return route.addresses().of(link.index()).stream()
                .anyMatch(each -> !each.prefix().isIpv6());
    }

    /** The kernel uses the higher of an interface's value and the value for all interfaces. */
    private static int effective(Link link, String setting) throws IOException {
        return Math.max(read("all", setting), read(link.name(), setting));
    }

    private static int read(String link, String setting) throws IOException {
        return Sysctl.read(path(link, setting)).map(Integer::parseInt).orElse(0);
    }

    private static String path(String link, String setting) {
        return "ipv4/conf/" + link + "/" + setting;
    }

    /** Turns {@code src_valid_mark} on or off, if the interface still exists. */
    static void useMark(RouteNetlink route, LinkIndex index, boolean on) throws IOException {
        Optional<Link> link = route.links().get(index);
        if (link.isPresent()) {
            Sysctl.ensure(path(link.get().name(), VALID_MARK), on ? 1 : 0);
        }
    }
}
