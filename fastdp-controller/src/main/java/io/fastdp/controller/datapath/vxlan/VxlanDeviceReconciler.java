package io.fastdp.controller.datapath.vxlan;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.device.BestEffort;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.plan.TunnelPlan;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Role;
import io.fastdp.controller.forwarding.plan.TunnelPlan.Tunnel;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.controller.kernel.DataPathReconciler;
import io.fastdp.controller.kernel.ProgrammerCounters;
import io.fastdp.controller.kernel.ProgrammerCounters.Count;
import io.fastdp.controller.kernel.ReachableEndpoints;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.LinkSpec;
import io.fastdp.netlink.route.Redirects.Redirect;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.VxlanDevice;
import io.fastdp.netlink.route.VxlanDevice.Remote;
import io.fastdp.odp.Action;
import io.fastdp.odp.PacketOut;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the node's per-peer VXLAN devices with the newest {@link TunnelPlan}. Confined to the kernel programmer's
 * thread.
 */
final class VxlanDeviceReconciler implements DataPathReconciler {
    /** The devices for relayed frames are ports of one bridge, which can have 1023. Further pairs are not relayed. */
    static final int MAX_RELAYS = 750;

    private static final int NEARLY_FULL = 700;

    private static final String PROBLEM = "VXLAN devices";
    private static final Logger LOG = LoggerFactory.getLogger(VxlanDeviceReconciler.class);

    private final RouteNetlink route;
    private final BridgeState bridge;
    private final PeerPorts ports;
    private final TunnelReader reader;
    private final TunnelSender sender;
    private final TunnelRedirects redirects;
    private final PortAssignment assignment;
    private final SharedPortEntries entries;
    private final Map<TunnelId, TunnelDevice> devices = new HashMap<>();

    /** Adopted devices that no plan has contained yet. */
    private final Set<TunnelId> adopted = new HashSet<>();

    /** The planned devices that carry frames. */
    private Map<TunnelId, Tunnel> working = Map.of();

    /** The shared port of each planned device that is no bridge port itself. */
    private Map<TunnelId, TunnelId> shared = Map.of();

    /** The bridge of relays, once a pass has needed it. */
    private Optional<LinkIndex> relays = Optional.empty();

    /** The devices whose remotes may differ from those in {@link #devices}. */
    private final Set<LinkIndex> staleRemotes = new HashSet<>();

    private TunnelPlan current = TunnelPlan.EMPTY;
    private Optional<String> problem = Optional.empty();

    /** A table that has not read the kernel; it closes none of its arguments. */
    VxlanDeviceReconciler(
            RouteNetlink route, BridgeState bridge, PeerPorts ports, TunnelReader reader, TunnelSender sender) {
        this.route = route;
        this.bridge = bridge;
        this.ports = ports;
        this.reader = reader;
        this.sender = sender;
        this.assignment = new PortAssignment(route, bridge.bridge());
        this.entries = new SharedPortEntries(route, bridge.bridge());
        this.redirects = new TunnelRedirects(bridge.capture());
    }

    /** Adopts the devices that exist. They are kept until {@link #endAdoption}, even if no plan contains them. */
    void adopt() throws NetlinkException {
        read(id -> true);
        adopted.addAll(devices.keySet());
        devices.forEach(redirects::onAdopted);
        publish();
    }

    @Override
    public void endAdoption() throws NetlinkException {
        adopted.clear();
        entries.reread();
        removeUnwanted();
    }

    /** @param withRedirects the devices whose redirects are read; the others are assumed to have kept theirs */
    private void read(Predicate<TunnelId> withRedirects) throws NetlinkException {
        Map<TunnelId, TunnelDevice> found = new HashMap<>();
        for (VxlanDevice each : route.vxlan().list()) {
            TunnelId id = TunnelId.of(each.vni());
            LinkIndex index = each.link().index();
            if (each.link().name().equals(DeviceNames.tunnel(id))) {
                found.put(
                        id,
                        new TunnelDevice(
                                route,
                                each,
                                remotes(id, each.link()),
                                withRedirects.test(id) ? route.redirects().of(index) : knownRedirects(id, index)));
            }
        }
        devices.clear();
        devices.putAll(found);
        staleRemotes.clear();
    }

