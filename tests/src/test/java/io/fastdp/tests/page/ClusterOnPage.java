package io.fastdp.tests.page;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.net.InetAddresses;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.agent.http.MetricsSample;
import io.fastdp.agent.http.WebPageFindings;
import io.fastdp.agent.nodes.NodeTable;
import io.fastdp.agent.status.AgentStatus;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.log.Problem;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.ListenAddress;
import io.fastdp.controller.config.NetworkRole;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.finding.NodeFindings;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.DataPathReport;
import io.fastdp.diagnostics.report.IsolationReport;
import io.fastdp.diagnostics.report.OverlayReport;
import io.fastdp.diagnostics.report.PeerReport;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.report.RouterReport.HeldPeer;
import io.fastdp.dns.DnsStatus;
import io.fastdp.dns.NameEntry;
import io.fastdp.docker.DockerStatus;
import io.fastdp.firewall.RulesStatus;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.CopyCounts;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.HopFilter;
import io.fastdp.multicast.group.LocalMembers;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.nat.NatStatus;
import io.fastdp.nat.tunnel.Obstacle;
import io.fastdp.netlink.MacAddress;
import io.fastdp.policy.blocked.BlockedPort;
import io.fastdp.policy.enforcement.PolicyStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** Test data for the web page: a full mesh with a few faulty nodes, as its first node sees it. Immutable. */
public final class ClusterOnPage implements StubAgent {
    private static final int SLOW = 17;
    private static final int BLOCKED = 42;
    private static final int CUT_OFF = 61;
    private static final int AWAY = 88;
    private static final int FULL = 150;
    private static final String DISK_FULL = "cannot save addresses: no space left on device";

    private static final int SAMPLES = 239;
    private static final Duration PERIOD = Duration.ofSeconds(15);

    private final List<String> nickNames;
    private final Feature feature;
    private final AgentStatus status;

    private enum Feature {
        NONE,
        SNOOPING,
        ISOLATION,
        DOCKER,
        NAT_TRAVERSAL,
        MEMBERS
    }

    private ClusterOnPage(List<String> nickNames, Feature feature) {
        this.nickNames = List.copyOf(nickNames);
        this.feature = feature;
        this.status = make();
    }

    /** With so many nodes. */
    public static ClusterOnPage of(int nodes) {
        return named(nodes, List.of());
    }

    /** With nodes whose first ones have these names. */
    static ClusterOnPage named(int nodes, List<String> first) {
        return new ClusterOnPage(
                IntStream.rangeClosed(1, nodes)
                        .mapToObj(i -> i <= first.size() ? first.get(i - 1) : "worker-" + i)
                        .toList(),
                Feature.NONE);
    }

    /** The same with multicast snooping, which the nodes 2 to 6 lack. */
    ClusterOnPage withSnooping() {
        return new ClusterOnPage(nickNames, Feature.SNOOPING);
    }

    /** The same as Docker hosts with two networks, whose kernels cannot encrypt. */
    ClusterOnPage withDocker() {
        return new ClusterOnPage(nickNames, Feature.DOCKER);
    }

    ClusterOnPage withIsolation() {
        return new ClusterOnPage(nickNames, Feature.ISOLATION);
    }

    /** The same with a tunnel to node 2, and with none to the relayed node. */
    ClusterOnPage withNatTraversal() {
        return new ClusterOnPage(nickNames, Feature.NAT_TRAVERSAL);
    }

    /** The same with the members' own reports: node 150 has a full disk, and a host that owns no addresses is dead. */
    ClusterOnPage withMembers() {
        return new ClusterOnPage(nickNames, Feature.MEMBERS);
    }

