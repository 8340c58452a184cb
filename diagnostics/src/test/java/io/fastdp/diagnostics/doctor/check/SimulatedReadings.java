package io.fastdp.diagnostics.doctor.check;

import io.fastdp.base.log.Problem;
import io.fastdp.base.log.ProblemCode;
import io.fastdp.controller.attach.PodInterfaceSnapshot;
import io.fastdp.controller.device.BridgeFeature;
import io.fastdp.diagnostics.doctor.finding.Finding;
import io.fastdp.diagnostics.doctor.reading.AgentSnapshot;
import io.fastdp.diagnostics.doctor.reading.CpuLoad;
import io.fastdp.diagnostics.doctor.reading.NodeReadings;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.BlockingRule;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Devices;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Filter;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Host;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.HostFiles;
import io.fastdp.diagnostics.doctor.reading.NodeReadings.Service;
import io.fastdp.diagnostics.host.CniDirectories;
import io.fastdp.diagnostics.packetpath.LinuxDistribution;
import io.fastdp.diagnostics.packetpath.ReachabilityCheck.Blockage;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.firewall.InstalledRules;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkDetails;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Route;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/** The readings of a simulated node, which is healthy until a test changes something. */
public final class SimulatedReadings {
    static final String ESTABLISHED =
            connection("established", "fastdp 00:00:00:00:00:02(node02)", "{\"name\":\"fastdp\",\"mtu\":1450}");

    private static final int UP = 1;

    public AgentSnapshot.State state = AgentSnapshot.State.RESPONDING;
    private final List<Problem> problems = new ArrayList<>();
    public List<String> connections = new ArrayList<>(List.of(ESTABLISHED));
    String router = "\"Port\":6783";
    public String ipam =
            "\"Range\":\"10.32.0.0/12\",\"Entries\":[{\"Peer\":\"00:00:00:00:00:02\",\"Nickname\":\"node02\",\"Size\":9,\"IsKnownPeer\":true}]";

    /** Further top-level fields. Without {@code Problems}, the connections get their codes as those of Weave Net do. */
    public String codes = "";

    public Map<StatusSource.Counter, Long> agentGrown = new HashMap<>();
    public Optional<Service> service =
            Optional.of(new Service("active", "running", 0, Optional.empty(), Optional.empty(), List.of()));
    List<Link> links = new ArrayList<>(List.of(
            link(1, "lo", "", 0, UP),
            link(2, "eth0", "", 0, UP),
            link(3, "weave", "bridge", 0, UP),
            link(4, "datapath", "openvswitch", 0, UP),
            link(5, "vethwe-bridge", "veth", 3, UP),
            link(6, "vethwe-datapath", "veth", 4, UP),
            link(7, "vethwe-sleeve", "veth", 4, UP),
            link(8, "vethwe-pcap", "veth", 0, UP),
            link(9, "vethweplabcdefg", "veth", 3, UP),
            link(10, "vxlan-6784", "vxlan", 4, UP)));
    List<Cidr> addresses = List.of(Cidr.parse("10.32.0.1/12"));
    List<Route> routes =
            new ArrayList<>(List.of(route("0.0.0.0/0", 2), route("172.17.0.0/16", 2), route("10.32.0.0/12", 3)));
    Optional<Set<String>> vports = Optional.of(Set.of("datapath", "vethwe-datapath", "vethwe-sleeve", "vxlan-6784"));
    long flows = 12;
    List<String> lostNeighbours = List.of();
    Map<String, String> managers = Map.of();
    List<BridgeFeature> features = List.of();
    PodInterfaceSnapshot pod = new PodInterfaceSnapshot(
            "vethweplabcdefg",
            "pod default/web",
            "eth0",
            true,
            1450,
            Set.of(prefix("10.32.0.2/12")),
            List.of(prefix("10.32.0.0/12")),
            5000,
            3);
    List<NodeReadings.Duplicate> duplicates = List.of();
    Optional<InstalledRules> rules = Optional.of(new InstalledRules(List.of("nftables"), ""));
    List<BlockingRule> blocks = List.of();
    boolean services = true;
    List<Blockage> cuts = List.of();
    List<IpPrefix> clusterCidrs = List.of();
    Map<String, String> settings = new HashMap<>(Map.of(
            "bridge/bridge-nf-call-iptables", "1",
            "netfilter/nf_conntrack_count", "900",
            "netfilter/nf_conntrack_max", "262144",
            "ipv4/neigh/default/gc_thresh3", "1024",
            "ipv4/conf/all/rp_filter", "1"));
    Map<String, Long> grown = new HashMap<>(Map.of("TcpExtIPReversePathFilter", 4L, "received vethwe-pcap", 5L));
    int neighbours = 40;
    HostFiles files = new HostFiles(
            "/weavedb/weave",
            Optional.empty(),
            1L << 30,
            List.of("10-weave.conflist"),
            Optional.of("10-weave.conflist"),
            Map.of(),
            LinuxDistribution.UNKNOWN,
            CniDirectories.USUAL);
    List<Finding> external = List.of();
    CpuLoad load = new CpuLoad(1, 0, false, Duration.ZERO, Duration.ZERO, false);
    Map<String, String> refusals = Map.of();
    /** The report's section on direct routing; blank for an agent without the flag. */
    public String directRouting = "";

    /** The report's section on multicast snooping; blank for an agent without the flag. */
    public String multicast = "";

    /** The check of an optional feature, which runs beside the built-in ones. */
    public Check feature = readings -> List.of();

