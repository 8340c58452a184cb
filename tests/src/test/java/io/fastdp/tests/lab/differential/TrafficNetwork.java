package io.fastdp.tests.lab.differential;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TcpEntry;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.direct.RoundTrip;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Two Kubernetes nodes with dual stack, both kinds of policies, and Services. The first has the client, and each has an old and a new
 * server. Like real hosts, they drop invalid packets and forward ports of their uplinks.
 */
final class TrafficNetwork implements AutoCloseable {
    /** Replaces conntrack's five minutes for unacknowledged data. */
    private static final int BRIEF_SECONDS = Environment.isEmulated() ? 40 : 12;

    private static final int UDP = 17;
    private static final Pattern COUNTED = Pattern.compile("(\\d+) counter packets (\\d+)");
    private static final String HOST_RULES = """
            table inet host {
              set greetings { type inet_service; flags dynamic; size 4096; }
              set openings { type inet_service; flags dynamic; size 4096; }
              chain forward {
                type filter hook forward priority 0
                ct state invalid drop
                ct status ! confirmed add @openings { tcp dport counter }
                meta l4proto { tcp, udp } meta length %2$d-%3$d add @greetings { th dport counter }
              }
              chain services { type nat hook prerouting priority -100; }
              chain port-forward {
                type nat hook prerouting priority -101
                iifname %1$s tcp dport %4$d-%5$d redirect to :9
              }
            }
            """;

    private final FastPaths paths;
    private final boolean vxlanDevices;
    private final KubernetesNode first = new KubernetesNode();
    private final List<KubernetesNode> nodes = List.of(first, new KubernetesNode(first));
    private final Map<String, TestPod> pods = new HashMap<>();
    private final Map<InetAddress, String> podNames = new HashMap<>();

    TrafficNetwork(FastPaths paths, boolean vxlanDevices) throws IOException {
        this.vxlanDevices = vxlanDevices;
        this.paths = paths;
    }

    void start(Uplink uplink) throws IOException {
        first.allow("old", "client");
        first.putClusterPolicy("new", "Admin", 1, "new", """
                'ingress':[{'action':'Accept','from':[%s]},{'action':'Deny','from':[{'namespaces':{}}]}]""".formatted(KubernetesNode.clusterPods("client")));
        first.allow("client", "old");
        for (KubernetesNode each : nodes) {
            Node node = each.node();
            node.enableForwarding();
            node.run("modprobe", "-q", "br_netfilter");
            sysctl(node.name(), "bridge.bridge-nf-call-ip{,6}tables=1");
            int size = Conversation.GREETING_BYTES;
            int port = Conversation.FIRST_PORT;
            node.run("nft", HOST_RULES.formatted(uplink.create(node), size, size + 80, port, port + 999))
                    .orFail();
        }
        setTimeouts("{tcp_timeout_close_wait=7200,tcp_timeout_close=1,udp_timeout{,_stream}=1800}");
        setTimeouts("tcp_timeout_{unacknowledged,max_retrans,fin_wait,time_wait}=" + BRIEF_SECONDS);
        launchAgents();
        addPod(first, "client-0");
        for (KubernetesNode each : nodes) {
            addPod(each, "old-" + each.node());
            addPod(each, "new-" + each.node());
        }
        nodes.forEach(each -> assertThat(each.node().links().contains("datapath"))
                .as("openvswitch")
                .isEqualTo(!vxlanDevices));
        serveFrom("old");
        awaitPaths("old");
    }

