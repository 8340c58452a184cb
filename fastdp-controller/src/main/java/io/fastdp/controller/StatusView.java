package io.fastdp.controller;

import com.google.common.collect.Lists;
import io.fastdp.controller.agent.AgentStatus;
import io.fastdp.controller.agent.ConnectionStatus;
import io.fastdp.controller.agent.DatapathStatus;
import io.fastdp.controller.agent.DatapathStatus.MacStatus;
import io.fastdp.controller.agent.HeldPeerStatus;
import io.fastdp.controller.agent.PeerStatus;
import io.fastdp.controller.agent.RouterSettings;
import io.fastdp.controller.agent.RouterStatus;
import io.fastdp.controller.agent.VersionCheck;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.NeighbourConnection;
import io.fastdp.controller.forwarding.NeighbourConnection.Carrier;
import io.fastdp.controller.forwarding.PodMtu;
import io.fastdp.ipam.service.AllocatorHost;
import io.fastdp.mesh.MeshStatus;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Puts together, when asked, what the status pages show. Used by the thread that asks. */
final class StatusView {
    private final RunningAgent agent;
    private final MeshStatus mesh;
    private final ForwardingState state;

    StatusView(RunningAgent agent) {
        this.agent = agent;
        this.mesh = agent.mesh().status();
        this.state = agent.state().get();
    }

    AgentStatus status(String version) {
        AgentStatus plain =
                new AgentStatus(version, true, VersionCheck.DISABLED, router(), datapath()).withProblems(problems());
        AgentStatus status = agent.host().exposing().rules().map(plain::with).orElse(plain);
        return agent.addresses().map(host -> status.with(host.status())).orElse(status);
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>(agent.programmer().problems().lines());
        if (agent.sleeve().isEmpty()) {
            problems.add("sleeve is off, so that peers which VXLAN does not reach cannot be reached: the log says why");
        }
        agent.addresses().flatMap(AllocatorHost::clockTrouble).ifPresent(problems::add);
        Duration now = agent.clock().get();
        state.links().connections().values().stream()
                .filter(neighbour ->
                        neighbour.excluded().isEmpty() && neighbour.heartbeats().isUnheard(now))
                .forEach(neighbour -> problems.add((neighbour.isEncrypted()
                                ? "ESP (IP protocol 50)"
                                : "UDP " + neighbour.link().udpPort() + " (VXLAN)")
                        + " from " + neighbour.peer() + " does not arrive here"));
        state.learning().rare().forged().stream()
                .filter(source -> !state.endpoints().local().containsKey(source))
                .forEach(
                        source -> problems.add("frames from " + source + ", of a container of another node, come out of"
                                + " this node's bridge: two have one address, or a container here bridges"));
        return problems;
    }

    private RouterStatus router() {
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
                        settings.trustedSubnets()),
                mesh.peers().stream().map(StatusView::peer).toList(),
                mesh.unicastRoutes().stream()
                        .map(r -> new RouterStatus.UnicastRoute(
                                r.destination().toString(), r.via().toString()))
                        .toList(),
                mesh.broadcastRoutes().stream()
                        .map(r -> new RouterStatus.BroadcastRoute(r.source().toString(), names(r.via())))
                        .toList(),
                mesh.connections().stream().map(this::connection).toList(),
                mesh.counters().terminations(),
                mesh.targets(),
                held(),
                Optional.of(podMtu()));
    }

    private RouterStatus.PodMtu podMtu() {
        PodMtu now = agent.mtu().current();
        return new RouterStatus.PodMtu(now.mtu(), now.why());
    }

    private List<HeldPeerStatus> held() {
        Duration now = agent.clock().get();
        Map<PeerName, String> nickNames = nickNames();
        List<HeldPeerStatus> held = new ArrayList<>();
        state.held().byName().forEach((name, peer) -> {
            PeerName via = peer.entry().nextHop();
            Duration left = peer.letGoAt(state.live()).minus(now);
            held.add(new HeldPeerStatus(
                    name.toString(),
                    nickNames.getOrDefault(name, ""),
                    via.toString(),
                    state.links()
                            .path(via)
                            .map(link -> link.remote().getHostAddress() + ":" + link.udpPort())
                            .orElse(""),
                    left.isNegative() ? Duration.ZERO : left));
        });
        held.sort(Comparator.comparing(HeldPeerStatus::name));
        return held;
    }

    private Map<PeerName, String> nickNames() {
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
                                link.established())));
    }

    private ConnectionStatus connection(MeshStatus.ConnectionStatus connection) {
        ConnectionStatus.State shown =
                ConnectionStatus.State.valueOf(connection.state().name().toUpperCase(Locale.ROOT));
        if (connection.remote().isEmpty()) {
            return new ConnectionStatus(
                    connection.address(), connection.outbound(), shown, connection.info(), Map.of());
        }
        Optional<NeighbourConnection> neighbour = state.links()
                .first(
                        connection.remote().get().name(),
                        n -> connection.connectionUid().equals(OptionalLong.of(n.connectionUid())));
        Carrier carrier = neighbour.map(state.links()::carrier).orElse(Carrier.NONE);
        boolean encrypted = neighbour.filter(NeighbourConnection::isEncrypted).isPresent();
        String info = ConnectionStatus.liveInfo(
                mesh.settings().encryption(),
                encrypted,
                carrier.text(),
                connection.remote().get().toString());
        return new ConnectionStatus(
                connection.address(),
                connection.outbound(),
                shown,
                info,
                neighbour.map(n -> attributes(n, encrypted)).orElse(Map.of()));
    }

    private Map<String, Object> attributes(NeighbourConnection neighbour, boolean encrypted) {
        Map<String, Object> attributes = new HashMap<>();
        Carrier carrier = state.links().carrier(neighbour);
        if (carrier != Carrier.NONE) {
            attributes.put("name", carrier.text());
            attributes.put(
                    "mtu",
                    carrier == Carrier.SLEEVE
                            ? neighbour.sleeve().mtu()
                            : neighbour.size().proved() > 0
                                    ? neighbour.size().proved()
                                    : agent.mtu().current().mtu());
            if (encrypted) {
                attributes.put("encrypted", true);
            }
        }
        state.links().whyNotFastdp(neighbour).ifPresent(reason -> attributes.put("reason", reason.text()));
        return attributes;
    }

    private DatapathStatus datapath() {
        return agent.datapath()
                .map(datapath -> new DatapathStatus(
                        true,
                        "",
                        agent.sniffing(),
                        datapath.vports(),
                        datapath::flows,
                        datapath.upcalls().misses(),
                        macs()))
                .orElseGet(() -> new DatapathStatus(
                        false,
                        agent.bridge().whyNotFastdp().orElse(""),
                        agent.sniffing(),
                        List.of(),
                        List::of,
                        0,
                        macs()));
    }

    private List<MacStatus> macs() {
        return MacList.of(state, nickNames(), agent.clock().get(), Instant.now());
    }
}
