package io.fastdp.agent.status;

import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.DatapathStatus.MacStatus;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.bridge.DeviceReconciler;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.mtu.PodMtu;
import io.fastdp.direct.DirectRoutingStatus;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.guard.GuardStatus;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshStatus;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkException;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Builds the {@link AgentStatus} that the status pages and the report show, on the calling thread.
 *
 * @param clock supplies the agent's uptime; the timestamps in the forwarding state are measured on this clock
 * @param open the problems that were logged and are not resolved yet
 * @param directRouting supplies the status of direct routing, or empty if it is turned off
 * @param multicast supplies the status of multicast snooping, or empty if it is turned off
 * @param guard supplies the status of the source guard, or empty on a secondary network
 */
public record StatusCollector(
        Mesh peers,
        Supplier<ForwardingState> forwarding,
        Supplier<Duration> clock,
        DataPath dataPath,
        DeviceReconciler devices,
        boolean hasSleeve,
        Supplier<PodMtu> mtu,
        HostGateway gateway,
        Optional<HostRulesReconciler> firewall,
        Optional<AllocatorService> addresses,
        Optional<Ipv6Range> ipv6,
        OpenProblems open,
        Supplier<Optional<DirectRoutingStatus>> directRouting,
        Supplier<Optional<MulticastStatus>> multicast,
        Supplier<Optional<GuardStatus>> guard) {

    /** Limits the nodes listed with another IPv6 prefix: during a prefix change that may be all of them. */
    private static final int MAX_LISTED = 3;

    private static final Logger LOG = LoggerFactory.getLogger(StatusCollector.class);

    public AgentStatus status(String version) {
        MeshStatus mesh = peers.status();
        ForwardingState state = forwarding.get();
        Map<PeerName, String> nickNames = nickNames(mesh);
        DatapathStatus shown = datapath(MacStatusBuilder.of(state, nickNames, clock.get(), Instant.now()));
        AgentStatus plain = new AgentStatus(version, true, VersionCheck.DISABLED, router(mesh, state, nickNames), shown)
                .withProblems(problems(state))
                .with(new AgentStatus.Ipv6(ipv6, gateway.formerIpv6()));
        AgentStatus status =
                firewall.map(HostRulesReconciler::status).map(plain::with).orElse(plain);
        AgentStatus routed = directRouting.get().map(status::with).orElse(status);
        AgentStatus snooped = multicast.get().map(routed::with).orElse(routed);
        AgentStatus guarded = guard.get().map(snooped::with).orElse(snooped);
        return addresses.map(host -> guarded.with(host.status())).orElse(guarded);
    }

    /** The problem that makes this node unusable, if any. */
    public Optional<Problem> notReadyReason() {
        return devices.problem()
                .map(text -> new Problem(ProblemCode.DEVICES_CHANGED, text))
                .or(() -> gateway.whyNotReady().map(text -> new Problem(ProblemCode.BRIDGE_ADDRESS_CONFLICT, text)));
    }

    private List<Problem> problems(ForwardingState state) {
        List<Problem> problems = new ArrayList<>(open.all());
        if (!hasSleeve) {
            problems.add(new Problem(
                    ProblemCode.SLEEVE_OFF,
                    "sleeve is off, so that peers which VXLAN does not reach cannot be reached: the log says why"));
        }
        addresses
                .flatMap(AllocatorService::clockSkewWarning)
                .ifPresent(text -> problems.add(new Problem(ProblemCode.CLOCK_SKEW, text)));
        ipv6.ifPresent(
                range -> problems.addAll(Problem.all(ProblemCode.IPV6_PREFIX_MISMATCH, otherPrefixes(state, range))));
        Duration now = clock.get();
        state.links().connections().values().stream()
                .filter(neighbour ->
                        neighbour.excluded().isEmpty() && neighbour.heartbeats().isUnheard(now))
                .forEach(neighbour -> problems.add(new Problem(
                        ProblemCode.VXLAN_NOT_RECEIVED,
                        (neighbour.isEncrypted()
                                        ? "ESP (IP protocol 50)"
                                        : "UDP " + neighbour.link().udpPort() + " (VXLAN)")
                                + " from " + neighbour.peer() + " does not arrive here",
                        Optional.of(neighbour.peer().name().toString()))));
        state.learning().reactiveFlows().forged().stream()
                .filter(source -> !state.endpoints().local().containsKey(source))
                .forEach(
                        source -> problems.add(
                                new Problem(
                                        ProblemCode.DUPLICATE_MAC,
                                        "frames from " + source + ", a container on another node, come from"
                                                + " this node's bridge: the MAC address is duplicated, or a local container bridges traffic")));
        return problems;
    }

    /**
     * Lists the peers whose bridge has a derived IPv6 address in another prefix. A bridge's MAC address is its peer's
     * name. A bridge without a derived address belongs to a node without IPv6, which is not a problem.
     */
    private static List<String> otherPrefixes(ForwardingState state, Ipv6Range range) {
        List<String> lines = new ArrayList<>();
        for (PeerName peer : state.endpoints().announcing()) {
            Endpoint bridge = state.endpoints().remote().get(MacAddress.of(peer.value()));
            List<InetAddress> derived = bridge == null
                    ? List.of()
                    : bridge.addresses().stream()
                            .filter(each -> each instanceof Inet6Address
                                    && bridge.addresses().contains(Ipv6Range.ipv4Of(each)))
                            .toList();
            if (!derived.isEmpty() && derived.stream().noneMatch(range::isDerived)) {
                lines.add(state.links().to(peer).map(it -> it.peer().toString()).orElse(peer.toString()) + " has "
                        + InetAddresses.toAddrString(derived.get(0)) + ", which is not in " + range.prefix()
                        + ": --ipalloc-range6 must be the same on all nodes");
            }
        }
        return lines.stream().sorted().limit(MAX_LISTED).toList();
    }

    private RouterStatus router(MeshStatus mesh, ForwardingState state, Map<PeerName, String> nickNames) {
        PodMtu pods = mtu.get();
        MeshStatus.Settings settings = mesh.settings();
        return new RouterStatus(
                new RouterSettings(
                        settings.self().name().toString(),
                        settings.self().nickName(),
                        settings.port(),
                        settings.minVersion(),
                        settings.maxVersion(),
                        settings.encryption(),
                        settings.discovery(),
                        settings.trustedSubnets(),
                        gateway.role()),
                mesh.peers().stream().map(StatusCollector::peer).toList(),
                mesh.unicastRoutes().stream()
                        .map(r -> new RouterStatus.UnicastRoute(
                                r.destination().toString(), r.via().toString()))
                        .toList(),
                mesh.broadcastRoutes().stream()
                        .map(r -> new RouterStatus.BroadcastRoute(r.source().toString(), names(r.via())))
                        .toList(),
                explained(peers.connections().stream()
                        .map(each -> ConnectionLine.of(each, state.links(), settings.encryption(), pods.mtu()))
                        .toList()),
                mesh.counters().terminations(),
                mesh.targets(),
                held(state, nickNames),
                Optional.of(new RouterStatus.PodMtu(pods.mtu(), pods.why(), pods.blackHole())),
                lost(nickNames.keySet()));
    }

    private List<ConnectionLine> explained(List<ConnectionLine> lines) {
        Set<String> failed = lines.stream()
                .filter(ConnectionLine::isDialFailure)
                .map(ConnectionLine::address)
                .collect(Collectors.toSet());
        Map<String, FailureCause> causes =
                FailureCause.of(failed, peers.view(), peers.port(), StatusCollector::isLocal);
        return lines.stream().map(line -> line.explainedBy(causes)).toList();
    }

    /** The kernel binds a socket only to an address of this host. */
    private static boolean isLocal(InetAddress address) {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException | UnsupportedAddressTypeException e) {
            return false;
        }
    }

    private Map<String, String> lost(Set<PeerName> known) {
        return peers.lastAddresses().entrySet().stream()
                .filter(peer -> !known.contains(peer.getKey()))
                .collect(Collectors.toMap(
                        peer -> peer.getKey().toString(), peer -> InetAddresses.toAddrString(peer.getValue())));
    }

    private List<HeldPeerStatus> held(ForwardingState state, Map<PeerName, String> nickNames) {
        Duration now = clock.get();
        List<HeldPeerStatus> held = new ArrayList<>();
        state.held().byName().forEach((name, peer) -> {
            PeerName via = peer.entry().nextHop();
            Duration left = peer.releaseAt(state.live()).minus(now);
            held.add(new HeldPeerStatus(
                    name.toString(),
                    nickNames.getOrDefault(name, ""),
                    via.toString(),
                    state.links().path(via).map(VxlanPath::destination).orElse(""),
                    left.isNegative() ? Duration.ZERO : left));
        });
        held.sort(Comparator.comparing(HeldPeerStatus::name));
        return held;
    }

    private static Map<PeerName, String> nickNames(MeshStatus mesh) {
        Map<PeerName, String> nickNames = new HashMap<>();
        mesh.peers().forEach(p -> nickNames.put(p.summary().name(), p.summary().nickName()));
        return nickNames;
    }

    private static List<String> names(List<PeerName> peers) {
        return peers.stream().map(PeerName::toString).toList();
    }

    private static PeerStatus peer(MeshStatus.PeerStatus peer) {
        var summary = peer.summary();
        return new PeerStatus(
                summary.name().toString(),
                summary.nickName(),
                summary.uid().value(),
                summary.shortId().map(ShortId::value).orElse(0),
                summary.version(),
                Lists.transform(
                        peer.connections(),
                        link -> new PeerStatus.Link(
                                link.remote().name().toString(),
                                link.remote().nickName(),
                                link.address(),
                                link.outbound(),
                                link.established())),
                peer.establishedCount());
    }

    private DatapathStatus datapath(List<MacStatus> macs) {
        BridgeState bridge = dataPath.devices();
        return new DatapathStatus(
                bridge.type().hasDatapath(),
                bridge.skipped(),
                bridge.type() == BridgeType.VXLAN,
                bridge.sniffing(),
                vports(),
                this::flows,
                dataPath.upcalls().misses(),
                macs);
    }

    private List<DatapathStatus.Vport> vports() {
        try {
            return dataPath.vports().stream()
                    .map(v -> new DatapathStatus.Vport(
                            v.number().value(), v.name(), v.type().name().toLowerCase(Locale.ROOT)))
                    .toList();
        } catch (NetlinkException e) {
            LOG.warn("Cannot list vports for a report: {}", e.getMessage());
            return List.of();
        }
    }

    private List<DatapathStatus.FlowStatus> flows() {
        try {
            return Lists.transform(dataPath.flows(), FlowFormatter::of);
        } catch (NetlinkException e) {
            LOG.warn("Cannot list flows for a report: {}", e.getMessage());
            return List.of();
        }
    }
}
