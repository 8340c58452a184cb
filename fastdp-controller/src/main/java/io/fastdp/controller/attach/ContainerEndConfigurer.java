package io.fastdp.controller.attach;

import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.Route;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Configures the container's end of a veth pair: sysctls, addresses and routes. Confined to one thread, which runs
 * inside the container's network namespace.
 */
public final class ContainerEndConfigurer {
    private static final int WAITS = 50;
    private static final long WAIT_NANOS = 1_000_000;

    /** {@code RT_TABLE_LOCAL}. */
    private static final int LOCAL_TABLE = 255;

    private final RouteNetlink inside;
    private final Link link;

    ContainerEndConfigurer(RouteNetlink inside, Link link) {
        this.inside = inside;
        this.link = link;
    }

    MacAddress mac() {
        return link.mac();
    }

    /** The IP addresses that the interface has now. */
    Set<InetAddress> addresses() throws NetlinkException {
        return addresses(inside, link).stream().map(IpPrefix::address).collect(Collectors.toSet());
    }

    /** Whether the bridge's port forwards frames from the container. */
    interface Readiness {
        boolean isReady() throws NetlinkException;
    }

    /**
     * Applies settings, adds the addresses, sets the link up, announces them, and adds routes last.
     *
     * @param added gets the addresses that are new, also if a later step fails
     */
    void configure(InterfaceRequest request, Readiness port, List<Cidr> added) throws IOException {
        InterfaceOptions options = request.options();
        LinkSettings.tuneArp(link.name());
        LinkSettings.refuseRouterAdvertisements(link.name());
        LinkSettings.announceAddresses(link.name());
        LinkSettings.promoteSecondaries(link.name());
        if (options.secondary()) {
            LinkSettings.useOwnAddressesOnly(link.name());
            LinkSettings.disableForwarding(link.name());
            OtherAddressFilter.ensure(NetlinkKernel.host(), List.of(link.index()));
        }
        if (options.mtu().isPresent() && options.mtu().getAsInt() != link.mtu()) {
            inside.links().setMtu(link.index(), options.mtu().getAsInt());
        }
        if (!options.ipv6().isEmpty()) {
            prepareIpv6(link.name(), options.mtu().orElse(link.mtu()));
        }
        for (Cidr each : options.ipv4() ? request.addresses() : List.<Cidr>of()) {
            if (inside.addresses().add(new InterfaceAddress(link.index(), each.prefix()))) {
                added.add(each);
            }
        }
        if (!link.isUp()) {
            inside.links().setUp(link.index());
        }
        for (IpPrefix each : options.ipv6()) {
            if (inside.addresses().addUnique(new InterfaceAddress(link.index(), each)) && !options.ipv4()) {
                Ipv6Range.ipv4Of(each).ifPresent(added::add);
            }
        }
        if (!added.isEmpty()) {
            announce(port);
        }

        for (PodRoute each : options.routes()) {
            // DHCP marks an on-link route with the unspecified address as its gateway (RFC 3442).
            if (each.gateway().isPresent() && !each.gateway().get().isAnyLocalAddress()) {
                addVia(each, each.gateway().get(), request);
            } else {
                add(new PodRoute(each.destination(), Optional.empty(), each.options()));
            }
        }
    }

    /**
     * Adds a route, without taking the gateway from another interface: the node reaches that one from the gateway's
     * address.
     */
    private void addVia(PodRoute wanted, InetAddress gateway, InterfaceRequest request) throws IOException {
        PodRoute toGateway = new PodRoute(IpPrefix.host(gateway), Optional.empty());
        RouteAnswer path = inside.routes().ask(RouteQuestion.to(gateway));
        boolean isOnAnotherLink = path.refusal().isEmpty()
                && !path.isLocal()
                && path.gateway().isEmpty()
                && !path.link().equals(link.index());
        if (!isOnAnotherLink) {
            if (!isOnLink(gateway, request)) {
                add(toGateway);
            }
            add(wanted);
        } else if (wanted.options().hasOwnTable()
                || wanted.options().metric() != 0
                || !hasRoute(wanted.destination())) {
            // The kernel chooses a route's interface by the route to its gateway, and only when it is added.
            boolean isTemporary = add(toGateway);
            try {
                add(wanted);
            } finally {
                if (isTemporary) {
                    inside.routes().delete(Route.onLink(toGateway.destination(), link.index()));
                }
            }
        }
    }

