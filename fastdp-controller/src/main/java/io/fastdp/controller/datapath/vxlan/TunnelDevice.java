package io.fastdp.controller.datapath.vxlan;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.VethPair;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.BridgePort;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Redirects.Redirect;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.VxlanDevice;
import io.fastdp.netlink.route.VxlanDevice.Remote;
import java.io.IOException;
import java.net.Inet6Address;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The known kernel state of one VXLAN device, and the netlink requests that change it to the planned state. Confined to
 * one thread.
 */
final class TunnelDevice {
    /**
     * The parent's MTU minus the VXLAN overhead, which is larger over IPv6. Routes to peers limit the frame size, not
     * the device.
     */
    private static final int MTU = VethPair.LARGEST_MTU - 50;

    private static final int MTU_OVER_IPV6 = MTU - 20;

    /** The redirect to a shared port takes all frames, so it has this priority or the next, after all other filters. */
    private static final int TO_SHARED_PORT = 0xc000;

    private final RouteNetlink route;
    private final TunnelId id;
    private final VxlanDevice found;
    private final Set<Remote> remotes;
    private final NavigableMap<Integer, Redirect> redirects;
    private Optional<LinkIndex> master;
    private Map<BridgePortOption, Boolean> options;
    private int mtu;
    private boolean up;

    TunnelDevice(RouteNetlink route, VxlanDevice found, Set<Remote> remotes, Map<Integer, Redirect> redirects) {
        this.route = route;
        this.id = TunnelId.of(found.vni());
        this.found = found;
        this.remotes = new HashSet<>(remotes);
        this.redirects = new TreeMap<>(redirects);
        this.master = found.link().master();
        this.options = found.link().details().port().map(BridgePort::options).orElse(Map.of());
        this.mtu = found.link().mtu();
        this.up = found.link().isUp();
    }

    /** Creates a device that is down and not yet a bridge port. */
    static TunnelDevice create(RouteNetlink route, TunnelId id, Tunnel wanted, LinkIndex parent) throws IOException {
        String name = DeviceNames.tunnel(id);
        boolean ipv6 = wanted.local() instanceof Inet6Address;
        try {
            if (ipv6) {
                // The kernel requires IPv6 on the parent only while it creates the device.
                LinkSettings.allowIpv6(DeviceNames.TUNNEL_PARENT);
            }
            route.vxlan().create(name, (int) id.value(), wanted.local(), wanted.udpPort(), parent);
        } finally {
            if (ipv6) {
                LinkSettings.disableIpv6(DeviceNames.TUNNEL_PARENT);
            }
        }
        LinkSettings.disableIpv6(name);
        VxlanDevice made = new VxlanDevice(
                LinkSettings.present(route, name), (int) id.value(), wanted.local(), wanted.udpPort(), 0);
        return new TunnelDevice(route, made, Set.of(), Map.of());
    }

    LinkIndex index() {
        return found.link().index();
    }

    Set<Remote> remotes() {
        return remotes;
    }

    /** The device's count of sent packets when it was read. */
    long sent() {
        return found.sent();
    }

    /** The device's tc redirects, by their priorities. */
    Map<Integer, Redirect> redirects() {
        return Collections.unmodifiableMap(redirects);
    }

    /** Whether the device's immutable properties match the plan. */
    boolean fits(Tunnel wanted) {
        return found.local().equals(wanted.local()) && found.udpPort() == wanted.udpPort();
    }

    boolean isPortOf(LinkIndex bridge) {
        return master.equals(Optional.of(bridge));
    }

    /** The {@linkplain PortAssignment shared port} to which the device redirects its frames. */
    Optional<LinkIndex> sharedPort() {
        return Optional.ofNullable(redirects.ceilingEntry(TO_SHARED_PORT))
                .map(each -> each.getValue().to());
    }

    /** Where frames to the source of a tunnel are sent. */
    static Optional<Remote> remote(TunnelId id, Tunnel tunnel) {
        return tunnel.remote()
                .map(address -> new Remote(address, (int) id.reverse().value()));
    }

    /**
     * Applies everything in the plan except redirects and {@link #stopSending}. The device is set up last, so that no
     * frame passes before the port has its options.
     */
    void converge(Tunnel wanted, LinkIndex bridge) throws NetlinkException {
        join(bridge);
        Optional<Remote> remote = remote(id, wanted);
        if (remote.isPresent()) {
            sendTo(Set.of(remote.get()));
        }
        // Learning moves even static forwarding entries to this port, so the port must be able to send first.
        converge(options(wanted));
        deleteRedirects(redirects.tailMap(TO_SHARED_PORT).keySet());
        setUp(true);
    }

    /**
     * Makes the device a shared port.
     *
     * @param like the plan of any of its peers, which determines the port's options
     */
    void convergeAsSharedPort(Tunnel like, Set<Remote> peers, LinkIndex bridge) throws NetlinkException {
        join(bridge);
        sendTo(peers);
        converge(options(like));
        setUp(true);
    }

