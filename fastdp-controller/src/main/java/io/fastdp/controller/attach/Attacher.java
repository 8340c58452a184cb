package io.fastdp.controller.attach;

import static io.fastdp.controller.attach.NamespaceWork.in;
import static io.fastdp.controller.attach.NamespaceWork.inside;
import static io.fastdp.controller.attach.NamespaceWork.withErrorContext;

import com.google.common.collect.Collections2;
import com.google.common.collect.Sets;
import io.fastdp.controller.attach.BridgePorts.AttachResult;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Attaches network namespaces to the bridge and detaches them. Every step is idempotent: attaching twice gives the
 * same result as once, and an interrupted attachment is completed by the next call. Confined to one thread; each call
 * blocks on the kernel. Works in the network namespace of the thread that created it.
 */
public final class Attacher {
    private final RouteNetlink route;
    private final AttachmentSearch search;
    private final String bridge;
    private final PortAttacher plug;
    private final Supplier<List<IpPrefix>> services;
    private final AddressOwnership ownership;
    private final NetworkAdmission admission;
    private final GuestPort.Admission guests;

    /** An attacher for any data path; the caller owns {@code route}. */
    public Attacher(RouteNetlink route, String bridge, PortAttacher plug) {
        this(route, bridge, plug, List::of, PortHooks.NONE);
    }

    /** @param services the current Service ranges, to which containers get {@link ServiceRoutes} */
    public Attacher(
            RouteNetlink route, String bridge, PortAttacher plug, Supplier<List<IpPrefix>> services, PortHooks hooks) {
        this.admission = hooks.admission();
        this.ownership = hooks.ownership();
        this.guests = hooks.guests();
        this.services = services;
        this.route = route;
        this.search = new AttachmentSearch(route);
        this.bridge = bridge;
        this.plug = plug;
    }

    /**
     * An attacher for a Linux bridge.
     *
     * @param route opened in the host's namespace; the caller owns it
     */
    public Attacher(RouteNetlink route, String bridge) {
        this(route, bridge, new PortAttacher.Bridge(route));
    }

    /** Attaches for a caller that waits without a limit. */
    public Attachment attach(InterfaceRequest request) throws BridgeException {
        return attach(request, () -> true, hostLink -> {}).attachment();
    }

    /**
     * Gives the namespace an interface on the bridge with these addresses. An existing interface gets them as further
     * addresses.
     *
     * @param awaited checked at the end: if the caller has cancelled, all that this call added is removed again
     * @param creating gets the name of a host end before each attempt to create it
     * @throws BridgeException with the line for the operator; nothing that this call added is left
     */
    AttachResult attach(InterfaceRequest wanted, BooleanSupplier awaited, Consumer<String> creating)
            throws BridgeException {
        return in("attach", wanted.namespace(), namespace -> {
            Link master = bridge();
            checkMac(wanted, master, namespace);
            Host host = hostEnd(wanted, master, namespace, creating);
            List<Cidr> added = new ArrayList<>();
            try {
                Attachment made = complete(wanted, host, master, namespace, added);
                if (!awaited.getAsBoolean()) {
                    throw new BridgeException(
                            host.name() + " was ready too late: the caller has cancelled the request");
                }
                return new AttachResult(made, host.isNew(), wanted.with(added, Optional.empty()));
            } catch (IOException | RuntimeException e) {
                try {
                    undo(host.name(), host.isNew(), wanted.with(added, Optional.empty()));
                } catch (BridgeException failure) {
                    e.addSuppressed(failure);
                }
                throw e;
            }
        });
    }

    private void checkMac(InterfaceRequest wanted, Link master, NetworkNamespace namespace) throws IOException {
        Optional<MacAddress> mac = wanted.options().mac();
        if (mac.isEmpty()) {
            return;
        }
        Optional<MacAddress> present = inside(namespace, wanted.interfaceName(), (inside, inner) -> inner.mac());
        if (present.isEmpty()) {
            RequestedMacValidator.requireFree(mac.get(), wanted, master, search.of(master));
        } else if (!present.equals(mac)) {
            throw new BridgeException("interface \"" + wanted.interfaceName() + "\" exists already with MAC address "
                    + present.get() + ", not " + mac.get() + ": remove it first");
        }
    }

