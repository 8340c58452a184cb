package io.fastdp.controller.attach;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/**
 * A container's network interface, with the namespace that contains it and its port on the bridge. Immutable.
 *
 * @param identifier the key, such as a container id, under which the IP address allocator records the addresses; blank
 *     if it was not saved
 * @param pod the container's pod, as the container runtime named it
 * @param port the name of the veth's host end, which is a port of the bridge
 * @param namespace a file that stands for the container's network namespace
 * @param device the interface's name inside the container
 * @param isRunning whether both ends are up
 */
public record ContainerDevice(
        String identifier,
        Optional<PodRef> pod,
        String port,
        Path namespace,
        String device,
        MacAddress mac,
        boolean isRunning,
        Set<InetAddress> addresses) {

    /**
     * Lists the interfaces on a bridge whose namespaces can be found, ordered by device name. Blocks on the kernel;
     * changes nothing.
     */
    public static List<ContainerDevice> search(RouteNetlink route, String bridge) throws IOException {
        List<ContainerDevice> found = new ArrayList<>();
        AttachmentSearch.visitAll(route, bridge, (namespace, ports) -> found.addAll(inside(namespace, ports)));
        found.sort(Comparator.comparing(ContainerDevice::device));
        return Collections.unmodifiableList(found);
    }

    /**
     * Filters the interfaces that are in the given namespace.
     *
     * @throws NetlinkException if the namespace cannot be opened
     */
    public static List<ContainerDevice> inNamespace(NamespaceRef reference, List<ContainerDevice> all)
            throws NetlinkException {
        List<ContainerDevice> found = new ArrayList<>();
        try (NetworkNamespace wanted = reference.open()) {
            for (ContainerDevice each : all) {
                try (NetworkNamespace namespace = NetworkNamespace.ofPath(each.namespace())) {
                    if (namespace.isSameAs(wanted)) {
                        found.add(each);
                    }
                } catch (NetlinkException e) {
                    if (!e.is(Errno.ENOENT, Errno.ESRCH)) {
                        throw e; // else its container has just gone
                    }
                }
            }
        }
        return found;
    }

    /** Runs work in the container's network namespace, as {@link NetworkNamespace#call} does. */
    public <T> T call(Callable<T> work) throws IOException {
        try (NetworkNamespace opened = NetworkNamespace.ofPath(namespace)) {
            return opened.call(work);
        }
    }

    private static List<ContainerDevice> inside(NetworkNamespace namespace, List<Link> ports) throws IOException {
        List<ContainerDevice> found = new ArrayList<>();
        AttachmentSearch.inside(namespace, ports, (port, inside, inner) -> {
            Set<IpPrefix> addresses = ContainerEndConfigurer.addresses(inside, inner);
            Attachment noted = Attachment.seen(port, inner.mac(), addresses);
            found.add(new ContainerDevice(
                    noted.identifier().orElse(""),
                    noted.pod(),
                    port.name(),
                    Path.of(namespace.toString()),
                    inner.name(),
                    inner.mac(),
                    inner.isRunning(),
                    addresses.stream().map(IpPrefix::address).collect(Collectors.toUnmodifiableSet())));
        });
        return found;
    }
}
