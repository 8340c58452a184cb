package io.fastdp.netlink.route;

import static io.fastdp.netlink.route.Rtnetlink.AF_INET;
import static io.fastdp.netlink.route.Rtnetlink.RTM_DELROUTE;
import static io.fastdp.netlink.route.Rtnetlink.RTM_DELRULE;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETROUTE;
import static io.fastdp.netlink.route.Rtnetlink.RTM_GETRULE;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWROUTE;
import static io.fastdp.netlink.route.Rtnetlink.RTM_NEWRULE;

import io.fastdp.netlink.AttributeWriter;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.TableSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * Reads and changes routes and policy routing rules, like {@code ip route} and {@code ip rule}. Thread-safe; see
 * {@link RouteNetlink}.
 */
public final class Routes {
    /** The errors with which the kernel reports that it would drop a packet. */
    private static final Errno[] REFUSALS = {
        Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.ESRCH, Errno.EACCES, Errno.EINVAL, Errno.EXDEV
    };

    private final TableSocket socket;

    Routes(TableSocket socket) {
        this.socket = socket;
    }

    /** IPv4 routes of the main table. */
    public List<Route> list() throws NetlinkException {
        return list(AF_INET);
    }

    /** IPv6 routes of the main table. */
    public List<Route> listIpv6() throws NetlinkException {
        // A kernel without IPv6 answers with the routes of all other families.
        return list(Rtnetlink.AF_INET6).stream()
                .filter(route -> route.destination().isIpv6())
                .toList();
    }

    private List<Route> list(int family) throws NetlinkException {
        var query = new TableSocket.Query<>("list routes", RTM_GETROUTE, RTM_NEWROUTE, RouteCodec::read);
        return socket.dump(query, RouteCodec.list(family)).stream()
                .filter(route -> route.table() == Route.MAIN_TABLE)
                .toList();
    }

    /**
     * Adds a route.
     *
     * @return false if there is already a route to that destination, even a different one
     */
    public boolean add(Route route) throws NetlinkException {
        String operation = "add route to " + route.destination();
        return socket.add(operation, RTM_NEWROUTE, RouteCodec.write(route));
    }

    /** Adds a route with further attributes. Returns false if its table has one with that destination and metric. */
    public boolean add(Route route, RouteOptions options) throws NetlinkException {
        String operation = "add route to " + route.destination();
        return socket.add(operation, RTM_NEWROUTE, RouteCodec.write(route, options));
    }

    /** Adds the route, or replaces one to the same destination. */
    public void replace(Route route) throws NetlinkException {
        String operation = "replace route to " + route.destination();
        socket.replace(operation, RTM_NEWROUTE, RouteCodec.write(route));
    }

    /** Adds a route with further attributes, or replaces one with the same destination and metric. */
    public void replace(Route route, RouteOptions options) throws NetlinkException {
        String operation = "replace route to " + route.destination();
        socket.replace(operation, RTM_NEWROUTE, RouteCodec.write(route, options));
    }

    /** Adds the route with a metric, or replaces one with the same destination and metric. */
    public void replace(Route route, int metric) throws NetlinkException {
        socket.replace(
                "replace route to " + route.destination(),
                RTM_NEWROUTE,
                RouteCodec.write(route).u32(Rtnetlink.RTA_PRIORITY, metric));
    }

    /** Deletes the route that also has this route's protocol and scope, and this metric; returns whether it existed. */
    public boolean delete(Route route, int metric) throws NetlinkException {
        return socket.delete(
                "delete route to " + route.destination(),
                RTM_DELROUTE,
                RouteCodec.write(route).u32(Rtnetlink.RTA_PRIORITY, metric),
                Errno.ESRCH);
    }

    /**
     * Deletes a route.
     *
     * @return false if there is no such route
     */
    public boolean delete(Route route) throws NetlinkException {
        String operation = "delete route to " + route.destination();
        return socket.delete(operation, RTM_DELROUTE, RouteCodec.delete(route), Errno.ESRCH);
    }

    /** The unicast routes of one table, for one IP version. A route with several next hops has no link. */
    public List<Route> inTable(int table, boolean ipv6) throws NetlinkException {
        var query =
                new TableSocket.Query<>("list routing table " + table, RTM_GETROUTE, RTM_NEWROUTE, RouteCodec::read);
        AttributeWriter filter =
                RouteCodec.list(ipv6 ? Rtnetlink.AF_INET6 : AF_INET).u32(Rtnetlink.RTA_TABLE, table);
        // ENOENT says that the table has never had a route. Kernels before 4.20 ignore the filter.
        return socket.dump(query, filter, Errno.ENOENT).stream()
                .filter(route -> route.table() == table && route.destination().isIpv6() == ipv6)
                .toList();
    }