    @Override
    public void onRemotesChanged(Predicate<LinkIndex> changed) {
        devices.values().stream().map(TunnelDevice::index).filter(changed).forEach(staleRemotes::add);
    }

    /** Reads a device's remotes only if they may have changed, because the kernel walks the bridge's whole FDB for that. */
    private Set<Remote> remotes(TunnelId id, Link link) throws NetlinkException {
        TunnelDevice known = devices.get(id);
        if (known != null && known.index().equals(link.index()) && !staleRemotes.contains(link.index())) {
            return known.remotes();
        }
        return link.master().isPresent() ? route.vxlan().remotes(link.master().get(), link.index()) : Set.of();
    }

    private Map<Integer, Redirect> knownRedirects(TunnelId id, LinkIndex index) throws NetlinkException {
        TunnelDevice known = devices.get(id);
        return known != null && known.index().equals(index)
                ? known.redirects()
                : route.redirects().of(index);
    }

    /** Creates and updates devices; {@link #removeUnwanted} follows when no forwarding entry leads to old ones. */
    void want(TunnelPlan plan) throws NetlinkException {
        if (!plan.equals(current)) {
            current = plan;
            converge();
        }
    }

    private void converge() throws NetlinkException {
        adopted.removeAll(current.tunnels().keySet());
        Map<TunnelId, Tunnel> done = new HashMap<>();
        List<String> failures = new ArrayList<>();
        Map<TunnelId, Tunnel> wanted = withinLimit();
        relays = Optional.empty();
        shared = assignment.assign(Maps.filterValues(wanted, each -> each.is(Role.DELIVERS)), devices);
        Set<TunnelId> sharedPorts = convergeSharedPorts(failures);
        wanted.forEach((id, tunnel) -> attempt(id, failures, () -> {
            TunnelId port = shared.get(id);
            if (port == null) {
                device(id, tunnel).converge(tunnel, tunnel.is(Role.DELIVERS) ? bridge.bridge() : relays());
            } else if (sharedPorts.contains(port)) {
                device(id, tunnel)
                        .deliverThrough(requireNonNull(devices.get(port)).index());
            } else {
                return;
            }
            done.put(id, tunnel);
        }));
        working = done;
        done.forEach((id, tunnel) -> attempt(id, failures, () -> redirect(id, tunnel)));
        setProblem(failures.stream().findFirst().or(() -> limit(wanted.size())));
        publish();
    }

    /** Returns the shared ports that work. Each goes on sending to the adopted peers that no plan has contained yet. */
    private Set<TunnelId> convergeSharedPorts(List<String> failures) {
        Map<TunnelId, Tunnel> like = new HashMap<>();
        SetMultimap<TunnelId, Remote> remotes = HashMultimap.create();
        shared.forEach((id, port) -> {
            Tunnel tunnel = requireNonNull(current.tunnels().get(id));
            like.put(port, tunnel);
            TunnelDevice.remote(id, tunnel).ifPresent(remote -> remotes.put(port, remote));
        });
        sharedPorts().forEach((port, device) -> remotes.putAll(port, Sets.filter(device.remotes(), this::isAdopted)));
        Set<TunnelId> done = new HashSet<>();
        like.forEach((port, tunnel) -> attempt(port, failures, () -> {
            device(port, tunnel).convergeAsSharedPort(tunnel, remotes.get(port), bridge.bridge());
            done.add(port);
        }));
        sharedPorts().forEach((port, device) -> attempt(port, failures, () -> device.sendTo(remotes.get(port))));
        return done;
    }

    private Map<TunnelId, TunnelDevice> sharedPorts() {
        return Maps.filterKeys(devices, TunnelId::isLoop);
    }

    private boolean isAdopted(Remote remote) {
        return adopted.contains(TunnelId.of(remote.vni()).reverse());
    }