    /** Removes what a call added, as far as it is there; returns whether there was any. */
    boolean undo(AttachResult made) throws BridgeException {
        return undo(made.attachment().hostLink(), made.isNew(), made.added());
    }

    private boolean undo(String hostLink, boolean isNew, InterfaceRequest added) throws BridgeException {
        return isNew ? removeInterface(hostLink) : !added.addresses().isEmpty() && detach(added);
    }

    /** The host's end of an interface. */
    private record Host(String name, boolean isNew) {}

    /** Finds or creates an interface. */
    private Host hostEnd(InterfaceRequest request, Link master, NetworkNamespace namespace, Consumer<String> creating)
            throws IOException {
        // Most containers are new, so this creates the interface without searching first; the kernel reports existing
        // ones.
        String name = DeviceNames.ofContainer(request.container(), namespace, request.interfaceName());
        creating.accept(name);
        if (!create(name, request, master, namespace)) {
            Optional<Link> present = inside(namespace, request.interfaceName(), (inside, inner) -> inner);
            if (present.isPresent()) {
                return new Host(hostEndOf(present.get(), request, master).name(), false);
            }
            // The name is taken by another container whose id begins alike, or by another interface of this one.
            name = DeviceNames.uniqueOf(namespace, request.interfaceName());
            creating.accept(name);
            if (!create(name, request, master, namespace)) {
                throw new BridgeException("unable to create " + name + " and " + request.interfaceName()
                        + ": one of these interfaces exists already");
            }
        }
        return new Host(name, true);
    }

    /**
     * Creates both ends in one request, the inner one in its namespace with its final name, MAC and MTU.
     *
     * @return false if one of them exists
     */
    private boolean create(String name, InterfaceRequest request, Link master, NetworkNamespace namespace)
            throws IOException {
        LinkSpec inner = LinkSpec.peer(request.interfaceName())
                .withMtu(request.options().mtu().orElse(master.mtu()))
                .inNamespace(namespace);
        LinkSpec outer = admission.pair(
                name,
                request.mac().map(inner::withMac).orElse(inner),
                request.addresses(),
                request.options().mac());
        return NetlinkCalls.attempt(() -> route.links().create(plug.prepare(outer, master)), Errno.EEXIST);
    }

    /** @param added gets the addresses that are new */
    private Attachment complete(
            InterfaceRequest wanted, Host host, Link master, NetworkNamespace namespace, List<Cidr> added)
            throws IOException {
        Link hostEnd = LinkSettings.present(route, host.name());
        LinkSettings.refuseRouterAdvertisements(hostEnd.name());
        boolean hairpin = wanted.options().hairpin();
        plug.attach(hostEnd, master, hairpin);
        if (!hostEnd.isUp()) {
            route.links().setUp(hostEnd.index());
        }
        List<IpPrefix> ranges = services.get();
        Set<IpPrefix> gateways = ranges.isEmpty() && wanted.options().routes().isEmpty()
                ? Set.of()
                : ContainerEndConfigurer.addresses(route, master);
        Optional<GuestPort> guest = GuestPort.admit(hostEnd, wanted, guests);
        Optional<String> alias = PortAlias.of(wanted, GatewayRecords.of(wanted, gateways), guest);
        if (alias.isPresent()) {
            route.links().setAlias(hostEnd.index(), alias.get());
        }
        return inside(namespace, wanted.interfaceName(), (inside, inner) -> {
                    var end = new ContainerEndConfigurer(inside, inner);
                    if (guest.filter(it -> !it.isActive()).isPresent()) {
                        ownership.share(hostEnd, guest.get());
                        end.configure(wanted, () -> true, added);
                    } else {
                        configure(wanted, hostEnd, host.isNew(), end, added);
                    }
                    if (!ranges.isEmpty()) {
                        ServiceRoutes.inContainer(
                                inside, inner, ranges, guest.isPresent() ? wanted.gateways() : gateways);
                    }
                    MultiHoming.afterAdding(
                            inside, link -> hostEndOf(link, master).isPresent());
                    return new Attachment(
                            hostEnd.name(),
                            hostEnd.index(),
                            inner.mac(),
                            ContainerEndConfigurer.addresses(inside, inner),
                            Optional.empty(),
                            wanted.identifier(),
                            wanted.network(),
                            wanted.pod(),
                            guest);
                })
                .orElseThrow(() -> new BridgeException(wanted.interfaceName() + " vanished while being set up"));
    }