    /** How the kernel would reach the address now; empty if it cannot. */
    public Optional<RoutePath> routeTo(InetAddress destination) throws NetlinkException {
        var query = new TableSocket.Query<>(
                "resolve route to " + destination.getHostAddress(),
                RTM_GETROUTE,
                RTM_NEWROUTE,
                payload -> Optional.of(RouteCodec.readPath(payload)));
        Errno[] noRoute = {Errno.ENETUNREACH, Errno.EHOSTUNREACH, Errno.ESRCH};
        return socket.get(query, RouteCodec.ask(RouteQuestion.to(destination)), noRoute);
    }

    /** What the kernel would do with a packet now; changes nothing. */
    public RouteAnswer ask(RouteQuestion question) throws NetlinkException {
        String operation = "resolve route to " + question.destination().getHostAddress();
        try {
            var query = new TableSocket.Query<>(
                    operation, RTM_GETROUTE, RTM_NEWROUTE, payload -> Optional.of(RouteCodec.readAnswer(payload)));
            return socket.get(query, RouteCodec.ask(question))
                    .orElseThrow(() -> new NetlinkException(operation, Errno.EPROTO));
        } catch (NetlinkException e) {
            if (e.is(REFUSALS)) {
                return RouteAnswer.refused(e.errno());
            }
            throw e;
        }
    }

    /** The routes of all types and tables, for the IP version of the given address. */
    public List<RouteEntry> entries(InetAddress version) throws NetlinkException {
        var query = new TableSocket.Query<>("list all routes", RTM_GETROUTE, RTM_NEWROUTE, RouteCodec::readEntry);
        return socket.dump(query, RouteCodec.list(AddressCodec.family(version)));
    }

    /** The rules of policy routing in their order, of the version of IP that an address has. */
    public List<RoutingRule> rules(InetAddress version) throws NetlinkException {
        var query = new TableSocket.Query<>(
                "list routing rules", RTM_GETRULE, RTM_NEWRULE, payload -> Optional.of(RuleReader.read(payload)));
        return socket.dump(query, RouteCodec.list(AddressCodec.family(version)));
    }

    /**
     * Adds a rule that looks up packets from a network in a table.
     *
     * @return false if the rule exists
     * @throws NetlinkException EOPNOTSUPP or EAFNOSUPPORT if the kernel has no policy routing
     */
    public boolean addSourceRule(int priority, IpPrefix from, int table) throws NetlinkException {
        return socket.add("add routing rule from " + from, RTM_NEWRULE, RouteCodec.sourceRule(priority, from, table));
    }

    /**
     * Adds a rule that looks up marked packets in a table.
     *
     * @return false if the rule exists
     */
    public boolean add(MarkRule rule) throws NetlinkException {
        String operation = "add routing rule " + rule.priority();
        return socket.add(operation, RTM_NEWRULE, RouteCodec.markRule(rule));
    }

    /** Deletes a rule for marked packets; returns whether it existed. */
    public boolean delete(MarkRule rule) throws NetlinkException {
        String operation = "delete routing rule " + rule.priority();
        return socket.delete(operation, RTM_DELRULE, RouteCodec.markRule(rule), Errno.ENOENT);
    }

    /** Adds a rule for this host's own packets, with an origin ({@code RTPROT_*}). Returns false if it exists. */
    public boolean add(DestinationRule rule, int protocol) throws NetlinkException {
        String operation = "add routing rule to " + rule.to();
        return socket.add(
                operation, RTM_NEWRULE, RouteCodec.destinationRule(rule).u8(Rtnetlink.FRA_PROTOCOL, protocol));
    }

    /** Deletes a rule for this host's own packets; returns whether it existed. */
    public boolean delete(DestinationRule rule) throws NetlinkException {
        String operation = "delete routing rule to " + rule.to();
        return socket.delete(operation, RTM_DELRULE, RouteCodec.destinationRule(rule), Errno.ENOENT);
    }

    /** Adds or replaces a route of the type {@code unreachable}, with this origin ({@code RTPROT_*}). */
    public void replaceUnreachable(IpPrefix destination, int table, int metric, int protocol) throws NetlinkException {
        socket.replace(
                "replace unreachable route to " + destination,
                RTM_NEWROUTE,
                RouteCodec.unreachable(destination, table, metric, protocol));
    }

    /** Deletes a route of the type {@code unreachable}; returns whether it existed. */
    public boolean deleteUnreachable(IpPrefix destination, int table, int metric) throws NetlinkException {
        return socket.delete(
                "delete unreachable route to " + destination,
                RTM_DELROUTE,
                RouteCodec.unreachable(destination, table, metric, 0),
                Errno.ESRCH);
    }

    /** Deletes a rule that {@link #addSourceRule} has added; returns whether it existed. */
    public boolean deleteSourceRule(int priority, IpPrefix from, int table) throws NetlinkException {
        return socket.delete(
                "delete routing rule from " + from,
                RTM_DELRULE,
                RouteCodec.sourceRule(priority, from, table),
                Errno.ENOENT);
    }
}