    /** Limits the plan to {@link #MAX_RELAYS} devices for relays, preferring existing devices. */
    private Map<TunnelId, Tunnel> withinLimit() {
        Map<TunnelId, Tunnel> within =
                new LinkedHashMap<>(Maps.filterValues(current.tunnels(), each -> each.is(Role.DELIVERS)));
        current.tunnels().entrySet().stream()
                .filter(each -> !each.getValue().is(Role.DELIVERS))
                .sorted(Comparator.comparing(each -> !devices.containsKey(each.getKey())))
                .limit(MAX_RELAYS)
                .forEach(each -> within.put(each.getKey(), each.getValue()));
        return within;
    }

    private Optional<String> limit(int made) {
        long needed = current.tunnels().values().stream()
                .filter(each -> !each.is(Role.DELIVERS))
                .count();
        String without =
                made < current.tunnels().size() ? "; " + (current.tunnels().size() - made) + " are missing" : "";
        return needed < NEARLY_FULL
                ? Optional.empty()
                : Optional.of(needed + " VXLAN devices are needed to relay, and the limit is " + MAX_RELAYS + without
                        + ": use openvswitch on this node");
    }

    private TunnelDevice device(TunnelId id, Tunnel wanted) throws IOException {
        TunnelDevice device = devices.get(id);
        if (device == null || !device.fits(wanted)) {
            remove(id);
            redirects.onCreated(id);
            device = TunnelDevice.create(route, id, wanted, bridge.capture());
            devices.put(id, device);
        }
        return device;
    }

    private LinkIndex relays() throws IOException {
        if (relays.isEmpty()) {
            if (route.links().get(DeviceNames.RELAYS).isEmpty()) {
                route.links().create(LinkSpec.bridge(DeviceNames.RELAYS));
            }
            relays = Optional.of(LinkSettings.present(route, DeviceNames.RELAYS).index());
        }
        return relays.get();
    }

    private void redirect(TunnelId id, Tunnel tunnel) throws IOException {
        redirects.converge(id, requireNonNull(devices.get(id)), tunnel, onward(tunnel));
    }

    private Set<Redirect> onward(Tunnel tunnel) {
        return tunnel.onward().stream()
                .filter(working::containsKey)
                .map(id -> new Redirect(requireNonNull(devices.get(id)).index(), tunnel.is(Role.DELIVERS)))
                .collect(Collectors.toSet());
    }

    /** A request to the kernel. */
    private interface Change {
        void make() throws IOException;
    }

    /** A failure on one device does not stop the others; the next audit retries it. */
    private static void attempt(TunnelId id, List<String> failures, Change change) {
        try {
            change.make();
        } catch (IOException e) {
            failures.add("VXLAN device " + DeviceNames.tunnel(id) + " does not work: " + e.getMessage());
        }
    }

    private void setProblem(Optional<String> now) {
        if (now.isPresent() && problem.isEmpty()) {
            LOG.warn("{}", now.get());
        }
        problem = now;
    }

    /** Updates the device counters, and opens or closes the problem for failed devices. */
    @Override
    public void report(ProgrammerCounters counters, OpenProblems problems) {
        counters.set(Count.TUNNELS_WANTED, current.tunnels().size());
        counters.set(Count.TUNNELS_WORKING, working.size());
        problem.ifPresentOrElse(
                line -> problems.report(PROBLEM, ProblemCode.KERNEL_PROGRAMMING, line),
                () -> problems.resolve(PROBLEM));
    }

    private void publish() throws NetlinkException {
        Map<LinkIndex, Boolean> all = new HashMap<>();
        Map<LinkIndex, Tunnel> read = new HashMap<>();
        Set<LinkIndex> redirecting = new HashSet<>();
        Set<TunnelId> broadcasting = Maps.filterValues(working, each -> each.is(Role.BROADCASTS)).keySet().stream()
                .map(this::portOf)
                .collect(Collectors.toSet());
        devices.forEach((id, device) -> {
            Tunnel tunnel = working.get(id);
            all.put(device.index(), broadcasting.contains(id));
            if (tunnel != null) {
                read.put(device.index(), tunnel);
            }
            if (redirects.passesHeartbeats(device)) {
                redirecting.add(device.index());
            }
        });
        ports.setTunnels(all);
        reader.read(read, redirecting);
    }