    /** Its first agent's pages, with a doctor, and an hour behind them. */
    public Served serve() throws IOException {
        int port;
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = probe.getLocalPort();
        }
        Optional<ListenAddress> address = ListenAddress.parse("127.0.0.1:" + port);
        HttpApi api = HttpApi.open(
                new LaunchConfig.Listeners(
                        Optional.empty(), address, Optional.empty(), Optional.empty(), false, Set.of()),
                this,
                new Check());
        remember(api);
        URI page = URI.create("http://127.0.0.1:" + port + "/status");
        // Has the doctor look, so that its findings are there when a browser comes.
        try (InputStream first = URI.create(page + "/page").toURL().openStream()) {
            first.readAllBytes();
        }
        return new Served(api, page);
    }

    private final class Check implements WebPageFindings.NodeCheck {
        @Override
        public NodeFindings run() {
            List<Finding> found = new ArrayList<>(findings());
            if (feature == Feature.MEMBERS) {
                found.add(Finding.of(Finding.Severity.ERROR, nickName(FULL) + ": " + DISK_FULL, "free some space"));
            }
            return new NodeFindings(found, List.of());
        }

        @Override
        public CompletionStage<NodeTable> nodes() {
            List<NodeTable.Row> rows = feature == Feature.MEMBERS
                    ? List.of(
                            member(FULL, nickName(FULL), NodeTable.State.UP, DISK_FULL),
                            member(size() + 1, "<i>dead", NodeTable.State.ABSENT, "it is down or cut off"))
                    : List.of();
            return CompletableFuture.completedFuture(new NodeTable(rows, List.of()));
        }

        private NodeTable.Row member(int node, String nickName, NodeTable.State state, String problem) {
            boolean isUp = state == NodeTable.State.UP;
            return new NodeTable.Row(
                    nickName,
                    name(node),
                    Optional.of("10.0.0." + node),
                    state,
                    isUp ? Optional.empty() : Optional.of(Instant.now().minusSeconds(600)),
                    isUp ? NodeTable.Path.FASTDP : NodeTable.Path.NONE,
                    isUp ? Optional.of(true) : Optional.empty(),
                    isUp ? Optional.of("0.8.0") : Optional.empty(),
                    isUp ? Optional.of(37) : Optional.empty(),
                    List.of(problem));
        }
    }

    /**
     * Pages that are served.
     *
     * @param address of the web page
     */
    public record Served(HttpApi api, URI address) implements AutoCloseable {
        @Override
        public void close() {
            api.close();
        }
    }

    @Override
    public AgentStatus status() {
        return status;
    }

    private int size() {
        return nickNames.size();
    }

    private static String name(int node) {
        return PeerName.of(0x0200_0000_0000L + node).toString();
    }

    private String nickName(int node) {
        return nickNames.get(node - 1);
    }

    private static String address(int node) {
        return "10.0.0." + node + ":6783";
    }

    private AgentStatus make() {
        List<ConnectionReport> connections = new ArrayList<>();
        List<PeerReport> peers = new ArrayList<>();
        for (int node = 1; node <= size(); node++) {
            if (node != AWAY) {
                peers.add(peer(node));
                if (node > 1 && node != CUT_OFF) {
                    connections.add(connection(node));
                }
            }
        }
        if (size() >= AWAY) {
            connections.add(new ConnectionReport(
                    address(AWAY),
                    true,
                    ConnectionState.FAILED,
                    "dial tcp4 :0->" + address(AWAY) + ": connection refused, retry: 2026-01-01 10:00:00 UTC",
                    "dial tcp4 :0->" + address(AWAY) + ": connection refused",
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty()));
        }
        RouterReport router = new RouterReport(
                new RouterReport.Settings("weave", 1, 2, Optional.of(true), true, name(1), nickName(1), 6783),
                peers,
                peers.stream()
                        .map(peer -> new RouterReport.UnicastRoute(
                                peer.name(), peer.name().equals(name(CUT_OFF)) ? name(2) : peer.name()))
                        .toList(),
                List.of(),
                connections,
                3,
                List.of(),
                OverlayReport.NONE,
                List.of(),
                "datapath (via ODP)",
                RouterReport.CaptureStats.NONE,
                List.of(),
                size() < AWAY
                        ? List.of()
                        : List.of(new HeldPeer(name(AWAY), nickName(AWAY), name(AWAY), "10.0.0.88:6784", 200)),
                List.of(),
                Optional.of(new RouterReport.PodMtu(1410, "underlay of 1500", false)));
        return withRouter(router);
    }

    private AgentStatus withRouter(RouterReport router) {
        return new AgentStatus(
                "0.1.0",
                new HostResourceNames("weave", "datapath", "/weavedb/weave"),
                new AgentStatus.Health(true, Optional.empty(), List.of(), Optional.empty()),
                router,
                new DataPathReport(DataPathReport.Type.OPENVSWITCH, List.of()),
                new AgentStatus.Host(
                        NetworkRole.PRIMARY,
                        Optional.of(allocated()),
                        Optional.empty(),
                        List.of(),
                        Optional.of(new RulesStatus("nftables", "")),
                        true,
                        List.of()),
                new AgentStatus.Features(
                                switch (feature) {
                                    case ISOLATION ->
                                        List.of(new IsolationReport(List.of(new IsolationReport.Network(
                                                "10.32.1.0/24", List.of("<b>web"), List.of("db")))));
                                    case DOCKER ->
                                        List.of(
                                                dnsStatus(),
                                                new DockerStatus(List.of(
                                                        new DockerStatus.Network(
                                                                "all", Cidr.parse("10.32.0.0/12"), false),
                                                        new DockerStatus.Network(
                                                                "shop", Cidr.parse("10.32.1.0/24"), true))));
                                    case SNOOPING -> List.of(snooping());
                                    case NAT_TRAVERSAL ->
                                        List.of(new NatStatus(
                                                Optional.empty(),
                                                Map.of(PeerName.parse(name(CUT_OFF)), Obstacle.SYMMETRIC_NAT)));
                                    default -> List.of();
                                },
                                Map.of())
                        .with(Optional.of(enforced())));
    }

    private static DnsStatus dnsStatus() {
        List<NameEntry> entries = List.of(
                entry("111111111111", 1, "10.32.1.1", 0),
                entry("<b>web", 1, "10.32.1.1", 0),
                entry("db", 2, "10.32.1.128", 0),
                entry("shop-db-1", 2, "10.32.1.128", 0),
                entry("removed", 3, "10.32.1.9", 1),
                entry("backup", 3, "10.40.0.1", 0));
        return new DnsStatus("weave.local.", Optional.empty(), List.of(), 1, 5, 2, () -> entries, List.of());
    }

    private static NameEntry entry(String name, int node, String address, long tombstone) {
        return new NameEntry(
                name + ".weave.local.",
                PeerName.parse(name(node)),
                String.valueOf(node).repeat(64),
                Cidr.parseAddress(address),
                1,
                tombstone);
    }

    private ConnectionReport connection(int node) {
        String peer = name(node) + "(" + nickName(node) + ")";
        boolean slow = node == SLOW;
        Map<String, Object> attributes = node == BLOCKED
                ? Map.of("reason", "no heartbeat was acknowledged yet")
                : slow
                        ? Map.of(
                                "name",
                                "sleeve",
                                "mtu",
                                1410,
                                "encrypted",
                                true,
                                "reason",
                                "the peer no longer receives our frames (UDP blocked, or the path's MTU is"
                                        + " smaller than ours?)")
                        : Map.of("name", "fastdp", "mtu", 1410, "encrypted", true);
        if (node == 2 && feature == Feature.NAT_TRAVERSAL) {
            attributes = new HashMap<>(attributes);
            attributes.put("wireguard", address(node));
        }
        if (feature == Feature.DOCKER) {
            attributes =
                    Map.of("name", "sleeve", "mtu", 1410, "encrypted", true, "reason", "no ESP for " + address(node));
        }
        String overlay = node == BLOCKED ? "none" : slow ? "sleeve" : "fastdp";
        return new ConnectionReport(
                address(node),
                true,
                node == BLOCKED ? ConnectionState.PENDING : ConnectionState.ESTABLISHED,
                overlay + " " + peer,
                overlay + " " + peer,
                Optional.empty(),
                Optional.of(FallbackReason.Kind.ENCRYPTION).filter(any -> feature == Feature.DOCKER),
                Optional.empty(),
                Optional.empty(),
                Optional.of(JsonField.root(attributes).as(ConnectionReport.Attributes.class)));
    }

    private PeerReport peer(int node) {
        List<PeerReport.Link> links = new ArrayList<>();
        for (int other = 1; other <= size(); other++) {
            boolean apart = isPair(node, other, CUT_OFF);
            if (other != node && other != AWAY && !apart) {
                boolean works = !isPair(node, other, BLOCKED);
                links.add(new PeerReport.Link(name(other), nickName(other), address(other), node < other, works));
            }
        }
        return new PeerReport(
                name(node),
                nickName(node),
                new PeerReport.Unsigned(node),
                node,
                new PeerReport.Unsigned(7),
                links,
                (int) links.stream().filter(PeerReport.Link::established).count());
    }

    /** Whether they are the first node and this one. */
    private static boolean isPair(int node, int other, int far) {
        return Math.min(node, other) == 1 && Math.max(node, other) == far;
    }

    private AllocatorStatus allocated() {
        long share = (1L << 20) / size();
        return new AllocatorStatus(
                "ready",
                Optional.empty(),
                Cidr.parse("10.32.0.0/12"),
                Cidr.parse("10.32.0.0/12"),
                1L << 20,
                23,
                IntStream.rangeClosed(1, size())
                        .mapToObj(node -> new AllocatorStatus.Entry(
                                "10.32.0.0", share, PeerName.parse(name(node)), nickName(node), node != AWAY, 1))
                        .toList(),
                List.of(),
                List.of(),
                AllocatorStatus.Problems.NONE);
    }

    private MulticastStatus snooping() {
        Group group = new Group(InetAddresses.forString("239.1.1.1"));
        ImmutableMap.Builder<PeerName, Subscription> peers = ImmutableMap.builder();
        for (int node = 2; node <= size(); node++) {
            peers.put(
                    PeerName.parse(name(node)),
                    node <= 6
                            ? Subscription.everything(FloodReason.NOT_ANNOUNCED)
                            : new Subscription(ImmutableMap.of(group, 1), Optional.empty()));
        }
        return new MulticastStatus(
                new LocalMembers(
                        ImmutableSetMultimap.of(group, MacAddress.of(1), group, MacAddress.of(2)), Optional.empty()),
                peers.buildOrThrow(),
                HopFilter.FLOOD,
                Optional.empty(),
                new CopyCounts(0, 9_000_000_000L, 0, 108_000_000_000L));
    }

    private static PolicyStatus enforced() {
        return new PolicyStatus(
                PolicyStatus.IN_FORCE,
                Optional.empty(),
                List.of(),
                34,
                5,
                0,
                0,
                new PolicyStatus.Counts(
                        12,
                        0,
                        0,
                        0,
                        Map.of("refuse-ingress", 1893L, "refuse-egress", 12L),
                        Map.of(new BlockedPort("TCP", 5432), 230L, new BlockedPort("UDP", 53), 4L),
                        Map.of(),
                        PolicyStatus.Names.NONE));
    }

    private List<Finding> findings() {
        if (size() < AWAY) {
            return List.of();
        }
        return List.of(
                new Finding(
                        Finding.Severity.CRITICAL,
                        "no traffic reaches " + nickName(BLOCKED) + ": UDP 6783 and 6784 are blocked",
                        Optional.empty(),
                        "allow both UDP ports in both directions in the firewalls between the nodes",
                        List.of("the TCP connection to " + address(BLOCKED) + " works"),
                        List.of()),
                new Finding(
                        Finding.Severity.CRITICAL,
                        "the node at " + address(AWAY)
                                + " refuses connections: no agent is running there, or a firewall rejects them",
                        Optional.empty(),
                        "run `fastdp doctor` there, and read that node's and its agent's logs",
                        List.of(address(AWAY) + " failed: connection refused"),
                        List.of()),
                new Finding(
                        Finding.Severity.WARNING,
                        "UDP 6784 (VXLAN) from here does not arrive at " + nickName(SLOW)
                                + "; traffic uses sleeve, which is slower",
                        Optional.empty(),
                        "allow it in the firewalls between the nodes, or find the hop that drops full-size packets",
                        List.of("connection to " + address(SLOW) + ": the peer no longer receives our frames"),
                        List.of()));
    }

    /** One node went away half an hour ago, another one became slow. */
    void remember(HttpApi api) {
        Instant begin = Instant.now().minus(PERIOD.multipliedBy(SAMPLES + 1));
        long received = 0;
        long sent = 0;
        long blocked = 0;
        for (int i = 0; i <= SAMPLES; i++) {
            boolean after = i > SAMPLES / 2 && size() >= AWAY;
            double wave = 1 + Math.sin(i / 31.0) / 4 + Math.sin(i / 7.3) / 9 + (i * i * 7 % 31) / 40.0;
            received += Math.round(3e8 * wave);
            sent += Math.round(1.1e8 * wave);
            blocked += i > SAMPLES * 3 / 4 ? 40 + i % 9 : 0;
            api.addSample(new MetricsSample(
                    begin.plus(PERIOD.multipliedBy(i)),
                    size() - (after ? 5 : 1),
                    after ? 1 : 0,
                    after ? 2 : 0,
                    feature == Feature.SNOOPING
                            ? Map.of(
                                    "received",
                                    received,
                                    "sent",
                                    sent,
                                    "multicastSent",
                                    sent / 4,
                                    "multicastSuppressed",
                                    sent * 3)
                            : Map.of("received", received, "sent", sent),
                    blocked,
                    0,
                    Duration.ofMillis(i * 60L + i * i % 37),
                    after
                            ? Set.of(
                                    new Problem.Key(ConnectionState.ESTABLISHED, address(SLOW) + " sleeve"),
                                    new Problem.Key(ConnectionState.PENDING, address(BLOCKED) + " pending"),
                                    new Problem.Key(ConnectionState.FAILED, address(AWAY)))
                            : Set.of()));
        }
    }
}
