package io.fastdp.diagnostics.packetpath;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteEntry;
import io.fastdp.netlink.route.RouteEntry.Kind;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that the host's routes and firewall let traffic pass in both directions between pods, this host, other nodes
 * and external networks. It queries the kernel and sends no packets. Confined to one thread.
 */
public final class ReachabilityCheck {
    /**
     * Documentation addresses (RFC 5737, 3849), which only a default route matches. There are several because some
     * hosts reject one or another.
     */
    private static final List<InetAddress> OUTSIDE = Stream.of(
                    "198.51.100.7", "203.0.113.7", "192.0.2.7", "2001:db8:7::7", "3fff:7::7")
            .map(InetAddresses::forString)
            .toList();

    /** The maximum number of pod addresses that are looked up. */
    private static final int MAX_PODS = 200;

    private final RouteNetlink route;
    private final HostRoutes routes;
    private final Link bridge;
    private final Optional<FirewallSimulator> filter;
    private final Set<InetAddress> own = new HashSet<>();
    private final List<Blockage> blockages = new ArrayList<>();

    private ReachabilityCheck(RouteNetlink route, HostRoutes routes, Link bridge, Optional<FirewallSimulator> filter) {
        this.route = route;
        this.routes = routes;
        this.bridge = bridge;
        this.filter = filter;
    }

    /** The traffic that a fault affects. */
    public enum Effect {
        PODS("containers do not reach other networks"),
        REPLIES("containers get no replies from other networks"),
        HOST("this host does not reach all containers"),
        PEER("that node is unreachable");

        private final String text;

        Effect(String text) {
            this.text = text;
        }

        public String text() {
            return text;
        }
    }

    /** A fault, and the traffic that it affects. */
    public record Blockage(HostFault fault, Effect effect) {}

    /**
     * Checks the paths through the bridge. Nothing is routed, and so nothing is reported, unless the bridge is up and
     * has an address.
     *
     * @param ipv6 whether to check IPv6 rather than IPv4
     * @param peers the addresses of other nodes in that IP family
     * @param filter the host's firewall, if it is to be checked, too
     * @param root the root of the host's file system
     */
    public static List<Blockage> check(
            RouteNetlink route,
            String bridge,
            boolean ipv6,
            List<InetAddress> peers,
            Optional<FirewallSimulator> filter,
            Path root)
            throws IOException {
        Optional<Link> link = route.links().get(bridge).filter(Link::isUp);
        List<IpPrefix> networks = link.isEmpty()
                ? List.of()
                : route.addresses().of(link.get().index()).stream()
                        .map(each -> each.prefix())
                        .filter(prefix -> ipv6 ? Ipv6Range.ipv4Of(prefix).isPresent() : !prefix.isIpv6())
                        .toList();
        if (networks.isEmpty()) {
            return List.of();
        }
        HostRoutes routes = new HostRoutes(route, route.links().list(), root);
        ReachabilityCheck check = new ReachabilityCheck(route, routes, link.get(), filter);
        check.check(networks, peers);
        return check.blockages;
    }

    private void check(List<IpPrefix> networks, List<InetAddress> peers) throws IOException {
        networks.forEach(prefix -> own.add(prefix.address()));
        List<InetAddress> pods = pods(networks);
        for (InetAddress pod : pods) {
            add(Effect.HOST, routes.misrouting(RouteQuestion.to(pod), bridge));
        }
        if (pods.isEmpty()) {
            return; // another route covers the whole range
        }
        InetAddress pod = pods.get(0);
        Set<LinkIndex> uplinks = new HashSet<>();
        for (InetAddress peer : peers) {
            if (routes.lookUp(RouteQuestion.to(peer)).refusal().isPresent()) {
                add(Effect.PEER, routes.refusal(RouteQuestion.to(peer)));
            } else {
                checkRoundTrip(pod, peer, uplinks);
            }
        }
        List<InetAddress> others =
                OUTSIDE.stream().filter(pod.getClass()::isInstance).toList();
        Optional<InetAddress> outside = others.stream().filter(this::isReached).findFirst();
        if (outside.isPresent()) {
            checkRoundTrip(pod, outside.get(), uplinks);
        } else {
            // A host may deliberately have no external route. Disabled forwarding is still reported.
            RouteQuestion question = RouteQuestion.incoming(bridge.index(), pod, others.get(0));
            Optional<HostFault> setting = pod instanceof Inet6Address
                    ? routes.ipv6ForwardingOff(pod)
                    : routes.refusal(question).filter(HostFault::isSetting);
            add(Effect.PODS, setting.isPresent() ? setting : routes.unusedDefault(question));
        }
    }