    /** The device that sends the frames of a planned one. */
    private TunnelId portOf(TunnelId id) {
        return shared.getOrDefault(id, id);
    }

    @Override
    public void reach(ReachableEndpoints endpoints) throws NetlinkException {
        Map<PeerName, SharedPortEntries.Target> targets = new HashMap<>();
        shared.forEach((id, port) -> {
            Tunnel tunnel = working.get(id);
            TunnelDevice device = devices.get(port);
            if (tunnel != null && device != null) {
                TunnelDevice.remote(id, tunnel)
                        .map(remote -> new SharedPortEntries.Target(device.index(), remote))
                        .ifPresent(target -> targets.put(tunnel.source(), target));
            }
        });
        Set<LinkIndex> all = sharedPorts().values().stream()
                .filter(device -> device.isPortOf(bridge.bridge()))
                .map(TunnelDevice::index)
                .collect(Collectors.toSet());
        entries.put(endpoints, targets, all, this::isAdopted);
    }

    /** The ports of the peers to which the kernel sends frames. */
    @Override
    public Map<PeerName, LinkIndex> peerPorts() {
        Map<PeerName, LinkIndex> found = new HashMap<>();
        working.forEach((id, tunnel) -> {
            TunnelDevice device = devices.get(portOf(id));
            if (device != null && tunnel.is(Role.DELIVERS) && tunnel.remote().isPresent()) {
                found.put(tunnel.source(), device.index());
            }
        });
        return found;
    }

    @Override
    public void removeUnwanted() throws NetlinkException {
        entries.removeStale();
        Set<TunnelId> sharedPorts = Set.copyOf(shared.values());
        for (TunnelId id : List.copyOf(devices.keySet())) {
            if (!current.tunnels().containsKey(id) && !sharedPorts.contains(id) && !adopted.contains(id)) {
                remove(id);
            } else if (working.containsKey(id) && working.get(id).remote().isEmpty()) {
                requireNonNull(devices.get(id)).stopSending();
            }
        }
    }

    private void remove(TunnelId id) throws NetlinkException {
        TunnelDevice device = devices.get(id);
        if (device != null) {
            route.links().delete(device.index());
            devices.remove(id);
        }
    }

    /**
     * Sends frames as their actions say, whose vports are {@linkplain DatapathPorts#ofTunnels UDP ports}. A neighbour without a
     * working device gets no heartbeat, so that it is reached over sleeve.
     */
    @Override
    public void send(List<PacketOut> frames) throws IOException {
        BestEffort.run(frames, frame -> {
            boolean heartbeat = frame.frame().getLong(0) == 0;
            frame.hash().ifPresent(sender::followHash);
            List<Action> actions = frame.actions();
            for (int i = 1; i < actions.size(); i++) {
                if (actions.get(i - 1) instanceof Action.SetTunnel set
                        && actions.get(i) instanceof Action.Output output
                        && (!heartbeat
                                || working.containsKey(
                                        TunnelId.of(set.tunnel().id()).reverse()))) {
                    sender.send(frame.frame(), set.tunnel(), output.port().value());
                }
            }
        });
    }

    /** A path counts as used if its device or its shared port has sent frames since the previous audit. */
    @Override
    public AgentEvent.FlowsUsed audit(Duration recent) throws NetlinkException {
        Map<TunnelId, TunnelDevice> before = Map.copyOf(devices);
        read(redirects.takeDue(working, devices.keySet())::contains);
        ImmutableSet.Builder<InetAddress> used = ImmutableSet.builder();
        Set<TunnelId> sending = Maps.filterEntries(devices, each -> {
                    TunnelDevice was = before.get(each.getKey());
                    return was != null && was.sent() != each.getValue().sent();
                })
                .keySet();
        redirects.onAudit(sending);
        Maps.filterKeys(working, id -> sending.contains(portOf(id)))
                .values()
                .forEach(tunnel -> tunnel.remote().ifPresent(used::add));
        assignment.recount();
        entries.rereadNext();
        converge();
        return new AgentEvent.FlowsUsed(ImmutableSet.of(), used.build());
    }
}