    /** Gives the container its addresses. It owns them first, because the kernel announces each one at once. */
    private void configure(
            InterfaceRequest wanted, Link hostEnd, boolean isNew, ContainerEndConfigurer end, List<Cidr> added)
            throws IOException {
        Set<InetAddress> present = isNew ? Set.of() : end.addresses();
        Set<InetAddress> missing = Sets.difference(wanted.ipAddresses(), present);
        admission.admit(hostEnd, Collections2.filter(wanted.addresses(), each -> !present.contains(each.address())));
        // The container may have changed the MAC address of an existing interface.
        boolean choseMac = isNew || (!missing.isEmpty() && wanted.mac().equals(Optional.of(end.mac())));
        ownership.grant(
                hostEnd,
                choseMac ? Optional.of(end.mac()) : Optional.empty(),
                missing,
                Sets.intersection(wanted.ipAddresses(), present));
        try {
            if (ownership.mayUse(hostEnd.index(), end.mac())) {
                plug.pinMac(hostEnd, end.mac());
            }
            end.configure(wanted, () -> plug.isForwarding(hostEnd), added);
        } catch (IOException | RuntimeException e) {
            ownership.revoke(hostEnd.index(), missing::contains);
            throw e;
        }
    }

    /**
     * Removes the addresses from the namespace, and the interface with its last assigned address.
     *
     * @return whether the namespace had one of them
     * @throws BridgeException with the line for the operator
     */
    public boolean detach(InterfaceRequest request) throws BridgeException {
        NamespaceWork.InsideVisit<Boolean> work = (inside, inner) -> detach(request, inside, inner);
        return in("detach", request.namespace(), namespace -> inside(namespace, request.interfaceName(), work))
                .orElse(false);
    }

    private boolean detach(InterfaceRequest request, RouteNetlink inside, Link inner) throws IOException {
        Link master = bridge();
        Optional<Link> hostEnd = hostEndOf(inner, master);
        if (hostEnd.isEmpty()) {
            return false;
        }
        boolean hadIpv4 =
                !Cidr.ipv4(ContainerEndConfigurer.addresses(inside, inner)).isEmpty();
        boolean removed = false;
        for (Cidr each : request.addresses()) {
            removed |= ContainerEndConfigurer.removeAddress(inside, inner, each);
        }
        Set<IpPrefix> left = ContainerEndConfigurer.addresses(inside, inner);
        ownership.revoke(
                hostEnd.get().index(),
                address -> request.covers(address)
                        && left.stream().noneMatch(each -> each.address().equals(address)));
        if (removed && (hadIpv4 ? Cidr.ipv4(left) : Ipv6Range.assigned(left)).isEmpty()) {
            route.links().delete(hostEnd.get().index());
        }
        MultiHoming.afterRemoving(inside, link -> hostEndOf(link, master).isPresent());
        return removed;
    }

    /**
     * Removes an interface of the agent from a namespace, with all its addresses.
     *
     * @param identifier of the interface's container; another container's interface stays
     * @return the name of its host end; empty if there was none
     * @throws BridgeException with the line for the operator
     */
    Optional<String> removeInterface(NamespaceRef reference, String interfaceName, String identifier)
            throws BridgeException {
        NamespaceWork.InsideVisit<Optional<String>> work =
                (inside, inner) -> removeInterface(inside, inner, identifier);
        return in("detach", reference, namespace -> inside(namespace, interfaceName, work))
                .flatMap(name -> name);
    }

