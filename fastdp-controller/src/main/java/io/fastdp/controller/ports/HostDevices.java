package io.fastdp.controller.ports;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Divides the host's network devices into uplinks, which lead to other hosts, and internal devices, which lead to its own
 * containers and guests. Immutable.
 *
 * <p>A veth, netkit or tap device is internal, unless the default route or the route to a member uses it, or its name is
 * that of an uplink. A bridge is internal unless the default route uses it, or one of its ports is an uplink.
 *
 * @param uplinks begins with those that lead to members
 * @param internal leaves out the agent's devices whose names begin with {@link DeviceNames#PORT_PREFIX}
 * @param guests the members and admitted networks behind internal devices
 */
record HostDevices(List<String> uplinks, List<Device> internal, List<Guest> guests) {
    /** A new device of these kinds counts as internal until an agent has looked at it. */
    static final List<String> INTERNAL_KINDS = List.of("bridge", "veth", "netkit");

    /** The names that runtimes give to the interfaces of a node that runs in a container, and those of ZeroTier's taps. */
    private static final Pattern UPLINK_NAME = Pattern.compile("(e|eth|net|host)\\d+|zt\\w+");

    /** No host has a route of its own to these addresses (RFC 5737 and 9637), so they find the default routes. */
    private static final List<IpPrefix> ELSEWHERE =
            List.of(IpPrefix.parse("203.0.113.254/32"), IpPrefix.parse("3fff:fff::fffe/128"));

    record Device(String name, String kind) {}

    record Guest(String device, IpPrefix source) {}

    interface Router {
        /** Returns the device through which this host sends to another one, or {@link LinkIndex#NONE}. */
        LinkIndex deviceTo(InetAddress address) throws NetlinkException;
    }

    /** @param own the names of the agent's bridge and datapath */
    static HostDevices of(List<Link> links, Collection<String> own, PortPlan.Senders senders, Router router)
            throws NetlinkException {
        Set<LinkIndex> defaults = new HashSet<>();
        for (IpPrefix each : ELSEWHERE) {
            defaults.add(router.deviceTo(each.address()));
        }
        ListMultimap<LinkIndex, IpPrefix> members =
                byDevice(senders.members().stream().map(IpPrefix::host).toList(), router);
        ListMultimap<LinkIndex, IpPrefix> admitted = byDevice(senders.admitted(), router);
        Set<LinkIndex> outward = new HashSet<>(defaults);
        for (Link link : links) {
            if (!link.isOfKind("bridge") && (leadsOutside(link) || members.containsKey(link.index()))) {
                outward.add(link.index());
                link.master().ifPresent(outward::add);
            }
        }
        List<String> uplinks = new ArrayList<>();
        List<Device> internal = new ArrayList<>();
        List<Guest> guests = new ArrayList<>();
        for (Link link : links) {
            String name = link.name();
            boolean isOwn = own.contains(name);
            if (name.startsWith(DeviceNames.PORT_PREFIX) || link.isLoopback() || link.isOfKind("dummy")) {
                continue;
            }
            if (!isOwn && outward.contains(link.index())) {
                uplinks.add(members.containsKey(link.index()) ? 0 : uplinks.size(), name);
                continue;
            }
            internal.add(new Device(name, link.details().kind().orElse("")));
            admitted.get(link.index()).forEach(each -> guests.add(new Guest(name, each)));
            if (!isOwn) {
                members.get(link.index()).forEach(each -> guests.add(new Guest(name, each)));
            }
        }
        guests.sort(Comparator.comparing(Guest::toString));
        return new HostDevices(uplinks, internal, guests);
    }

    /** A network that is wider than a device's route is not behind that device, so {@code 0.0.0.0/0} admits no container. */
    private static ListMultimap<LinkIndex, IpPrefix> byDevice(List<IpPrefix> networks, Router router)
            throws NetlinkException {
        ListMultimap<LinkIndex, IpPrefix> found = ArrayListMultimap.create();
        for (IpPrefix network : networks) {
            LinkIndex device = router.deviceTo(network.network());
            if (device.equals(router.deviceTo(network.last()))) {
                found.put(device, network.subnet());
            }
        }
        return found;
    }

    private static boolean leadsOutside(Link link) {
        boolean isTap = link.isOfKind("tun") && !link.mac().isZero();
        boolean isVirtual = isTap || link.isOfKind("veth") || link.isOfKind("netkit") || link.isOfKind("dummy");
        return !isVirtual || UPLINK_NAME.matcher(link.name()).matches();
    }
}