    public static String connection(String state, String info, String attributes) {
        return "{\"Address\":\"172.17.0.12:6783\",\"Outbound\":true,\"State\":\"%s\",\"Info\":\"%s\",\"Attrs\":%s}"
                .formatted(state, info, attributes);
    }

    /** A connection that has fallen back to sleeve, with the code and the text of the reason. */
    public static String overSleeve(String code, String reason, boolean encrypted) {
        return """
                {"Address":"172.17.0.12:6783","Outbound":true,"State":"established",
                 "Info":"sleeve 00:00:00:00:00:02(node02)","Name":"00:00:00:00:00:02","NickName":"node02",
                 "Fallback":"%s","Attrs":{"name":"sleeve","encrypted":%s,"reason":"%s"}}
                """.formatted(code, encrypted, reason);
    }

    static Link link(int index, String name, String kind, int master, int flags) {
        return new Link(
                new LinkIndex(index),
                name,
                flags,
                MacAddress.parse("02:00:00:00:00:%02x".formatted(index & 0xff)),
                1450,
                master == 0 ? Optional.empty() : Optional.of(new LinkIndex(master)),
                Optional.empty(),
                new LinkDetails(
                        Optional.of(kind).filter(text -> !text.isEmpty()),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        OptionalInt.empty()));
    }

    static IpPrefix prefix(String text) {
        Cidr cidr = Cidr.parse(text);
        InetAddress address = cidr.address();
        return new IpPrefix(address, cidr.prefixLength());
    }

    static Route route(String destination, int link) {
        return Route.onLink(prefix(destination), new LinkIndex(link));
    }

    SimulatedReadings withAgent(AgentSnapshot.State now) {
        state = now;
        return this;
    }

    void remove(String link) {
        links.removeIf(each -> each.name().equals(link));
    }

    void setDown(String link) {
        links.replaceAll(each -> each.name().equals(link)
                ? new Link(
                        each.index(),
                        each.name(),
                        0,
                        each.mac(),
                        each.mtu(),
                        each.master(),
                        each.alias(),
                        each.details())
                : each);
    }

    void release(String link) {
        links.replaceAll(each -> each.name().equals(link)
                ? new Link(
                        each.index(),
                        each.name(),
                        UP,
                        each.mac(),
                        each.mtu(),
                        Optional.empty(),
                        each.alias(),
                        each.details())
                : each);
    }

    public NodeReadings readings() {
        Optional<AgentReport> report = Optional.of(report());
        AgentSnapshot pages = state == AgentSnapshot.State.RESPONDING
                ? new AgentSnapshot(state, "127.0.0.1:6784", report, report, allProblems(report.get()), agentGrown)
                : AgentSnapshot.without(state, "127.0.0.1:6784");
        return new NodeReadings(
                pages,
                service,
                new Devices(
                        "weave",
                        "datapath",
                        links,
                        addresses,
                        routes,
                        vports,
                        flows,
                        lostNeighbours,
                        managers,
                        features),
                List.of(pod),
                duplicates,
                new Filter(rules, blocks, services, cuts, false, clusterCidrs, List.of(), List.of()),
                refusals,
                new Host(settings, grown, neighbours),
                files,
                external,
                List.of(),
                load,
                List.of());
    }

    public AgentReport report() {
        String allocator = ipam.isEmpty() ? "" : ",\"IPAM\":{\"PendingAllocates\":null," + ipam + "}";
        String text =
                "{\"Router\":{\"Name\":\"00:00:00:00:00:01\",\"NickName\":\"node01\",\"UnicastRoutes\":[],\"MACs\":null,%s,\"Connections\":[%s]}%s%s}"
                        .formatted(
                                router,
                                String.join(",", connections),
                                allocator,
                                codes
                                        + (directRouting.isEmpty() ? "" : ",\"DirectRouting\":" + directRouting)
                                        + (multicast.isEmpty() ? "" : ",\"Multicast\":" + multicast));
        try {
            return ReportReader.parse(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Problem> allProblems(AgentReport report) {
        List<Problem> all = new ArrayList<>(report.problems().orElse(List.of()));
        all.addAll(problems);
        return all;
    }

    public void add(ProblemCode code, String text) {
        problems.add(new Problem(code, text));
    }

    public void add(Problem problem) {
        problems.add(problem);
    }

    /** Leaves the node without a kernel data path, for the reason with this code. */
    public void useOnlySleeve(String skipped) {
        connections = List.of(overSleeve("no_datapath", "this node has no fast datapath", false));
        codes = ",'Problems':[],'DataPath':{'Type':'sleeve','Skipped':[{'Code':'%s','Text':'a reason'}]}"
                .formatted(skipped)
                .replace('\'', '"');
    }

    public List<Finding> findings() {
        NodeReadings readings = readings();
        return Checks.evaluate(readings.with(feature.of(readings), List.of(), List.of()));
    }

    /** The most severe finding. */
    public Finding first() {
        return findings().get(0);
    }

    /** The first finding after this change to a healthy node. */
    static String firstAfter(Consumer<SimulatedReadings> fault) {
        SimulatedReadings node = new SimulatedReadings();
        fault.accept(node);
        return node.first().what();
    }

    public static Service service(String active, String detail, int restarts, String lastWords) {
        return new Service(
                active,
                detail,
                restarts,
                Optional.of(Instant.EPOCH),
                Optional.of(lastWords).filter(words -> !words.isEmpty()),
                List.of());
    }
}