    private Optional<String> removeInterface(RouteNetlink inside, Link inner, String identifier) throws IOException {
        Link master = bridge();
        Optional<Link> hostEnd =
                hostEndOf(inner, master).filter(found -> !Attachment.isOfAnother(found, Optional.of(identifier)));
        if (hostEnd.isEmpty() || !route.links().delete(hostEnd.get().index())) {
            return Optional.empty();
        }
        MultiHoming.afterRemoving(inside, link -> hostEndOf(link, master).isPresent());
        return hostEnd.map(Link::name);
    }

    /** Finds an interface that is attached; empty if it is missing, on no bridge, or its host end is down. */
    Optional<Attachment> find(NamespaceRef reference, String interfaceName) throws BridgeException {
        return in("inspect", reference, namespace -> {
            Link master = bridge();
            return inside(namespace, interfaceName, (inside, inner) -> {
                        Optional<Link> hostEnd = hostEndOf(inner, master)
                                .filter(link -> link.isUp() && link.master().equals(Optional.of(master.index())));
                        return hostEnd.isPresent()
                                ? Optional.of(Attachment.seen(
                                        hostEnd.get(), inner.mac(), ContainerEndConfigurer.addresses(inside, inner)))
                                : Optional.<Attachment>empty();
                    })
                    .flatMap(found -> found);
        });
    }

    /** Removes an interface by the name of its host end; returns whether it existed. */
    boolean removeInterface(String hostLink) throws BridgeException {
        return withErrorContext("remove " + hostLink, () -> route.links().delete(hostLink));
    }

    /**
     * Removes all interfaces that were attached under an identifier, in whichever namespace they are.
     *
     * @return the names of their host ends
     */
    List<String> removeInterfaces(String identifier) throws BridgeException {
        return withErrorContext("remove the interfaces of " + identifier, () -> {
            List<String> gone = new ArrayList<>();
            for (Link port : search.ports(bridge())) {
                if (Attachment.isOf(port, identifier) && route.links().delete(port.index())) {
                    gone.add(port.name());
                }
            }
            return gone;
        });
    }

    DockerVethPairs offered() throws IOException {
        return new DockerVethPairs(route, bridge(), plug, ownership, admission);
    }

    /** The bridge's own addresses, for use on this attacher's thread. */
    public BridgeAddresses bridgeAddresses() {
        return new BridgeAddresses(route, bridge);
    }

    /** The connections to the host's other bridges, for use on this attacher's thread. */
    public BridgeConnector connector() {
        return new BridgeConnector(route, bridge, plug);
    }

    /** The routes to Service ranges on this host and in its containers. */
    public ServiceRoutes serviceRoutes() throws IOException {
        return new ServiceRoutes(route, bridge());
    }

    /** All attached interfaces. They are read from the kernel, so the list is complete after a restart. */
    public List<Attachment> list() throws BridgeException {
        return withErrorContext("list what is attached to " + bridge, () -> search.of(bridge()));
    }

    private Link hostEndOf(Link inner, InterfaceRequest request, Link master) throws IOException {
        String what = "interface \"" + request.interfaceName() + "\" exists already in network namespace "
                + request.namespace() + " and is ";
        Link hostEnd = hostEndOf(inner, master)
                .orElseThrow(() -> new BridgeException(what + "not attached to bridge \"" + bridge + "\""));
        if (Attachment.isOfAnother(hostEnd, request.identifier())) {
            throw new BridgeException(
                    what + "another container's: " + hostEnd.alias().orElse(""));
        }
        return hostEnd;
    }

    private Optional<Link> hostEndOf(Link inner, Link master) throws NetlinkException {
        return ContainerEndConfigurer.peerOf(inner, route)
                .filter(link -> link.master()
                        .map(master.index()::equals)
                        // A port without a bridge belongs to an interrupted attachment.
                        .orElseGet(() -> DeviceNames.isPort(link)))
                .filter(link -> link.details().peer().equals(Optional.of(inner.index())));
    }

    private Link bridge() throws IOException {
        return AttachmentSearch.bridge(route, bridge);
    }
}
