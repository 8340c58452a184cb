package io.fastdp.controller.bridge;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PortAttacher;
import io.fastdp.controller.datapath.BridgePlan;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.selection.DataPathSelector;
import io.fastdp.controller.device.BestEffort;
import io.fastdp.controller.device.BridgeException;
import io.fastdp.controller.device.BridgeFeature;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.LinkSettings;
import io.fastdp.controller.device.RepairBackoff;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.route.BridgePort;
import io.fastdp.netlink.route.BridgePortOption;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the agent's network devices: detects and repairs changes made by other programs, such as a bridge set
 * down or a port removed from it. Confined to one thread, except {@link #problem}, {@link #stop}, {@link #isStopped}
 * and {@link #alarm}; blocks on the kernel.
 */
public final class DeviceReconciler {
    /** Interval between two checks. */
    static final Duration INTERVAL = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(DeviceReconciler.class);

    private final DataPathSelector selector;
    private final RouteNetlink route;
    private final Supplier<BridgePlan> plan;
    private final BridgeState initial;
    private final RepairBackoff backoff;
    private final Runnable restart;
    private Map<String, Link> expected = Map.of();
    private String reported = "";
    private volatile Optional<String> problem = Optional.empty();
    private volatile boolean stopped;
    private volatile Runnable alarmed = () -> {};

    /**
     * Checks nothing yet.
     *
     * @param route not closed by this object
     * @param plan the devices that the node should have
     * @param initial the devices when the agent started
     * @param restart restarts the agent, which then creates missing devices
     */
    public DeviceReconciler(
            DataPathSelector selector,
            RouteNetlink route,
            Supplier<BridgePlan> plan,
            BridgeState initial,
            RepairBackoff backoff,
            Runnable restart) {
        this.selector = selector;
        this.route = route;
        this.plan = plan;
        this.initial = initial;
        this.backoff = backoff;
        this.restart = restart;
    }

    /** Why containers are disconnected, if they are. */
    public Optional<String> problem() {
        return problem;
    }

    /** Stops repairs, because the devices are being removed. */
    public void stop() {
        stopped = true;
    }

    /** Whether repairs have stopped, because the agent ends or restarts. */
    boolean isStopped() {
        return stopped;
    }

    /** The kernel has reported a change that may disconnect containers. For any thread. */
    public void alarm() {
        alarmed.run();
    }

    /** Calls this at each {@link #alarm}; it must not block. */
    void onAlarm(Runnable next) {
        alarmed = next;
    }

    /**
     * Checks and repairs the devices. Returns whether a repair was made, after which the kernel may have lost entries
     * of these devices.
     */
    public boolean check() throws IOException {
        if (stopped) {
            return false;
        }
        List<Link> links = checkedLinks();
        Map<String, Link> found = own(links);
        Set<String> changed = lostDevices(found);
        boolean disconnected = !changed.isEmpty();
        if (expected.isEmpty() && !disconnected) {
            expected = endHairpin(found) ? own(route.links().list()) : found;
        }
        for (Link link : expected.values()) {
            Link now = found.get(link.name());
            if (now == null || !isUnchanged(link, now)) {
                changed.add(link.name());
                disconnected |= now == null || !carries(link, now);
            }
        }
        problem =
                disconnected ? Optional.of("another program changed " + String.join(", ", changed)) : Optional.empty();
        restoreSettings(found.keySet());
        disableFeatures();
        if (changed.stream().anyMatch(backoff::isDue) && (repairOwn(changed) || stopped)) {
            return !stopped;
        }
        if (initial.routerPort().isPresent() && found.containsKey(plan.get().bridge())) {
            reattachContainers(links);
        }
        Optional<Link> datapath = initial.openvswitch().flatMap(state -> Optional.ofNullable(found.get(state.name())));
        if (datapath.isPresent()) {
            raiseVxlan(links, datapath.get());
        }
        return false;
    }

    /**
     * The devices that were deleted, replaced or detached since their setup. That can happen before the first check,
     * which must not take the damaged state for the expected one.
     */
    private Set<String> lostDevices(Map<String, Link> found) {
        Map<String, LinkIndex> created = new HashMap<>();
        created.put(plan.get().bridge(), initial.bridge());
        created.put(initial.captureName(), initial.capture());
        initial.routerPort().ifPresent(port -> created.put(DeviceNames.ROUTER_PORT, port));
        initial.openvswitch()
                .ifPresent(datapath -> created.put(
                        datapath.name(), new LinkIndex(datapath.index().value())));
        Set<String> lost = new TreeSet<>();
        created.forEach((name, index) -> {
            Link now = found.get(name);
            if (now == null
                    || !now.index().equals(index)
                    || (name.equals(DeviceNames.ROUTER_PORT) && !now.master().equals(Optional.of(initial.bridge())))) {
                lost.add(name);
            }
        });
        return lost;
    }

    /** Leaves out the VXLAN devices for peers, of which there may be hundreds, and which have their own audit. */
    private List<Link> checkedLinks() throws NetlinkException {
        if (initial.type() != BridgeType.VXLAN) {
            return route.links().list();
        }
        List<Link> links = new ArrayList<>(route.links().ofKind("veth"));
        route.links()
                .get(plan.get().bridge())
                .filter(link -> !link.isOfKind("veth"))
                .ifPresent(links::add);
        return links;
    }

    /** Brings VXLAN vports up: NetworkManager sets them down when it is told to leave them alone. */
    private void raiseVxlan(List<Link> links, Link datapath) throws IOException {
        BestEffort.run(links, link -> {
            boolean isVport = DeviceNames.isVxlan(link.name()) && link.master().equals(Optional.of(datapath.index()));
            if (isVport && !link.isUp() && backoff.isDue(link.name())) {
                route.links().setUp(link.index());
                backoff.repaired(List.of(link.name()));
            }
        });
    }

    private void restoreSettings(Collection<String> names) {
        List<String> between = names.stream()
                .filter(name -> name.startsWith(DeviceNames.PREFIX))
                .toList();
        List<String> wrong = LinkSettings.restore(
                plan.get().bridge(), initial.captureName(), between, path -> backoff.isDue(setting(path)));
        backoff.repaired(wrong.stream().map(DeviceReconciler::setting).toList());
    }

    private void disableFeatures() throws NetlinkException {
        for (BridgeFeature feature : BridgeFeature.enabled(route, initial.bridge())) {
            String setting = feature.keyword() + " of " + plan.get().bridge();
            if (backoff.isDue(setting)) {
                feature.disable(route, initial.bridge());
                backoff.repaired(List.of(setting));
            }
        }
    }

    private static String setting(String path) {
        return "the kernel's setting net/" + path;
    }

    /**
     * Ends hairpin mode, which returns frames to their sender, if it was on before the agent started. Returns whether
     * it was.
     */
    private boolean endHairpin(Map<String, Link> found) throws NetlinkException {
        Link port = found.get(DeviceNames.ROUTER_PORT);
        if (port == null || port.details().port().stream().noneMatch(each -> each.has(BridgePortOption.HAIRPIN))) {
            return false;
        }
        route.links().setPortOptions(port.index(), Map.of(BridgePortOption.HAIRPIN, false));
        backoff.repaired(List.of("hairpin mode of " + port.name()));
        return true;
    }

    /** Repairs the agent's devices. Returns whether they are the same ones as before; if not, the agent restarts. */
    private boolean repairOwn(Set<String> changed) throws IOException {
        boolean same;
        try {
            same = hasItsType()
                    && selector.select(plan.get().as(initial.type())).hasSameDevices(initial);
        } catch (BridgeException e) {
            String failure = ", and it cannot be repaired: " + e.getMessage();
            if (!failure.equals(reported)) {
                LOG.error("Another program changed {}{}", String.join(", ", changed), failure);
            }
            reported = failure;
            problem = problem.map(what -> what + failure);
            return false;
        }
        reported = "";
        if (same) {
            backoff.repaired(changed);
            restoreOptions();
            expected =
                    expected.isEmpty() ? expected : expectedOf(own(route.links().list()));
            problem = Optional.empty();
        } else {
            LOG.warn("Another program changed {}; restarting the agent with new devices", String.join(", ", changed));
            stopped = true;
            restart.run();
        }
        return same;
    }

    /** The repaired devices; one that another program has changed again in the meantime keeps its earlier state. */
    private Map<String, Link> expectedOf(Map<String, Link> found) {
        return found.values().stream()
                .map(now -> Optional.ofNullable(expected.get(now.name()))
                        .filter(was -> !forwardsUnchanged(was, now))
                        .orElse(now))
                .collect(Collectors.toMap(Link::name, link -> link));
    }

    /**
     * Without one of them the remaining devices may be another type of bridge, which only a starting agent may change.
     */
    private boolean hasItsType() throws BridgeException {
        return selector.detect(plan.get().bridge(), plan.get().datapath()) == initial.type();
    }

    /** Attaches containers again that are on no bridge, or whose host end is down. */
    private void reattachContainers(List<Link> links) throws IOException {
        PortAttacher plug = new PortAttacher.Bridge(route);
        Link bridge = LinkSettings.present(route, plan.get().bridge());
        BestEffort.run(links, port -> {
            boolean loose = port.master().isEmpty();
            if (!DeviceNames.isPort(port) || (!loose && port.isUp()) || !backoff.isDue(port.name())) {
                return;
            }
            try {
                plug.attach(port, bridge, Attachment.isHairpin(port));
                route.links().setUp(port.index());
                plug.restoreMacs(route, List.of(port));
                backoff.repaired(List.of(port.name()));
            } catch (NetlinkException e) {
                if (!e.is(Errno.ENODEV)) {
                    throw e; // else its container has just gone
                }
            }
        });
    }

    private void restoreOptions() throws NetlinkException {
        Link port = expected.get(DeviceNames.ROUTER_PORT);
        if (port != null && port.details().port().isPresent()) {
            route.links()
                    .setPortOptions(port.index(), port.details().port().get().options());
        }
    }

    /** The agent's own devices, except vports, whose changes the datapath reports. */
    private Map<String, Link> own(List<Link> links) {
        BridgePlan now = plan.get();
        Set<String> names = new HashSet<>(List.of(
                now.bridge(),
                DeviceNames.ROUTER_PORT,
                DeviceNames.DATAPATH_PORT,
                DeviceNames.SLEEVE_PORT,
                initial.captureName()));
        initial.openvswitch().ifPresent(datapath -> names.add(datapath.name()));
        return links.stream()
                .filter(link -> names.contains(link.name()))
                .collect(Collectors.toMap(Link::name, link -> link));
    }

    /**
     * Whether frames still pass the device. Unless it is the bridge, the datapath's own device is not needed for
     * containers' frames.
     */
    private boolean carries(Link was, Link is) {
        boolean beside = initial.routerPort().isPresent()
                && initial.openvswitch().stream()
                        .anyMatch(datapath -> datapath.name().equals(was.name()));
        return is.index().equals(was.index())
                && (is.isUp() || beside)
                && (!was.name().equals(DeviceNames.ROUTER_PORT) || is.master().equals(was.master()));
    }

    /**
     * Compares the properties that only the agent may change. The MTU of devices that containers see follows the mesh.
     */
    private static boolean isUnchanged(Link was, Link is) {
        boolean inside = was.name().startsWith(DeviceNames.PREFIX);
        return forwardsUnchanged(was, is)
                && (inside ? is.mtu() == was.mtu() : is.mac().equals(was.mac()));
    }

    /** Whether frames pass the device as before. */
    private static boolean forwardsUnchanged(Link was, Link is) {
        boolean inBridge = was.name().equals(DeviceNames.ROUTER_PORT);
        return is.index().equals(was.index())
                && is.isUp()
                && (!inBridge
                        || (is.master().equals(was.master()) && options(is).equals(options(was))));
    }

    private static Optional<Map<BridgePortOption, Boolean>> options(Link port) {
        return port.details().port().map(BridgePort::options);
    }
}
