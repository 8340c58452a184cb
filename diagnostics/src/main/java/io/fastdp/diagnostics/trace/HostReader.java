package io.fastdp.diagnostics.trace;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.secondary.NodeRole;
import io.fastdp.diagnostics.packetpath.HostFault;
import io.fastdp.diagnostics.packetpath.HostRoutes;
import io.fastdp.diagnostics.trace.TraceContext.Hop;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceContext.MatchingFlow;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import io.fastdp.odp.Action;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.Flow;
import io.fastdp.odp.FlowKey;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpUnavailableException;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportNumber;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the host's devices, routes, neighbours and datapath flows for {@code fastdp trace}. It changes nothing.
 * Confined to one thread.
 */
final class HostReader implements Closeable {
    /** The kernel's {@code NUD_VALID}: the neighbour states in which it sends without resolving the address first. */
    private static final int USABLE = 0xde;

    private static final Path FILES = Path.of("/");

    private final NetlinkKernel kernel;
    private final RouteNetlink route;
    private final HostResourceNames parts;

    HostReader(NetlinkKernel kernel, HostResourceNames parts) throws IOException {
        this.kernel = kernel;
        this.route = RouteNetlink.open(kernel);
        this.parts = parts;
    }

    NetlinkKernel kernel() {
        return kernel;
    }

    List<ContainerDevice> pods() throws IOException {
        return ContainerDevice.search(route, parts.bridge());
    }

    Set<InetAddress> addresses() throws IOException {
        return route.addresses().list().stream()
                .map(each -> each.prefix().address())
                .collect(Collectors.toSet());
    }

    /** Returns this host's next hop to a destination. */
    Optional<Hop> hop(InetAddress destination) throws IOException {
        return hop(RouteQuestion.to(destination));
    }

    /** Returns this host's next hop for a packet. */
    Optional<Hop> hop(RouteQuestion question) throws IOException {
        return hop(route, question.destination(), route.routes().ask(question));
    }

    /** Returns a client at this address, unless the host reaches it over the container bridge or not at all. */
    Optional<OutsideClient> outsideClient(InetAddress address) throws IOException {
        Optional<Hop> hop = hop(address).filter(it -> !it.device().equals(parts.bridge()));
        Optional<Link> device = hop.isPresent() ? route.links().get(hop.get().device()) : Optional.empty();
        return device.filter(link -> !link.isLoopback())
                .map(link -> new OutsideClient(address, link, hop.orElseThrow()));
    }

    HostRoutes routes(List<Link> links) {
        return new HostRoutes(route, links, FILES);
    }

