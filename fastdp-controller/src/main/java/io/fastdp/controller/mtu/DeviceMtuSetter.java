package io.fastdp.controller.mtu;

import io.fastdp.controller.attach.AttachmentSearch;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.VethPair;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;

/**
 * Sets the container network's MTU on the bridge, on the openvswitch datapath's own device and on the containers'
 * interfaces. The bridge's ports, which connect these devices, get the largest possible MTU instead, because the kernel
 * silently drops a frame that exceeds the MTU of the next link. Confined to one thread.
 */
public final class DeviceMtuSetter {
    private final RouteNetlink route;
    private final String bridge;
    private final String datapath;
    private final Lock attachLock;
    private final AssignedMtus assigned;

    /** The MTU of the last change; empty before the first one, and after one that failed. */
    private OptionalInt applied = OptionalInt.empty();

    /**
     * The links of one bridge.
     *
     * @param datapath name of the device, which may be missing
     * @param attachLock held during changes, so that a container that is attached meanwhile does not keep the old MTU
     * @param file keeps the {@link AssignedMtus}
     */
    public DeviceMtuSetter(RouteNetlink route, String bridge, String datapath, Lock attachLock, Path file) {
        this.assigned = new AssignedMtus(file);
        this.route = route;
        this.bridge = bridge;
        this.datapath = datapath;
        this.attachLock = attachLock;
    }

    /** The MTU of new containers; empty if there is no bridge. */
    public OptionalInt mtu() throws NetlinkException {
        Optional<Link> link = route.links().get(bridge);
        return link.isPresent() ? OptionalInt.of(link.get().mtu()) : OptionalInt.empty();
    }

    /**
     * Changes the MTU, including that of containers that still have the previous one; those with an MTU of their own
     * keep it. So does an interface that is a port of a bridge in its container: the virtual machine behind it would not
     * notice the change, and its large frames would be dropped silently.
     */
    public void setMtu(int mtu) throws IOException {
        attachLock.lock();
        try {
            setAll(mtu);
        } finally {
            attachLock.unlock();
        }
    }

    /**
     * Repeats the last change for the containers that it has missed. The namespace of a starting container, for example,
     * may be neither mounted in a known directory nor in use by a process. Call it periodically.
     */
    public void retryMissed() throws IOException {
        if (applied.isPresent() && assigned.hasMissed()) {
            int mtu = applied.getAsInt();
            List<Link> ports = new AttachmentSearch(route).ports(LinkSettings.present(route, bridge));
            assigned.complete(mtu, setContainers(ports, mtu));
        }
    }

    private void setAll(int mtu) throws IOException {
        applied = OptionalInt.empty();
        Link master = LinkSettings.present(route, bridge);
        List<Link> ports = new AttachmentSearch(route).ports(master);
        for (Link port : ports) {
            if (port.mtu() != VethPair.LARGEST_MTU) {
                route.links().setMtu(port.index(), VethPair.LARGEST_MTU);
            }
        }
        assigned.begin(master.mtu(), mtu);
        Set<String> missed = setContainers(ports, mtu);
        Optional<Link> device = route.links().get(datapath);
        if (device.isPresent()) {
            route.links().setMtu(device.get().index(), mtu);
        }
        route.links().setMtu(master.index(), mtu);
        assigned.complete(mtu, missed);
        applied = OptionalInt.of(mtu);
        // A link that gets IPv6 back has the kernel's default settings.
        if (master.mtu() < Ipv6Range.MIN_MTU && mtu >= Ipv6Range.MIN_MTU) {
            LinkSettings.refuseRouterAdvertisements(bridge);
        }
    }

    /** Replaces the outdated MTUs behind these ports, and returns the names of the ports whose other end was not found. */
    private Set<String> setContainers(List<Link> ports, int mtu) throws IOException {
        List<Link> due = ports.stream()
                .filter(port -> !assigned.outdated(port.name(), mtu).isEmpty())
                .toList();
        Set<String> missed = due.stream().map(Link::name).collect(Collectors.toCollection(HashSet::new));
        AttachmentSearch.Visitor setter = (port, inside, inner) -> {
            if (assigned.outdated(port.name(), mtu).contains(inner.mtu())
                    && inner.master().isEmpty()) {
                inside.links().setMtu(inner.index(), mtu);
            }
            missed.remove(port.name());
        };
        AttachmentSearch containers = new AttachmentSearch(route);
        containers.visitOnHost(due, setter);
        List<Link> elsewhere =
                due.stream().filter(port -> missed.contains(port.name())).toList();
        if (!elsewhere.isEmpty()) {
            containers.visit(elsewhere, setter);
        }
        return missed;
    }
}