    private boolean isReached(InetAddress outside) {
        try {
            return routes.lookUp(RouteQuestion.to(outside)).refusal().isEmpty();
        } catch (NetlinkException e) {
            return false;
        }
    }

    /** Checks the path from a pod to an external address, and the return path through the same uplink. */
    private void checkRoundTrip(InetAddress pod, InetAddress outside, Set<LinkIndex> uplinks) throws IOException {
        RouteQuestion there = RouteQuestion.incoming(bridge.index(), pod, outside);
        Optional<HostFault> refusal = routes.refusal(there);
        add(Effect.PODS, refusal);
        RouteAnswer answer = routes.lookUp(there);
        boolean leaves = refusal.isEmpty() && !answer.isLocal() && !routes.isPartOf(bridge, answer.link());
        if (leaves && uplinks.add(answer.link())) {
            add(Effect.REPLIES, routes.misrouting(RouteQuestion.incoming(answer.link(), outside, pod), bridge));
            String uplink = route.links().get(answer.link()).map(Link::name).orElse("");
            add(Effect.PODS, refused(pod, outside, bridge.name(), uplink, false));
            add(Effect.REPLIES, refused(outside, pod, uplink, bridge.name(), true));
        }
    }

    /** Returns the firewall rule that refuses this traffic on every port, if any. */
    private Optional<HostFault> refused(InetAddress from, InetAddress to, String in, String out, boolean isReply) {
        SyntheticPacket packet = new SyntheticPacket(
                from, to, IpProtocols.TCP, SyntheticPacket.ANY_PORT, in, out, false, own, isReply, false);
        return filter.flatMap(rules -> isReply ? rules.ofExternalReply(packet) : rules.ofForwarded(packet))
                .map(refusal -> refusal.toFault(bridge.name()));
    }

    /** Records each fault once. Of the pods to which the host has no route, only the first is reported. */
    private void add(Effect effect, Optional<HostFault> obstacle) {
        obstacle.filter(found -> blockages.stream()
                        .noneMatch(blockage -> blockage.fault().equals(found)
                                || (effect == Effect.HOST
                                        && blockage.effect() == effect
                                        && found.name().equals(HostFault.HOST))))
                .ifPresent(found -> blockages.add(new Blockage(found, effect)));
    }

    /**
     * Returns the addresses to check: those of pods in the bridge's neighbour table, and samples from ranges that
     * another routing table may divert. Overlaps in the main table are left to the check of the address range.
     */
    private List<InetAddress> pods(List<IpPrefix> networks) throws IOException {
        List<RouteEntry> others = routes.entries(networks.get(0).address()).stream()
                .filter(entry -> entry.link()
                        .filter(link -> routes.isPartOf(bridge, link))
                        .isEmpty())
                .filter(entry -> networks.stream()
                        .anyMatch(network ->
                                network.length() <= entry.destination().length()))
                .toList();
        Stream<InetAddress> known =
                route.neighbours().of(bridge.index()).stream().map(Neighbour::address);
        Stream<InetAddress> within = others.stream().map(entry -> host(entry.destination(), 2));
        Stream<InetAddress> any = networks.stream().flatMap(network -> Stream.of(host(network, 2), host(network, 3)));
        return Stream.of(known, within, any)
                .flatMap(all -> all)
                .filter(address -> networks.stream().anyMatch(network -> network.contains(address)))
                .filter(address -> !own.contains(address))
                .filter(address -> others.stream()
                        .filter(entry -> entry.table() == Route.MAIN_TABLE && entry.kind() == Kind.UNICAST)
                        .noneMatch(entry -> entry.destination().contains(address)))
                .distinct()
                .limit(MAX_PODS)
                .toList();
    }

    /** Returns the address with this host number in a network. */
    private static InetAddress host(IpPrefix network, int number) {
        byte[] octets = network.network().getAddress();
        if (network.length() < octets.length * Byte.SIZE - 2) {
            octets[octets.length - 1] += (byte) number;
        }
        return IpAddresses.of(octets);
    }
}