    /**
     * Returns a pod's next hop. With several interfaces it depends on the source address; if that is empty, the pod
     * chooses it.
     */
    static Optional<Hop> hop(ContainerDevice pod, Optional<InetAddress> source, InetAddress destination)
            throws IOException {
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(pod.namespace());
                RouteNetlink inside = RouteNetlink.open(namespace.kernel())) {
            return hop(
                    inside,
                    destination,
                    inside.routes().ask(new RouteQuestion(destination, source, Optional.empty(), 0)));
        }
    }

    private static Optional<Hop> hop(RouteNetlink from, InetAddress destination, RouteAnswer answer)
            throws IOException {
        Optional<Link> link = from.links().of(answer);
        if (link.isEmpty()) {
            return Optional.empty();
        }
        InetAddress next = answer.gateway().orElse(destination);
        Optional<MacAddress> mac = resolve(from, link.get().index(), next);
        return Optional.of(new Hop(link.get().name(), link.get().isRunning(), next, mac, answer.source()));
    }

    private static Optional<MacAddress> resolve(RouteNetlink from, LinkIndex link, InetAddress address)
            throws IOException {
        return from.neighbours()
                .get(link, address)
                .filter(each -> (each.state() & USABLE) != 0)
                .flatMap(Neighbour::mac);
    }

    /** The names of the ports behind which the bridge has these addresses. */
    private Map<MacAddress, String> ports(Link bridge, Set<MacAddress> macs) throws IOException {
        Map<MacAddress, String> ports = new HashMap<>();
        for (MacAddress mac : macs) {
            Optional<FdbEntry> entry = route.fdb().get(bridge.index(), mac).filter(found -> !found.isLocal());
            if (entry.isPresent()) {
                ports.put(
                        mac,
                        route.links().get(entry.get().port()).map(Link::name).orElse(""));
            }
        }
        return ports;
    }

    /**
     * Reads the host's state for a packet to the target.
     *
     * @param entry the device on which an outside client's packet arrives
     * @param from the source address, if the source is a local pod or this host
     * @param sender the source address in any case
     * @param podHop the next hop of a local source pod
     */
    Host host(
            String name,
            Optional<ContainerDevice> source,
            Optional<Link> entry,
            Optional<InetAddress> from,
            InetAddress target,
            InetAddress sender,
            Optional<Hop> podHop)
            throws IOException {
        IpVersion version = IpVersion.of(target);
        List<Link> links = route.links().list();
        Optional<Link> bridge = route.links().get(parts.bridge());
        HostRoutes routes = routes(links);
        RouteQuestion there = (source.isPresent() ? bridge : entry)
                .map(device -> RouteQuestion.incoming(device.index(), sender, target))
                .orElse(RouteQuestion.to(target));
        RouteAnswer answer = routes.lookUp(there);
        // Even if the host refuses to route the packet, the bridge may still deliver it.
        Optional<Hop> hop = answer.refusal().isPresent() ? hop(target) : hop(route, target, answer);
        // Only this packet's entries are read, because a dump takes several seconds among 1000 nodes.
        List<Hop> hops = Stream.concat(hop.stream(), podHop.stream()).toList();
        Map<InetAddress, MacAddress> neighbours = new HashMap<>();
        if (bridge.isPresent()) {
            for (InetAddress address : Iterables.concat(List.of(target, sender), Lists.transform(hops, Hop::address))) {
                resolve(route, bridge.get().index(), address).ifPresent(found -> neighbours.put(address, found));
            }
        }
        // No node announces a guest's IP address, so only the sender knows its MAC address.
        podHop.filter(it -> it.address().equals(target))
                .flatMap(Hop::mac)
                .ifPresent(found -> neighbours.putIfAbsent(target, found));
        Set<MacAddress> macs = new HashSet<>(neighbours.values());
        hops.forEach(each -> each.mac().ifPresent(macs::add));
        Optional<MacAddress> mac = Optional.ofNullable(neighbours.get(target))
                .or(() -> hop.flatMap(Hop::mac))
                .or(() ->
                        Optional.ofNullable(neighbours.get(hop.map(Hop::address).orElse(target))));
        boolean hasDatapath = links.stream().anyMatch(link -> link.name().equals(DeviceNames.DATAPATH_PORT));
        return new Host(
                name,
                parts.bridge(),
                links,
                addresses(),
                bridge.filter(link -> link.isOfKind("bridge")).isPresent() ? ports(bridge.get(), macs) : Map.of(),
                neighbours,
                hop,
                routes.refusal(there),
                from.isPresent() ? replyFault(routes, bridge, there, from.get(), answer.link()) : Optional.empty(),
                isSet(version.bridgeNetfilterSysctl()),
                hasDatapath && mac.isPresent() ? flow(source, mac.get(), version.etherType()) : Optional.empty(),
                hasDatapath);
    }

    /** Updates the host's state after a reply was seen to arrive on a device and go no further. */
    Host withReplyOn(Host seen, TracedConnection question, InetAddress target, String device) throws IOException {
        Optional<Link> bridge = seen.link(seen.bridge());
        Optional<Link> incoming = seen.link(device);
        return bridge.isEmpty() || incoming.isEmpty()
                ? seen
                : seen.withReplyFault(replyFault(
                        routes(seen.links()),
                        bridge,
                        RouteQuestion.incoming(bridge.get().index(), question.source(), target),
                        question.source(),
                        incoming.get().index()));
    }

    /**
     * Returns why the host does not route the reply back to the source. At that point, conntrack has already restored
     * the pod's address.
     *
     * @param incoming the device on which the reply arrives
     */
    private static Optional<HostFault> replyFault(
            HostRoutes routes, Optional<Link> bridge, RouteQuestion there, InetAddress from, LinkIndex incoming)
            throws IOException {
        RouteAnswer answer = routes.lookUp(there);
        if (answer.refusal().isPresent()
                || answer.isLocal()
                || bridge.map(Link::index).equals(Optional.of(incoming))) {
            return Optional.empty();
        }
        boolean isForwarded = there.incoming().isPresent();
        RouteQuestion back = RouteQuestion.incoming(
                incoming,
                there.destination(),
                isForwarded ? from : answer.source().orElse(from));
        return isForwarded ? routes.misrouting(back, bridge.orElseThrow()) : routes.refusal(back);
    }

    private static boolean isSet(String setting) throws IOException {
        return Sysctl.read(setting).filter("1"::equals).isPresent();
    }

    /** Returns the packet counter of each datapath flow, keyed by the flow's id. */
    Map<String, Long> flowPackets() throws IOException {
        try (OdpClient odp = OdpClient.open(kernel)) {
            Map<String, Long> packets = new HashMap<>();
            Optional<Datapath> datapath = odp.datapaths().get(parts.datapath());
            if (datapath.isPresent()) {
                for (Flow flow : odp.flows().dump(datapath.get().index())) {
                    packets.put(identity(flow), flow.stats().packets());
                }
            }
            return Collections.unmodifiableMap(packets);
        } catch (OdpUnavailableException e) {
            return Map.of();
        }
    }

    private static String identity(Flow flow) {
        return flow.ufid().map(Object::toString).orElseGet(() -> flow.match().toString());
    }

    /** Whether this node's fastdp network is a secondary network, beside the cluster's primary one. */
    boolean isSecondary() throws IOException {
        return route.links().get(parts.bridge()).filter(NodeRole::isSecondary).isPresent();
    }

    /** Name of the containers' bridge. */
    String bridge() {
        return parts.bridge();
    }

    /** Finds the flow that matches a frame from the bridge to a MAC address. */
    private Optional<MatchingFlow> flow(Optional<ContainerDevice> source, MacAddress to, int type) throws IOException {
        try (OdpClient odp = OdpClient.open(kernel)) {
            Optional<Datapath> datapath = odp.datapaths().get(parts.datapath());
            if (datapath.isEmpty()) {
                return Optional.empty();
            }
            Map<VportNumber, String> names = new HashMap<>();
            for (Vport vport : odp.vports().list(datapath.get().index())) {
                names.put(vport.number(), vport.name());
            }
            return odp.flows().dump(datapath.get().index()).stream()
                    .filter(flow ->
                            flow.match().inPort().map(names::get).equals(Optional.of(DeviceNames.DATAPATH_PORT)))
                    .filter(flow -> matches(flow, source.map(ContainerDevice::mac), to, type))
                    .findFirst()
                    .map(flow -> new MatchingFlow(identity(flow), outputs(flow, names)));
        } catch (OdpUnavailableException e) {
            return Optional.empty();
        }
    }

    private static boolean matches(Flow flow, Optional<MacAddress> from, MacAddress to, int type) {
        Optional<FlowKey.Ethernet> key = flow.match().ethernet();
        Optional<FlowKey.Ethernet> mask = flow.match().mask(FlowKey.Ethernet.class);
        boolean addresses = key.isEmpty()
                || mask.isEmpty()
                || (matchesMasked(to, key.get().dst(), mask.get().dst())
                        && (from.isEmpty()
                                || matchesMasked(
                                        from.get(), key.get().src(), mask.get().src())));
        return addresses && flow.match().key(FlowKey.EtherType.class).stream().allMatch(it -> it.value() == type);
    }

    private static boolean matchesMasked(MacAddress address, MacAddress key, MacAddress mask) {
        return (address.toLong() & mask.toLong()) == (key.toLong() & mask.toLong());
    }

    private static List<String> outputs(Flow flow, Map<VportNumber, String> names) {
        List<String> outputs = new ArrayList<>();
        for (Action action : flow.actions()) {
            if (action instanceof Action.Output output) {
                outputs.add(names.getOrDefault(output.port(), "vport " + output.port()));
            } else if (action instanceof Action.Userspace) {
                outputs.add("the agent");
            }
        }
        return outputs;
    }

    @Override
    public void close() {
        route.close();
    }
}
