package io.fastdp.agent.status;

import com.google.common.base.Suppliers;
import com.google.common.collect.ForwardingList;
import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.membership.Members;
import io.fastdp.controller.mtu.PodMtu;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.OverlayReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.BroadcastRoute;
import io.fastdp.diagnostics.report.RouterReport.CaptureStats;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.diagnostics.report.RouterReport.LostPeer;
import io.fastdp.diagnostics.report.RouterReport.UnicastRoute;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshStatus;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.NetlinkException;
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
 * Collects the status of the mesh and the data path, on the calling thread.
 *
 * @param clock supplies the agent's uptime; the timestamps in the forwarding state are measured on this clock
 */
public record RouterCollector(
        Mesh peers,
        KnownPeers known,
        Members members,
        Supplier<ForwardingState> forwarding,
        Supplier<Duration> clock,
        DataPath dataPath,
        Supplier<PodMtu> mtu) {
    private static final Logger LOG = LoggerFactory.getLogger(RouterCollector.class);

    public RouterReport report() {
        MeshStatus mesh = peers.status();
        ForwardingState state = forwarding.get();
        Map<PeerName, String> nickNames = new HashMap<>(known.nickNames());
        mesh.peers().forEach(p -> nickNames.put(p.summary().name(), p.summary().nickName()));
        PodMtu pods = mtu.get();
        BridgeState bridge = dataPath.devices();
        boolean hasDatapath = bridge.type().hasDatapath();
        return new RouterReport(
                settings(mesh.settings()),
                mesh.peers().stream().map(RouterCollector::peer).toList(),
                Lists.transform(
                        mesh.unicastRoutes(),
                        r -> new UnicastRoute(
                                r.destination().toString(), r.via().toString())),
                Lists.transform(
                        mesh.broadcastRoutes(),
                        r -> new BroadcastRoute(r.source().toString(), Lists.transform(r.via(), PeerName::toString))),
                new ConnectionCollector(state.links(), mesh.settings().encryption(), pods.mtu()).connections(peers),
                mesh.counters().terminations(),
                mesh.targets(),
                hasDatapath ? overlays() : OverlayReport.NONE,
                mesh.settings().trustedSubnets(),
                bridge.sniffing(),
                hasDatapath ? new CaptureStats(Optional.of(dataPath.upcalls().misses())) : CaptureStats.NONE,
                lazy(() -> MacStatusBuilder.of(state, nickNames, clock.get(), Instant.now())),
                held(state, nickNames),
                lost(mesh),
                Optional.of(new RouterReport.PodMtu(pods.mtu(), pods.why(), pods.blackHole())));
    }

    public DataPathReport dataPathReport() {
        BridgeState bridge = dataPath.devices();
        DataPathReport.Type fallback =
                bridge.type() == BridgeType.VXLAN ? DataPathReport.Type.VXLAN : DataPathReport.Type.SLEEVE;
        return new DataPathReport(
                bridge.type().hasDatapath() ? DataPathReport.Type.OPENVSWITCH : fallback, bridge.skipped());
    }

    private static RouterReport.Settings settings(MeshStatus.Settings mesh) {
        return new RouterReport.Settings(
                RouterReport.Settings.PROTOCOL,
                mesh.minVersion(),
                mesh.maxVersion(),
                Optional.of(mesh.encryption()),
                mesh.discovery(),
                mesh.self().name().toString(),
                mesh.self().nickName(),
                mesh.port());
    }

    private List<LostPeer> lost(MeshStatus mesh) {
        Set<PeerName> present =
                mesh.peers().stream().map(peer -> peer.summary().name()).collect(Collectors.toSet());
        return known.addresses().entrySet().stream()
                .filter(peer -> !present.contains(peer.getKey()) && members.isMember(peer.getKey()))
                .map(peer -> new LostPeer(peer.getKey().toString(), InetAddresses.toAddrString(peer.getValue())))
                .sorted(Comparator.comparing(LostPeer::name))
                .toList();
    }

    private List<HeldPeer> held(ForwardingState state, Map<PeerName, String> nickNames) {
        Duration now = clock.get();
        List<HeldPeer> held = new ArrayList<>();
        state.held().byName().forEach((name, peer) -> {
            if (peer.isConnected(state)) {
                return;
            }
            PeerName via = peer.entry().nextHop();
            Duration left = peer.releaseAt(state).minus(now);
            held.add(new HeldPeer(
                    name.toString(),
                    nickNames.getOrDefault(name, ""),
                    via.toString(),
                    state.links().path(via).map(VxlanPath::destination).orElse(""),
                    Math.max(0, left.toSeconds())));
        });
        held.sort(Comparator.comparing(HeldPeer::name));
        return held;
    }

    private static PeerReport peer(MeshStatus.PeerStatus peer) {
        var summary = peer.summary();
        return new PeerReport(
                summary.name().toString(),
                summary.nickName(),
                new PeerReport.Unsigned(summary.uid().value()),
                summary.shortId().map(ShortId::value).orElse(0),
                new PeerReport.Unsigned(summary.version()),
                Lists.transform(
                        peer.connections(),
                        link -> new PeerReport.Link(
                                link.remote().name().toString(),
                                link.remote().nickName(),
                                link.address(),
                                link.outbound(),
                                link.established())),
                peer.establishedCount());
    }

    private OverlayReport overlays() {
        var datapath = new OverlayReport.Datapath(lazy(this::vports), lazy(this::flows));
        return new OverlayReport(Optional.of(datapath), Optional.empty());
    }

    private List<OverlayReport.Vport> vports() {
        try {
            return dataPath.vports().stream()
                    .map(v -> new OverlayReport.Vport(
                            v.number().value(), v.name(), v.type().name().toLowerCase(Locale.ROOT)))
                    .toList();
        } catch (NetlinkException e) {
            LOG.warn("Cannot list vports for a report: {}", e.getMessage());
            return List.of();
        }
    }

    private List<OverlayReport.Flow> flows() {
        try {
            return Lists.transform(dataPath.flows(), FlowFormatter::of);
        } catch (NetlinkException e) {
            LOG.warn("Cannot list flows for a report: {}", e.getMessage());
            return List.of();
        }
    }

    /** Defers a list until the report reads it: an agent with 10 000 flows must not dump them for each status page. */
    private static <T> List<T> lazy(Supplier<List<T>> source) {
        Supplier<List<T>> listed = Suppliers.memoize(source::get);
        return new ForwardingList<>() {
            @Override
            protected List<T> delegate() {
                return listed.get();
            }
        };
    }
}
