package io.fastdp.controller.attach;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.DirectRoutingResources;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the network namespace and the container-side interface of each veth on the bridge. The kernel reports only a
 * numeric id (nsid) for the namespace of a veth's other end. Reading needs no more than that id since Linux
 * 4.20. To enter a namespace, this class compares its id with the id of every
 * candidate: the namespaces that {@code ip netns} or Docker has mounted, and those of all processes. Thread-safe.
 */
public final class AttachmentSearch {
    private static final List<Path> MOUNTS = List.of(Path.of("/run/netns"), Path.of("/run/docker/netns"));
    private static final Path PROC = Path.of("/proc");

    private final RouteNetlink route;

    /** The MACs that the previous search read from the bridge. Each reading makes the kernel walk the whole FDB. */
    private volatile Map<LinkIndex, MacAddress> hiddenMacs = Map.of();

    public AttachmentSearch(RouteNetlink route) {
        this.route = route;
    }

    /** Work in a namespace that contains the other ends of these ports. */
    public interface NamespaceVisitor {
        void visit(NetworkNamespace namespace, List<Link> ports) throws IOException;
    }

    /** Work on a container's end, in its namespace. */
    public interface Visitor {
        void visit(Link port, RouteNetlink inside, Link inner) throws IOException;
    }

    /** Looks up the network's bridge, which is a Linux bridge or an openvswitch datapath. */
    static Link bridge(RouteNetlink route, String name) throws IOException {
        return route.links()
                .get(name)
                .filter(link -> link.isOfKind("bridge") || link.isOfKind("openvswitch"))
                .orElseThrow(() -> new BridgeException("bridge \"" + name + "\" not present; did you launch weave?"));
    }

    List<Attachment> of(Link bridge) throws IOException {
        List<Attachment> found = new ArrayList<>();
        List<Link> ports = new ArrayList<>();
        for (Link port : ports(bridge)) {
            readByNamespaceId(port).ifPresentOrElse(found::add, () -> ports.add(port));
        }
        Visitor reader = (port, inside, inner) ->
                found.add(Attachment.seen(port, inner.mac(), ContainerEndConfigurer.addresses(inside, inner)));
        Collection<List<Link>> hidden =
                ports.isEmpty() ? List.of() : NetworkNamespace.batch(() -> visit(ports, reader));
        found.addAll(remembered(bridge, hidden));
        return found;
    }

    /** Reads a container's end without entering its namespace. Empty if that has no address, or the kernel cannot do it. */
    private Optional<Attachment> readByNamespaceId(Link port) throws NetlinkException {
        int namespace = port.details().peerNamespaceId().orElse(-1);
        Optional<LinkIndex> peer = port.details().peer();
        if (namespace < 0 || peer.isEmpty()) {
            return Optional.empty();
        }
        List<InterfaceAddress> all = NetlinkCalls.ifPresent(
                        () -> route.addresses().inNamespace(namespace), Errno.EACCES, Errno.EPERM)
                .orElse(List.of());
        Optional<Link> inner = all.isEmpty() ? Optional.empty() : route.links().inNamespace(namespace, peer.get());
        return inner.map(link -> Attachment.seen(port, link.mac(), ContainerEndConfigurer.addresses(all, link)));
    }

    /** The host ends of containers' interfaces on a bridge. */
    public List<Link> ports(Link bridge) throws NetlinkException {
        // A list of all ports would include a VXLAN device for each peer.
        return route.links().ofKind("veth").stream()
                .filter(port -> port.master().filter(bridge.index()::equals).isPresent())
                .filter(port -> DeviceNames.isOurs(port)
                        && !port.name().equals(DeviceNames.ROUTER_PORT)
                        && !port.name().equals(DeviceNames.SLEEVE_PORT)
                        && !port.name().equals(DirectRoutingResources.PORT)
                        && !DeviceNames.isJoin(port))
                .toList();
    }

    /**
     * For interfaces whose namespace cannot be found, the bridge still has the MAC that was set when they were
     * attached.
     */
    private List<Attachment> remembered(Link bridge, Collection<List<Link>> hidden) throws NetlinkException {
        Map<LinkIndex, MacAddress> macs = new HashMap<>();
        List<Attachment> found = new ArrayList<>();
        for (Link port : Iterables.concat(hidden)) {
            MacAddress known = GuestPort.of(port).map(GuestPort::mac).orElse(hiddenMacs.get(port.index()));
            Optional<MacAddress> mac = known != null
                    ? Optional.of(known)
                    : pinnedMacs(bridge.index(), port.index()).stream().findFirst();
            if (mac.isPresent()) {
                macs.put(port.index(), mac.get());
                found.add(Attachment.remembered(port, mac.get()));
            }
        }
        hiddenMacs = macs;
        return found;
    }

    /** The MAC addresses of a port's static forwarding entries. */
    public List<MacAddress> pinnedMacs(LinkIndex bridge, LinkIndex port) throws NetlinkException {
        return route.fdb().ofPort(bridge, port).stream()
                .filter(entry ->
                        entry.isStatic() && !entry.isLocal() && entry.vlan().isEmpty())
                .map(FdbEntry::mac)
                .toList();
    }

