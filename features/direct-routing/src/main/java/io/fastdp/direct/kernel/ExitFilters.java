package io.fastdp.direct.kernel;

import com.google.common.collect.Maps;
import io.fastdp.direct.path.Segment;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Redirects.Redirect;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Maintains the tc filters of {@link ExitHook#POSTROUTING}. Each redirects the frames that have a card's MAC address as
 * their source from an exit to that card. Not thread-safe.
 */
final class ExitFilters {
    /** The priority of the first card's filter. */
    private static final int FIRST = 6783;

    private static final int MAX_CARDS = 256;

    private final RouteNetlink route;
    private List<Segment> cards = List.of();

    ExitFilters(RouteNetlink route) {
        this.route = route;
    }

    /** Gives each exit the filters that it lacks. The kernel does not list a filter's address, so new cards replace all. */
    void reconcile(Devices devices) throws NetlinkException {
        List<Segment> wanted = devices.sendingCards(ExitHook.POSTROUTING);
        Map<Integer, Redirect> filters = new HashMap<>();
        wanted.forEach(card -> filters.put(FIRST + filters.size(), new Redirect(card.link(), false)));
        for (LinkIndex exit : devices.exits().keySet()) {
            NetlinkCalls.Action replace = () -> {
                if (!wanted.equals(cards) || !installed(route, exit).equals(filters)) {
                    remove(route, exit);
                    for (int i = 0; i < wanted.size(); i++) {
                        Segment card = wanted.get(i);
                        route.redirects().addOutgoing(exit, FIRST + i, card.mac(), card.link());
                    }
                }
            };
            NetlinkCalls.attempt(replace, Errno.ENODEV);
        }
        cards = wanted;
    }

    private static Map<Integer, Redirect> installed(RouteNetlink route, LinkIndex exit) throws NetlinkException {
        return Maps.filterKeys(
                route.redirects().ofOutgoing(exit), priority -> priority >= FIRST && priority < FIRST + MAX_CARDS);
    }

    static void remove(RouteNetlink route, LinkIndex exit) throws NetlinkException {
        for (int priority : installed(route, exit).keySet()) {
            route.redirects().deleteOutgoing(exit, priority);
        }
    }
}