    private void launchAgents() {
        for (KubernetesNode each : nodes) {
            each.launch(
                    "EXTRA_ARGS=--no-openvswitch=" + vxlanDevices,
                    "EBPF=" + paths.caches(),
                    "DIRECT_ROUTING=" + paths.routesDirectly(),
                    "IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
            if (Environment.isEmulated()) {
                each.agent().awaitAnswer(); // Two starts at once would exceed the timeout for the API server.
            }
        }
        nodes.forEach(KubernetesNode::awaitEnforced);
        nodes.forEach(each -> each.agent().awaitEstablished("fastdp", 1));
    }

    private void addPod(KubernetesNode node, String name) throws IOException {
        pods.put(name, node.runDualStack(name));
        List<String> addresses = List.of(
                pod(name, IpVersion.IPV4).address(), pod(name, IpVersion.IPV6).address());
        addresses.forEach(address -> podNames.put(InetAddresses.forString(address), name));
        // ICMP errors have no rate limit, and every listener accepts TCP Fast Open without a cookie.
        sysctl(name, "{ipv4.icmp_ratelimit=0,ipv6.icmp.ratelimit=0,ipv4.tcp_fastopen=0x607}");
        // Conntrack would take a FIN's tail loss probe for the other end's FIN.
        sysctl(name, "ipv4.tcp_early_retrans=0");
    }

    private static void sysctl(String namespace, String pattern) {
        Lab.run(namespace, "bash", "-c", "sysctl -qw net." + pattern).orFail();
    }

    private void setTimeouts(String pattern) {
        nodes.forEach(each -> sysctl(each.node().name(), "netfilter.nf_conntrack_" + pattern));
    }

    private void serveFrom(String app) {
        StringBuilder rules = new StringBuilder("flush chain inet host services");
        Route.all().stream()
                .filter(Route::usesService)
                .forEach(route -> rules.append("; add rule inet host services %s daddr %s dnat %1$s to %s"
                        .formatted(
                                route.version() == IpVersion.IPV4 ? "ip" : "ip6",
                                route.serviceAddress(),
                                server(app, route).address())));
        first.node().run("nft", rules.toString()).orFail();
    }

    private void awaitPaths(String app) {
        Route.all().stream().filter(route -> !route.usesService()).forEach(route -> {
            client(route).awaitPing(server(app, route), this::describe);
            if (route.isRemote() && paths.routesDirectly()) {
                RoundTrip.DIRECT.await(lab(), client(route), server(app, route), this::describe);
            }
        });
        if (paths.caches()) {
            for (KubernetesNode each : nodes) {
                String wanted = "eBPF: on for " + (each.equals(first) ? 3 : 2) + " containers, over ";
                Await.until(
                        wanted,
                        Lab.COMMAND_LIMIT,
                        this::describe,
                        () -> each.agent().http("/status").output().contains(wanted));
            }
        }
    }

    /** Does what precedes a stage. */
    void prepare(Stage stage) {
        switch (stage) {
            case START, END -> {}
            case AFTER_IDLING -> {
                Await.pause(Duration.ofSeconds(BRIEF_SECONDS + 1));
                setTimeouts("tcp_timeout_{{unacknowledged,max_retrans}=3600,{syn_sent,fin_wait,time_wait}=1800}");
            }
            case AFTER_RESTART -> {
                nodes.forEach(each -> each.agent().stop());
                launchAgents();
                awaitPaths("old");
            }
            case AFTER_CHANGE -> {
                serveFrom("new");
                first.isolate("old", "'ingress':[{'ports':[{'port':54321}]}]");
                nodes.forEach(each -> awaitInTable(each, "54321"));
                closeByDenyRule(nodes.get(1));
                nodes.forEach(KubernetesNode::awaitEnforced);
                awaitPaths("new");
            }
        }
    }

    /** NetworkPolicy allows the node's old server again, so that only a cluster policy forbids it. */
    private void closeByDenyRule(KubernetesNode node) {
        String selector = "{'podSelector':{'matchLabels':{'retired':''}}";
        String name = "old-" + node.node();
        node.api()
                .put(
                        "clusternetworkpolicies",
                        KubernetesNode.object("{'metadata':{'name':'retired'},'spec':{'tier':'Admin','priority':2,"
                                + "'subject':{'pods':" + selector
                                + "}},'ingress':[{'action':'Deny','from':[{'namespaces':{}}]}]}}"));
        node.publishLabelledPod(
                name,
                List.of("retired"),
                pod(name, IpVersion.IPV4).address(),
                pod(name, IpVersion.IPV6).address());
        awaitInTable(node, "ingress/retired/");
        node.api()
                .put(
                        "networkpolicies",
                        KubernetesNode.object("{'metadata':{'namespace':'shop','name':'open'},'spec':" + selector
                                + ",'ingress':[{}]}}"));
        awaitInTable(node, "ingress/shop/open/");
    }

    private void awaitInTable(KubernetesNode node, String text) {
        Await.until(
                text + " in the policies' table",
                Lab.COMMAND_LIMIT,
                this::describe,
                () -> node.node()
                        .run("nft", "list table inet fastdp-policy")
                        .output()
                        .contains(text));
    }

    Lab lab() {
        return first.lab();
    }

    TestPod client(Route route) {
        return pod("client-0", route.version());
    }

    /** @param app {@code old} or {@code new} */
    TestPod server(String app, Route route) {
        return pod(app + "-" + nodes.get(route.isRemote() ? 1 : 0).node(), route.version());
    }

    private TestPod pod(String name, IpVersion version) {
        return version == IpVersion.IPV4 ? pods.get(name) : pods.get(name).withDerivedIpv6(Lab.IPV6_RANGE);
    }

    /** Describes the conntrack entries between pods, by their servers' ports. One in the state CLOSE counts as gone. */
    Map<Integer, SortedSet<String>> trackedConnections() {
        Map<Integer, SortedSet<String>> entries = new HashMap<>();
        for (KubernetesNode each : nodes) {
            BiConsumer<TrackedConnection, String> add = (entry, state) -> {
                if (podNames.containsKey(entry.original().source())) {
                    int port = Math.min(
                            entry.original().sourcePort(), entry.original().destinationPort());
                    entries.computeIfAbsent(port, any -> new TreeSet<>())
                            .add(each.node() + ": " + state + " to "
                                    + podNames.get(entry.reply().source())
                                    + (entry.has(TrackedConnection.SEEN_REPLY) ? "" : ", unreplied"));
                }
            };
            each.node().inside(() -> {
                try (ConntrackNetlink conntrack = ConntrackNetlink.open(NetlinkKernel.host())) {
                    conntrack.forEachTcp(0, entry -> {
                        if (entry.state() != TcpEntry.State.CLOSE) {
                            boolean isAssured = entry.connection().has(TrackedConnection.ASSURED);
                            add.accept(entry.connection(), entry.state() + (isAssured ? "" : " (not assured)"));
                        }
                    });
                    conntrack.forEach(ConnectionFilter.ALL, entry -> {
                        if (entry.original().protocol() == UDP) {
                            add.accept(entry, "UDP");
                        }
                    });
                }
                return entries;
            });
        }
        return entries;
    }

    /** How many greetings to each port the rules of a node have seen, on the node that has seen most. */
    Map<Integer, Integer> filteredGreetings() {
        return nodes.stream()
                .flatMap(each -> packetsByPort(each, "greetings").entrySet().stream())
                .collect(toMap(Map.Entry::getKey, Map.Entry::getValue, Math::max));
    }

    /** How many first packets of TCP connections to a port the rules of each node have seen. */
    List<Integer> openings(int port) {
        return nodes.stream()
                .map(each -> packetsByPort(each, "openings").getOrDefault(port, 0))
                .toList();
    }

    /** The kernel lists an element twice if a packet adds another one during the listing. */
    private static Map<Integer, Integer> packetsByPort(KubernetesNode node, String set) {
        String listing =
                node.node().run("nft", "list set inet host " + set).orFail().output();
        return COUNTED.matcher(listing)
                .results()
                .collect(toMap(
                        found -> Integer.valueOf(found.group(1)), found -> Integer.valueOf(found.group(2)), Math::max));
    }

    /** The lower value that a metric has on the two nodes. */
    double metric(String name) {
        return nodes.stream()
                .mapToDouble(each -> each.agent().metric(name))
                .min()
                .orElseThrow();
    }

    String describe() {
        return first.agent().http("/status").output()
                + first.agent().connections()
                + first.agent().log()
                + nodes.get(1).agent().log();
    }

    @Override
    public void close() {
        first.close();
    }
}
