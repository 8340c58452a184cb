package io.fastdp.agent.status;

import io.fastdp.base.json.JsonField;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.diagnostics.report.RouterReport.MacOwner;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Builds the status of an agent for a test. */
public final class StatusBuilder {
    public static final HostResourceNames HOST = new HostResourceNames("weave", "datapath", "/weavedb/weave");
    public static final AgentStatus STARTING = AgentStatus.starting("0.1", HOST);

    private final AgentStatus base;
    private Optional<AllocatorStatus> ipam;
    private Optional<Ipv6Range> ipv6;
    private Optional<RulesStatus> rules;
    private final Map<Class<?>, Object> features = new HashMap<>();
    private Map<String, Long> failures = Map.of();
    private Optional<RouterReport.PodMtu> podMtu;
    private AgentStatus.Health health;
    private DataPathReport dataPath;
    private RouterReport.Settings settings;
    private List<PeerReport> peers;
    private List<RouterReport.UnicastRoute> unicastRoutes;
    private List<ConnectionReport> connections;
    private List<String> trustedSubnets;
    private List<MacOwner> macs;
    private List<HeldPeer> heldPeers;
    private List<RouterReport.LostPeer> lostPeers;

    public StatusBuilder(AgentStatus base) {
        this.base = base;
        ipam = base.host().ipam();
        ipv6 = base.host().ipv6();
        rules = base.host().rules();
        base.features().snapshots().forEach(this::with);
        podMtu = base.router().podMtu();
        health = base.health();
        dataPath = base.dataPath();
        settings = base.router().settings();
        peers = base.router().peers();
        unicastRoutes = base.router().unicastRoutes();
        connections = base.router().connections();
        trustedSubnets = base.router().trustedSubnets();
        macs = base.router().macs();
        heldPeers = base.router().heldPeers();
        lostPeers = base.router().lostPeers();
    }

    /** A ready agent without peers and optional features. */
    public static StatusBuilder ready() {
        return new StatusBuilder(STARTING)
                .with(new AgentStatus.Health(true, Optional.empty(), List.of(), Optional.empty()));
    }

    public StatusBuilder notReady(Problem why, Problem... others) {
        return with(new AgentStatus.Health(true, Optional.of(why), List.of(others), Optional.empty()));
    }

    public StatusBuilder named(String name, String nickName) {
        return with(new RouterReport.Settings("weave", 1, 2, Optional.of(false), true, name, nickName, 6783));
    }

    public StatusBuilder with(AllocatorStatus value) {
        ipam = Optional.of(value);
        return this;
    }

    public StatusBuilder with(Ipv6Range value) {
        ipv6 = Optional.of(value);
        return this;
    }

    public StatusBuilder with(RulesStatus value) {
        rules = Optional.of(value);
        return this;
    }

    /** Sets a feature's snapshot. */
    public StatusBuilder with(Object snapshot) {
        features.put(snapshot.getClass(), snapshot);
        return this;
    }

    public StatusBuilder failures(Map<String, Long> value) {
        failures = value;
        return this;
    }

    public StatusBuilder with(RouterReport.PodMtu value) {
        podMtu = Optional.of(value);
        return this;
    }

    public StatusBuilder with(AgentStatus.Health value) {
        health = value;
        return this;
    }

    public StatusBuilder with(DataPathReport value) {
        dataPath = value;
        return this;
    }

    public StatusBuilder with(RouterReport.Settings value) {
        settings = value;
        return this;
    }

    public StatusBuilder peers(List<PeerReport> value) {
        peers = value;
        return this;
    }

    public StatusBuilder unicastRoutes(List<RouterReport.UnicastRoute> value) {
        unicastRoutes = value;
        return this;
    }

    public StatusBuilder connections(List<ConnectionReport> value) {
        connections = value;
        return this;
    }

    public StatusBuilder trustedSubnets(List<String> value) {
        trustedSubnets = value;
        return this;
    }

    public StatusBuilder macs(List<MacOwner> value) {
        macs = value;
        return this;
    }

    public StatusBuilder heldPeers(List<HeldPeer> value) {
        heldPeers = value;
        return this;
    }

    public StatusBuilder lostPeers(List<RouterReport.LostPeer> value) {
        lostPeers = value;
        return this;
    }

    public AgentStatus build() {
        RouterReport was = base.router();
        RouterReport router = new RouterReport(
                settings,
                peers,
                unicastRoutes,
                was.broadcastRoutes(),
                connections,
                was.terminationCount(),
                was.targets(),
                was.overlayDiagnostics(),
                trustedSubnets,
                was.interfaceName(),
                was.captureStats(),
                macs,
                heldPeers,
                lostPeers,
                podMtu);
        return new AgentStatus(
                base.version(),
                base.parts(),
                health,
                router,
                dataPath,
                new AgentStatus.Host(base.host().role(), ipam, ipv6, base.host().formerIpv6(), rules, false, List.of()),
                new AgentStatus.Features(List.copyOf(features.values()), failures));
    }

    public static PeerReport peer(String name, String nickName, List<PeerReport.Link> links) {
        PeerReport.Unsigned one = new PeerReport.Unsigned(1);
        return new PeerReport(name, nickName, one, 1, one, links, (int)
                links.stream().filter(PeerReport.Link::established).count());
    }

    /** A connection without codes. */
    public static ConnectionReport connection(
            String address, boolean outbound, ConnectionState state, String info, Map<String, Object> attributes) {
        return new ConnectionReport(
                address,
                outbound,
                state,
                info,
                info,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                attributes(attributes));
    }

    public static Optional<ConnectionReport.Attributes> attributes(Map<String, Object> members) {
        return members.isEmpty()
                ? Optional.empty()
                : Optional.of(JsonField.root(members).as(ConnectionReport.Attributes.class));
    }

    public static String liveInfo(boolean passwordSet, boolean encrypted, String overlay, String peer) {
        return ConnectionCollector.liveInfo(passwordSet, encrypted, overlay, peer);
    }
}