    /** Lets the device only receive, and hand its frames to a shared port. The new redirect precedes the old one's removal. */
    void deliverThrough(LinkIndex port) throws NetlinkException {
        raiseMtu();
        Redirect wanted = new Redirect(port, false);
        Map<Integer, Redirect> present = redirects.tailMap(TO_SHARED_PORT);
        deleteRedirects(present.keySet().stream().skip(1).toList());
        if (!present.containsValue(wanted)) {
            Map<Integer, Redirect> old = Map.copyOf(present);
            int priority = old.containsKey(TO_SHARED_PORT) ? TO_SHARED_PORT + 1 : TO_SHARED_PORT;
            route.redirects().addToIngress(index(), priority, port);
            redirects.put(priority, wanted);
            deleteRedirects(old.keySet());
            for (Redirect left : old.values()) {
                // What the old port has learnt from this peer would keep its frames on that port.
                NetlinkCalls.attempt(() -> route.links().forgetLearnt(left.to()), Errno.ENODEV, Errno.EINVAL);
            }
        }
        setUp(true);
    }

    private void join(LinkIndex bridge) throws NetlinkException {
        if (!isPortOf(bridge)) {
            setUp(false);
            route.links().setMaster(index(), bridge);
            master = Optional.of(bridge);
            options = Map.of();
        }
        raiseMtu();
    }

    private void raiseMtu() throws NetlinkException {
        int largest = found.local() instanceof Inet6Address ? MTU_OVER_IPV6 : MTU;
        if (mtu != largest) {
            route.links().setMtu(index(), largest);
            mtu = largest;
        }
    }

    /** Deletes the remotes. This is a step of its own, because the bridge's forwarding entries must move first. */
    void stopSending() throws NetlinkException {
        sendTo(Set.of());
    }

    private static Map<BridgePortOption, Boolean> options(Tunnel wanted) {
        return Map.of(
                BridgePortOption.ISOLATED,
                true,
                BridgePortOption.HAIRPIN,
                false,
                BridgePortOption.NEIGH_SUPPRESS,
                true,
                // A peer may send over VXLAN while frames go to it over sleeve.
                BridgePortOption.LEARNING,
                wanted.is(Role.DELIVERS) && wanted.remote().isPresent(),
                BridgePortOption.UNICAST_FLOOD,
                wanted.is(Role.FLOODS),
                BridgePortOption.BROADCAST_FLOOD,
                wanted.is(Role.BROADCASTS),
                BridgePortOption.MULTICAST_FLOOD,
                wanted.is(Role.BROADCASTS));
    }

    private void converge(Map<BridgePortOption, Boolean> wanted) throws NetlinkException {
        if (!options.entrySet().containsAll(wanted.entrySet())) {
            route.links().setPortOptions(index(), wanted);
            if (options.getOrDefault(BridgePortOption.LEARNING, false)
                    && !wanted.getOrDefault(BridgePortOption.LEARNING, false)) {
                route.links().forgetLearnt(index());
            }
            options = wanted;
        }
    }

    /** Adds the new remotes before deleting the old ones, so that no frame is lost. */
    void sendTo(Set<Remote> wanted) throws NetlinkException {
        for (Remote each : wanted) {
            if (!remotes.contains(each)) {
                route.vxlan().add(index(), each);
                remotes.add(each);
            }
        }
        for (Remote old : List.copyOf(remotes)) {
            if (!wanted.contains(old)) {
                route.vxlan()
                        .delete(index(), old.vni() == Remote.OWN_VNI ? new Remote(old.address(), found.vni()) : old);
                remotes.remove(old);
            }
        }
    }

    private void setUp(boolean wanted) throws NetlinkException {
        if (wanted && !up) {
            route.links().setUp(index());
        } else if (!wanted && up) {
            route.links().setDown(index());
        }
        up = wanted;
    }

    /**
     * Replaces the device's tc redirects, except that to a shared port.
     *
     * @param heartbeats the redirect that takes only heartbeats; it may be among the wanted ones
     */
    void redirect(Set<Redirect> wanted, Redirect heartbeats) throws NetlinkException {
        Set<Redirect> missing = new HashSet<>(wanted);
        for (Map.Entry<Integer, Redirect> each :
                Map.copyOf(redirects.headMap(TO_SHARED_PORT)).entrySet()) {
            if (!missing.remove(each.getValue())) {
                deleteRedirects(Set.of(each.getKey()));
            }
        }
        int priority = 1;
        for (Redirect each : missing) {
            while (redirects.containsKey(priority)) {
                priority++;
            }
            if (each.equals(heartbeats)) {
                route.redirects().addForZeroAddresses(index(), priority, each.to());
            } else {
                route.redirects().add(index(), priority, each);
            }
            redirects.put(priority, each);
        }
    }

    private void deleteRedirects(Collection<Integer> priorities) throws NetlinkException {
        for (int priority : List.copyOf(priorities)) {
            route.redirects().delete(index(), priority);
            redirects.remove(priority);
        }
    }
}