    private boolean hasRoute(IpPrefix destination) throws NetlinkException {
        return BridgeAddresses.routes(inside, destination.address()).stream()
                .anyMatch(route -> route.destination().equals(destination.subnet()));
    }

    /** Enables IPv6 on a link. Fails with a clear message where the kernel would fail without one. */
    static void prepareIpv6(String link, int mtu) throws BridgeException {
        if (mtu < Ipv6Range.MIN_MTU) {
            throw new BridgeException(
                    "IPv6 needs an MTU of " + Ipv6Range.MIN_MTU + " or more, and " + link + " has " + mtu);
        }
        if (!Sysctl.hasIpv6()) {
            throw new BridgeException(
                    "this kernel has no IPv6: start it without ipv6.disable=1, or leave --ipalloc-range6 blank");
        }
        LinkSettings.serveIpv6AtOnce(link);
    }

    private static boolean isOnLink(InetAddress other, InterfaceRequest request) {
        return Stream.concat(request.addresses().stream().map(Cidr::prefix), request.options().ipv6().stream())
                .anyMatch(own -> own.contains(other));
    }

    /** Returns false if there is a route to that destination already. */
    private boolean add(PodRoute wanted) throws BridgeException {
        IpPrefix destination = wanted.destination();
        try {
            return inside.routes()
                    .add(
                            wanted.gateway()
                                    .map(gateway -> Route.via(destination, gateway))
                                    .orElseGet(() -> onLink(destination)),
                            wanted.options());
        } catch (NetlinkException e) {
            throw new BridgeException(
                    "failed to add route '" + wanted + " dev " + link.name() + "': " + e.getMessage(), e);
        }
    }

    /** The kernel keeps its IPv6 multicast routes in the local table, so one in the main table would never be used. */
    private Route onLink(IpPrefix destination) {
        Route route = Route.onLink(destination, link.index());
        return destination.isIpv6() && destination.address().isMulticastAddress()
                ? new Route(
                        destination,
                        route.link(),
                        route.gateway(),
                        route.preferredSource(),
                        LOCAL_TABLE,
                        route.protocol(),
                        route.scope(),
                        route.mtu())
                : route;
    }

    /**
     * Repeats the kernel's announcement at "up", which is lost if the bridge's port was not forwarding yet. Setting the
     * link's MAC again makes the kernel do so.
     */
    private void announce(Readiness port) throws NetlinkException {
        for (int i = 0; i < WAITS && !port.isReady(); i++) {
            LockSupport.parkNanos(WAIT_NANOS);
        }
        inside.links().setMac(link.index(), link.mac());
    }

    /** Looks up the other end of a bridge port's veth pair in a container's namespace. */
    static Optional<Link> peerOf(Link port, RouteNetlink inside) throws NetlinkException {
        return port.details().peer().isPresent()
                ? inside.links().get(port.details().peer().get())
                : Optional.empty();
    }

    /**
     * Removes an address, and its derived IPv6 addresses under any prefix; returns whether the link had one of them.
     */
    static boolean removeAddress(RouteNetlink inside, Link link, Cidr address) throws NetlinkException {
        boolean removed = inside.addresses().delete(new InterfaceAddress(link.index(), address.prefix()));
        for (IpPrefix each : derivedIpv6(inside, link, address)) {
            removed |= inside.addresses().delete(new InterfaceAddress(link.index(), each));
        }
        return removed;
    }

    /** The link's IPv6 addresses that are derived from an IPv4 address, under any prefix. */
    static List<IpPrefix> derivedIpv6(RouteNetlink inside, Link link, Cidr address) throws NetlinkException {
        return addresses(inside, link).stream()
                .filter(each -> Ipv6Range.isDerivedFrom(each, address))
                .toList();
    }

    /** The link's addresses without link-local ones, which other hosts never use. */
    public static Set<IpPrefix> addresses(RouteNetlink inside, Link link) throws NetlinkException {
        return addresses(inside.addresses().of(link.index()), link);
    }

    static Set<IpPrefix> addresses(List<InterfaceAddress> ofNamespace, Link link) {
        return ofNamespace.stream()
                .filter(each -> each.link().equals(link.index()))
                .map(InterfaceAddress::prefix)
                .filter(prefix -> !prefix.address().isLinkLocalAddress())
                .collect(Collectors.toUnmodifiableSet());
    }
}
