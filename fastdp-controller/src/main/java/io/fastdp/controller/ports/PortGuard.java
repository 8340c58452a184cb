package io.fastdp.controller.ports;

import com.google.common.base.Splitter;
import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableSet;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.file.AgentFile;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.device.BestEffort;
import io.fastdp.controller.membership.KnownMember;
import io.fastdp.controller.membership.Members;
import io.fastdp.controller.ports.PortPlan.Ports;
import io.fastdp.controller.ports.PortPlan.Senders;
import io.fastdp.controller.ports.PortPlan.Targets;
import io.fastdp.firewall.FirewallMode;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteAnswer;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.netlink.route.RouteQuestion;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this host's containers, guests and ordinary users away from the ports of all members. Their packets would otherwise
 * have this node's address, which the members trust. The guard announces this host's addresses, and keeps the {@link
 * PortRules} up to date on a thread of its own. Thread-safe.
 */
public final class PortGuard implements Closeable {
    private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(3);

    /** Not every new device or address causes an event of the underlay. */
    private static final Duration SCAN_INTERVAL = Duration.ofSeconds(9);

    /** A burst of changes costs one round. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(100);

    /** The start goes on after this time if another program holds the lock of iptables. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration SAVE_DELAY = Duration.ofSeconds(2);

    /** Each value of {@code --port} in the network adds rules that every packet passes. */
    private static final int MAX_PORT_RANGES = 16;

    /** The ports of this many removed members stay guarded. With iptables, each address costs a rule. */
    private static final int MAX_REMOVED = 64;

    /** It has the addresses of all Services on every node, and the rules cover the host's own addresses anyway. */
    private static final String IPVS_DEVICE = "kube-ipvs0";

    private static final String UNGUARDED = "Containers and local users can reach the members' ports";
    private static final Logger LOG = LoggerFactory.getLogger(PortGuard.class);

    private final LaunchConfig config;
    private final NetlinkKernel kernel;
    private final Mesh mesh;
    private final Members members;
    private final OpenProblems problems;
    private final Ports ports;
    private final SupervisedLoop loop;
    private final HostAddressGossip gossip;
    private final GossipChannel channel;
    private final DeferredWriter writer;
    private final CountDownLatch firstRound = new CountDownLatch(1);
    private final AtomicBoolean routesChanged = new AtomicBoolean();

    // These are confined to the thread.
    private final List<PortFilter> filters = new ArrayList<>();
    private final Map<InetAddress, LinkIndex> routes = new HashMap<>();
    private boolean hasWarned;

    /** Loads the saved announcements. Call this before the mesh starts. */
    public PortGuard(
            LaunchConfig config,
            PeerName self,
            NetlinkKernel kernel,
            Mesh mesh,
            Members members,
            OpenProblems problems) {
        this.config = config;
        this.kernel = kernel;
        this.mesh = mesh;
        this.members = members;
        this.problems = problems;
        MeshOptions options = config.mesh();
        this.ports = new Ports(
                options.port(), options.tunnelRange().isPresent() ? options.wireGuardPort() : options.vxlanPort());
        this.loop = new SupervisedLoop("ports", "The guard of the members' ports is out of date", problems);
        this.gossip = new HostAddressGossip(self, InstantSource.system(), this::onAnnouncement);
        StateFile file =
                new StateFile(AgentFile.HOST_ADDRESSES.path(config.identity().dbPrefix()));
        file.read().ifPresent(gossip::restore);
        this.writer = new DeferredWriter(
                file,
                "fastdp-addresses",
                problems,
                "after a restart, the members' further addresses are unguarded until they connect",
                gossip::toLines);
        problems.watch(gossip.overflow());
        this.channel = mesh.channel(HostAddressGossip.CHANNEL, gossip);
    }

    /** Returns after the first attempt to write the rules. */
    public void start() {
        filters.add(new PortFilter(kernel, IpVersion.IPV4, mayUseIptables()));
        if (Sysctl.hasIpv6()) {
            filters.add(new PortFilter(kernel, IpVersion.IPV6, mayUseIptables()));
        }
        members.addListener(loop::wake);
        loop.start(
                this::run,
                error -> {
                    problems.report(
                            UNGUARDED,
                            ProblemCode.PORTS_UNGUARDED,
                            "The guard of the members' ports is out of date: " + error);
                    firstRound.countDown();
                },
                () -> AUDIT_INTERVAL);
        if (!Uninterruptibles.awaitUninterruptibly(firstRound, START_TIMEOUT)) {
            LOG.warn("The rules that guard the members' ports are delayed; the agent starts meanwhile");
        }
    }

    private boolean mayUseIptables() {
        return config.datapath().rules() != FirewallMode.OFF;
    }

    /** Reports that the host's devices, addresses or routes have changed. Does not block. */
    public void onUnderlayChanged() {
        routesChanged.set(true);
        loop.wake();
    }

    private void onAnnouncement() {
        writer.saveWithin(SAVE_DELAY);
        loop.wake();
    }

    private void run() throws IOException, InterruptedException {
        List<Integer> owners = Stream.of(0, ownUser()).distinct().toList();
        try (RouteNetlink route = RouteNetlink.openForAudits(kernel)) {
            while (loop.nextRound()) {
                PortPlan plan = plan(route, owners);
                Stopwatch age = Stopwatch.createStarted();
                do {
                    apply(plan);
                    firstRound.countDown();
                } while (loop.pause(MIN_INTERVAL)
                        && !loop.awaitChange(AUDIT_INTERVAL)
                        && age.elapsed().compareTo(SCAN_INTERVAL) < 0);
            }
        }
    }