    /**
     * Visits all container ends that can be found.
     *
     * @return the ports whose other ends cannot be found
     */
    public Collection<List<Link>> visit(List<Link> ports, Visitor visitor) throws IOException {
        return visitNamespaces(ports, (namespace, here) -> inside(namespace, here, visitor));
    }

    /** Visits the container ends that are in the host's namespace, as they are until Docker has started the container. */
    public void visitOnHost(List<Link> ports, Visitor visitor) throws IOException {
        for (Link port : ports) {
            Optional<Link> inner = port.details().peerNamespaceId().isEmpty()
                    ? ContainerEndConfigurer.peerOf(port, route)
                            .filter(link -> link.details().peer().equals(Optional.of(port.index())))
                    : Optional.empty();
            try {
                if (inner.isPresent()) {
                    visitor.visit(port, route, inner.get());
                }
            } catch (NetlinkException e) {
                // The runtime may move the link at any moment.
                if (!e.is(Errno.ENODEV)) {
                    throw e;
                }
            }
        }
    }

    /** Visits the namespaces of all containers on a bridge, and returns the names of the ports whose other ends cannot be found. */
    static List<String> visitAll(RouteNetlink route, Link bridge, NamespaceVisitor visitor) throws IOException {
        AttachmentSearch search = new AttachmentSearch(route);
        return search.visitNamespaces(search.ports(bridge), visitor).stream()
                .flatMap(List::stream)
                .map(Link::name)
                .toList();
    }

    /** The same for a bridge that may be missing, which then has no containers. */
    static List<String> visitAll(RouteNetlink route, String bridge, NamespaceVisitor visitor) throws IOException {
        Optional<Link> master = route.links().get(bridge);
        return master.isPresent() ? visitAll(route, master.get(), visitor) : List.of();
    }

    /** Like {@link #visit}, but grouped by namespace. */
    public Collection<List<Link>> visitNamespaces(List<Link> ports, NamespaceVisitor visitor) throws IOException {
        Map<Integer, List<Link>> wanted = ports.stream()
                .collect(Collectors.groupingBy(
                        port -> port.details().peerNamespaceId().orElse(-1)));
        visitAmong(mounts(), wanted, visitor);
        // A busy host has thousands of processes, and most runtimes mount their namespaces.
        if (!wanted.isEmpty()) {
            visitAmong(processes(), wanted, visitor);
        }
        return wanted.values();
    }

    /** @param wanted ports by the id of their peer's namespace; the visited ones are removed */
    private void visitAmong(List<Path> candidates, Map<Integer, List<Link>> wanted, NamespaceVisitor visitor)
            throws IOException {
        Set<String> seen = new HashSet<>();
        for (Path path : candidates) {
            if (wanted.isEmpty()) {
                break;
            }
            if (!isNew(path, seen)) {
                continue;
            }
            try (NetworkNamespace namespace = NetworkNamespace.ofPath(path)) {
                OptionalInt id = route.namespaceIds().of(namespace);
                List<Link> here = id.isPresent() ? wanted.getOrDefault(id.getAsInt(), List.of()) : List.of();
                if (!here.isEmpty()) {
                    visitor.visit(namespace, here);
                    wanted.remove(id.getAsInt());
                }
            } catch (NetlinkException e) {
                // Processes, mounts and links may disappear meanwhile, and kernels before 4.0 report no number.
                if (!e.is(Errno.ENOENT, Errno.ESRCH, Errno.ENODEV, Errno.EINVAL, Errno.EACCES, Errno.EOPNOTSUPP)) {
                    throw e;
                }
            }
        }
    }

    /** Skips further processes in a known namespace, which the symbolic link shows without opening it. */
    private static boolean isNew(Path path, Set<String> seen) {
        if (!path.startsWith(PROC)) {
            return true;
        }
        try {
            return seen.add(Files.readSymbolicLink(path).toString());
        } catch (IOException e) {
            return false;
        }
    }

    /** Visits the container end of each of these ports, which all lead into this namespace. */
    public static void inside(NetworkNamespace namespace, List<Link> ports, Visitor visitor) throws IOException {
        try (RouteNetlink inside = RouteNetlink.open(namespace.kernel())) {
            for (Link port : ports) {
                Optional<Link> inner = ContainerEndConfigurer.peerOf(port, inside);
                if (inner.isPresent()) {
                    visitor.visit(port, inside, inner.get());
                }
            }
        }
    }

    private static List<Path> mounts() throws IOException {
        List<Path> paths = new ArrayList<>();
        for (Path directory : MOUNTS) {
            if (Files.isDirectory(directory)) {
                list(directory, "*", paths);
            }
        }
        return paths;
    }

    private static List<Path> processes() throws IOException {
        List<Path> processes = new ArrayList<>();
        list(PROC, "[0-9]*", processes);
        return Lists.transform(processes, process -> process.resolve("ns/net"));
    }

    private static void list(Path directory, String glob, List<Path> into) throws IOException {
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, glob)) {
            entries.forEach(into::add);
        }
    }
}
