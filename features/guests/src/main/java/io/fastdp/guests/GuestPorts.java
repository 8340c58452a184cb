package io.fastdp.guests;

import com.google.common.base.Stopwatch;
import com.google.common.collect.Sets;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.GuestPort;
import io.fastdp.controller.attach.GuestPort.Role;
import io.fastdp.controller.attach.GuestPort.State;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of the ports that have one guest's addresses speaks for it. Their states are in the ports' aliases, so they outlast the agent.
 * {@link #admit} runs on any thread, and {@link #reconcile} on the kernel programmer's. Both block on the kernel.
 *
 * <pre>
 * standby → active  a RARP arrives, or KubeVirt marks the pod
 * standby → vacant  no living node has the MAC address
 * active  → vacant  another node announces the MAC address
 * vacant  → active  a frame from the MAC address arrives, or the pod is still the marked target of a migration
 * </pre>
 *
 * <p>If the container's own interface has the MAC address, there is no guest to wait for. Its port is active whenever no living node has the address.
 */
public final class GuestPorts implements GuestPort.Admission, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(GuestPorts.class);

    private final Node node;
    private final StandbyTable standby;
    private final PeerLiveness liveness = new PeerLiveness();
    private final Stopwatch uptime = Stopwatch.createStarted();

    /**
     * The parts of the agent that this class uses.
     *
     * @param search finds all containers, on the kernel programmer's thread
     */
    public record Node(
            NetlinkKernel kernel,
            RouteNetlink route,
            LinkIndex bridge,
            Supplier<ForwardingState> state,
            AttachedContainers attached,
            AttachedContainers.Search search) {}

    /** Adopts the ports of the attached containers, and changes nothing yet. Call this when the mesh starts. */
    public GuestPorts(Node node) {
        this.node = node;
        this.standby = new StandbyTable(node.kernel());

        node.attached().lastPublished().stream()
                .filter(each -> each.guest().filter(GuestPort::isOnStandby).isPresent())
                .forEach(each -> standby.adopt(each.hostIndex()));
    }

    /** Names a port's container for the operator. */
    public static String nameOf(Attachment container) {
        return LogMessageFormatter.singleLine(
                container.pod().map(pod -> "pod " + pod).orElse("port " + container.hostLink()));
    }

    @Override
    public Optional<State> admit(Link port, MacAddress mac, Set<InetAddress> addresses, Role role) {
        updateLiveness();
        // A held peer still gets the guest's frames, so the new container must have time to pass its MAC address on.
        endpoints()
                .remote()
                .peerOf(mac)
                .filter(node.state().get().held().byName()::containsKey)
                .ifPresent(liveness::extend);
        if (role == Role.FIRST_LAUNCHER || (role == Role.MAC_ONLY && !mayBeElsewhere(mac))) {
            return Optional.of(State.ACTIVE);
        }
        deleteStaleConnections(addresses);
        try {
            standby.add(port.index());
            LOG.info("Guest {}: port {} is on standby until the guest arrives", mac, port.name());
            return Optional.of(State.STANDBY);
        } catch (NetlinkException e) {
            LOG.warn(
                    "Cannot put port {} on standby, so it may take the traffic of {} too early: {}",
                    port.name(),
                    mac,
                    e.getMessage());
            return Optional.of(State.VACANT);
        }
    }

    /** Follows arrivals and departures, and repairs the table. Call this about once a second. */
    public void reconcile() throws IOException {
        reconcile(Set.of());
    }

    /** Activates a port whose guest has arrived without a RARP. */
    public void activate(LinkIndex port) throws IOException {
        reconcile(Set.of(port));
    }

    private void reconcile(Set<LinkIndex> marked) throws IOException {
        updateLiveness();
        for (LinkIndex port : standby.ports()) {
            if (node.route().links().get(port).isEmpty()) {
                standby.remove(port);
            }
        }
        Set<LinkIndex> arrived = Sets.union(standby.audit(), marked);

        if (!changes(arrived).isEmpty()) {
            // A container may have passed its MAC address to a guest since the last scan.
            node.attached().search(node.search());
            for (Map.Entry<Attachment, State> each : changes(arrived).entrySet()) {
                change(each.getKey(), each.getValue());
            }
            standby.audit();
            node.attached().search(node.search());
        }
        deleteStaleEntries();
    }

    /** A frame from a vacant port leaves an entry in the bridge, which keeps local traffic there after another node has announced the guest again. */
    private void deleteStaleEntries() throws NetlinkException {
        for (Attachment each : guests()) {
            GuestPort guest = each.guest().orElseThrow();
            if (guest.state() == State.VACANT && isOnlyRemote(guest.mac()) && isLearnt(each, guest.mac())) {
                NetlinkCalls.attempt(
                        () -> node.route().fdb().deleteAll(List.of(FdbEntry.stat(each.hostIndex(), guest.mac()))),
                        Errno.ENODEV);
            }
        }
    }

    private boolean isOnlyRemote(MacAddress mac) {
        EndpointTable now = endpoints();
        return now.remote().containsKey(mac) && !now.local().containsKey(mac);
    }

    private boolean isLearnt(Attachment container, MacAddress mac) throws NetlinkException {
        return node.route()
                .fdb()
                .get(node.bridge(), mac)
                .filter(entry -> entry.port().equals(container.hostIndex()))
                .isPresent();
    }

    /** The containers that have a {@link GuestPort}. Any thread may call this. */
    public List<Attachment> guests() {
        return node.attached().lastPublished().stream()
                .filter(each -> each.guest().isPresent())
                .toList();
    }

    private void deleteStaleConnections(Set<InetAddress> addresses) {
        Set<InetAddress> local = new HashSet<>();
        endpoints().local().values().forEach(each -> local.addAll(each.addresses()));
        guests().forEach(each -> local.addAll(each.addressesWithGuest()));
        addresses.forEach(address -> StaleConnections.delete(node.kernel(), address, local));
    }

    private Map<Attachment, State> changes(Set<LinkIndex> arrived) throws NetlinkException {
        Map<Attachment, State> changes = new HashMap<>();
        for (Attachment each : guests()) {
            GuestPort guest = each.guest().orElseThrow();
            State next = arrived.contains(each.hostIndex()) ? State.ACTIVE : next(each, guest);
            if (next != guest.state()) {
                changes.put(each, next);
            }
        }
        return changes;
    }

    private State next(Attachment container, GuestPort guest) throws NetlinkException {
        MacAddress mac = guest.mac();
        EndpointTable now = endpoints();
        boolean isLocal = now.local().containsKey(mac);
        boolean isRemote = now.remote().containsKey(mac);
        if (guest.isActive()) {
            return now.hasLeft(mac) || (isLocal && isRemote) ? State.VACANT : State.ACTIVE;
        }
        if (!isRemote && isLearnt(container, mac)) {
            return State.ACTIVE;
        }
        if (isLocal || mayBeElsewhere(mac)) {
            return guest.state();
        }
        return hasMacItself(container) && node.attached().ownership().mayUse(container.hostIndex(), mac)
                ? State.ACTIVE
                : State.VACANT;
    }

    /** The published list hides the MAC address of an inactive guest. */
    private static boolean hasMacItself(Attachment inactive) {
        return inactive.mac().isZero();
    }

    private void change(Attachment container, State next) throws NetlinkException {
        GuestPort guest = container.guest().orElseThrow();
        LinkIndex index = container.hostIndex();
        Optional<Link> port = node.route().links().get(index);
        if (port.isEmpty()) {
            return;
        }
        if (next == State.ACTIVE
                && guest.isOnStandby()
                && hasMacItself(container)
                && guest.addresses().isEmpty()) {
            // As for any container, the source guard cuts the earlier holder off if its node returns.
            node.attached().ownership().grant(port.get(), Optional.of(guest.mac()), Set.of(), Set.of());
        }
        NetlinkCalls.attempt(
                () -> {
                    if (next == State.ACTIVE) {
                        node.route().fdb().putAll(List.of(FdbEntry.stat(index, guest.mac())));
                    } else if (guest.isActive()) {
                        // Without a RARP from the new node, the bridge would keep sending to this port.
                        node.route().fdb().deleteAll(List.of(FdbEntry.stat(index, guest.mac())));
                    }
                    node.route().links().setAlias(index, guest.aliasIn(next, port.get()));
                },
                Errno.ENODEV);
        standby.remove(index);
        LOG.info(
                "Guest {}: {} has changed from {} to {}",
                guest.mac(),
                nameOf(container),
                guest.state().code(),
                next.code());
    }

    private void updateLiveness() {
        liveness.update(node.state().get().live().peers().keySet(), uptime.elapsed());
    }

    private boolean mayBeElsewhere(MacAddress mac) {
        EndpointTable now = endpoints();
        return liveness.mayBeElsewhere(now.remote().peerOf(mac), now.announcing());
    }

    private EndpointTable endpoints() {
        return node.state().get().endpoints();
    }

    @Override
    public void close() {
        standby.close();
    }
}