    /** An agent that has only root's capabilities must not lock itself out. */
    private static int ownUser() throws IOException {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("Uid:"))
                    .map(line -> Integer.parseUnsignedInt(
                            Splitter.on('\t').splitToList(line).get(2)))
                    .findFirst()
                    .orElse(0);
        }
    }

    private PortPlan plan(RouteNetlink route, List<Integer> owners) throws NetlinkException {
        if (routesChanged.getAndSet(false)) {
            routes.clear();
        }
        List<Link> links = route.links().list();
        List<InterfaceAddress> addresses = route.addresses().list();
        String bridge = config.datapath().bridge();
        // A host answers for all its addresses on every device, so those of Docker's bridges count too.
        // The addresses of the agent's bridge are guarded here instead, because they can pass to containers.
        Set<InetAddress> announced = addressesOf(
                        addresses, links, name -> !name.equals(bridge) && !name.equals(IPVS_DEVICE))
                .collect(ImmutableSet.toImmutableSet());
        gossip.announce(ports, announced).ifPresent(channel::broadcast);
        Senders senders = new Senders(
                ImmutableSet.copyOf(members.addresses()), config.mesh().admitted());
        routes.keySet().retainAll(senders.members());
        List<String> own = Stream.concat(Stream.of(bridge), config.datapath().datapath().stream())
                .toList();
        HostDevices devices = HostDevices.of(links, own, senders, address -> deviceTo(route, address));
        return new PortPlan(
                ports,
                addressesOf(addresses, links, bridge::equals).toList(),
                targets(senders.members()),
                senders,
                devices,
                owners);
    }

    private static Stream<InetAddress> addressesOf(
            List<InterfaceAddress> all, List<Link> links, Predicate<String> device) {
        Set<LinkIndex> chosen = links.stream()
                .filter(link -> device.test(link.name()))
                .map(Link::index)
                .collect(Collectors.toSet());
        return all.stream()
                .filter(each -> chosen.contains(each.link()))
                .map(each -> each.prefix().address())
                .filter(each ->
                        !each.isLoopbackAddress() && !(each instanceof Inet6Address && each.isLinkLocalAddress()))
                .distinct()
                .limit(HostAddresses.MAX_ADDRESSES);
    }

    private LinkIndex deviceTo(RouteNetlink route, InetAddress address) throws NetlinkException {
        LinkIndex device = routes.get(address);
        if (device == null) {
            boolean isUsable = Sysctl.hasIpv6() || !(address instanceof Inet6Address);
            Optional<RouteAnswer> answer =
                    isUsable ? Optional.of(route.routes().ask(RouteQuestion.to(address))) : Optional.empty();
            device = answer.filter(it -> !it.isLocal()).map(RouteAnswer::link).orElse(LinkIndex.NONE);
            routes.put(address, device);
        }
        return device;
    }

    /** An announcement outlasts its node's membership, so it counts only while the mesh or the list of members has the node. */
    private Targets targets(Set<InetAddress> known) {
        Set<InetAddress> addresses = new HashSet<>(known);
        // A removed host may be running without knowing that, and would still trust this node's address.
        members.entries().stream()
                .filter(KnownMember::hasLeft)
                .sorted(Comparator.comparingLong(KnownMember::lastSeen).reversed())
                .limit(MAX_REMOVED)
                .forEach(each -> addresses.addAll(each.addresses()));
        Set<Ports> others = new HashSet<>();
        for (HostAddresses each : gossip.all().values()) {
            if (mesh.view().topology().peer(each.node()).isPresent()
                    || !Collections.disjoint(known, each.addresses())) {
                addresses.addAll(each.addresses());
                others.add(each.ports());
            }
        }
        List<Ports> all = Stream.concat(
                        Stream.of(ports),
                        others.stream()
                                .sorted(Comparator.comparingInt(Ports::first).thenComparingInt(Ports::last)))
                .distinct()
                .limit(MAX_PORT_RANGES)
                .toList();
        return new Targets(all, addresses, config.mesh().tunnelRange().stream().toList());
    }

    /** A failure of one IP version does not hold up the other. */
    private void apply(PortPlan plan) throws IOException {
        List<String> unsupported = new ArrayList<>();
        BestEffort.run(filters, filter -> filter.apply(plan).ifPresent(unsupported::add));
        if (unsupported.isEmpty()) {
            problems.resolve(UNGUARDED);
        } else {
            String line = UNGUARDED + ", because " + unsupported.getFirst();
            if (mayUseIptables()) { // Otherwise the operator has taken charge of the host's rules.
                problems.report(UNGUARDED, ProblemCode.PORTS_UNGUARDED, line);
            }
            if (!hasWarned) {
                LOG.warn("{}", line);
            }
            hasWarned = true;
        }
    }

    /** Removes the chains that an agent on a kernel without nftables has left. Returns what was removed, for the operator. */
    public static List<String> removeChains() throws IOException {
        List<String> removed = new ArrayList<>();
        for (IpVersion version : IpVersion.values()) {
            Optional<IptablesPortChains> chains =
                    Iptables.legacyTablesInUse(version).isEmpty() ? Optional.empty() : IptablesPortChains.find(version);
            if (chains.isPresent() && chains.get().remove()) {
                removed.add(Iptables.withProgramName(version, "iptables chains of the port guard"));
            }
        }
        return removed;
    }

    /** Stops the thread. The rules stay in the kernel. */
    @Override
    public void close() {
        if (loop.stopAndJoin(START_TIMEOUT)) {
            filters.forEach(PortFilter::close);
        }
        writer.close();
    }
}
