package io.fastdp.tests.lab;

import com.google.errorprone.annotations.FormatMethod;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.RouteNetlink;
import io.fastdp.tests.lab.policy.ProbeRunner;
import io.fastdp.tests.lab.run.AgentCensus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * An underlay network whose nodes are network namespaces. {@link #close()} removes all namespaces, links, processes and
 * files that were created through it, whether or not the test passed.
 */
public final class Lab implements ProbeRunner.Ends, AutoCloseable {

    /** The IPv6 range of pods in tests that use one. */
    public static final String IPV6_RANGE = "fd00:32::/64";

    /** The flag with which an agent without a password admits all nodes, also those that it has not been given as peers. */
    public static final String ADMIT_NODES = "--admit=172.17.0.0/16,fd00:17::/64";

    /** Long enough for any single command on a slow, shared machine. */
    public static final Duration COMMAND_LIMIT = Duration.ofSeconds(60);

    private static final String UNDERLAY = "underlay";
    /** Without a fixed MAC the bridge takes the lowest of its ports, so a new node could invalidate ARP entries for {@link #ownAddress}. */
    private static final String UNDERLAY_MAC = "02:00:00:00:17:01";

    private static final String APART = "apart";
    /** Multicast snooping is off, or the bridge would send IGMP and MLD reports to all nodes after it comes up. */
    private static final String QUIET_BRIDGE = " type bridge mcast_snooping 0";

    private final Path directory;
    private final int mtu;
    private final Underlay underlay;
    private final Map<Integer, Node> nodes = new LinkedHashMap<>();
    private final List<String> namespaces = new ArrayList<>();
    private final List<RunningCommand> started = new ArrayList<>();
    private final Set<RunningCommand> agents = ConcurrentHashMap.newKeySet();

    /** The address families of the underlay. A dual-stack node is known by its IPv4 address. */
    public enum Underlay {
        IPV4,
        IPV6,
        BOTH
    }

    static {
        // The JDK starts its timeout thread on first use. If that happened inside a node, the thread would keep the
        // node's namespace alive.
        var _ = new CompletableFuture<>().completeOnTimeout("", 0, TimeUnit.SECONDS);
    }

    private Lab(Path directory, int mtu, Underlay underlay) {
        this.underlay = underlay;
        this.directory = directory;
        this.mtu = mtu;
    }

    public static Lab open() {
        return open(1500);
    }

    /** A lab whose underlay carries packets of at most {@code mtu} bytes. */
    public static Lab open(int mtu) {
        return open(mtu, Underlay.IPV4);
    }

    public static Lab open(Underlay underlay) {
        return open(1500, underlay);
    }

    public static Lab open(int mtu, Underlay underlay) {
        Environment.requireRoot();
        SharedPair.Network.close();
        try {
            Lab lab = new Lab(Files.createTempDirectory("fastdp-e2e"), mtu, underlay);
            ip(List.of(
                    "link add " + UNDERLAY + QUIET_BRIDGE,
                    "link set %s address %s mtu %d up".formatted(UNDERLAY, UNDERLAY_MAC, mtu)));
            return lab;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Node {@code number} (1..): {@code node01} at 172.17.0.11 or fd00:17::11, and so on; made when first asked for. */
    public Node node(int number) {
        return node(number, underlay);
    }

    /** Returns a node whose address families differ from the lab's. */
    public Node node(int number, Underlay own) {
        return nodes.computeIfAbsent(number, any -> addNode(number, own));
    }

    /** Returns the nodes that have been made so far. */
    public List<Node> nodes() {
        return List.copyOf(nodes.values());
    }

    public Underlay underlay() {
        return underlay;
    }

    private Node addNode(int number, Underlay own) {
        Node node = new Node(this, number, own);
        String port = node.underlayPort();
        addNamespace(
                node.name(),
                "link add %s mtu %d type veth peer name eth0 netns %s".formatted(port, mtu, node.name()),
                "link set %s master %s up".formatted(port, UNDERLAY));
        routing(node.name(), route -> {
            LinkIndex link = route.links().get("eth0").orElseThrow().index();
            route.links().setMtu(link, mtu);
            route.links().setUp(link);
            if (own != Underlay.IPV6) {
                route.addresses().add(new InterfaceAddress(link, IpPrefix.parse(node.address() + "/16")));
            }
            return own != Underlay.IPV4
                    && route.addresses().addUnique(new InterfaceAddress(link, IpPrefix.parse(node.ipv6() + "/64")));
        });
        return node;
    }

    /** Creates a namespace, then runs the {@code ip} commands in {@code then} outside it. */
    public void addNamespace(String name, String... then) {
        List<String> lines = new ArrayList<>(List.of(then));
        if (!Files.exists(Path.of("/run/netns", name))) { // else a test has given it one that was there
            lines.add(0, "netns add " + name);
        }
        ip(lines);
        namespaces.add(name);
        routing(name, route -> {
            route.links().setUp(route.links().get("lo").orElseThrow().index());
            return name;
        });
    }

    public void removeNamespace(String name) {
        if (namespaces.remove(name)) {
            ip("netns del %s", name);
        }
    }

    /** An address of this process on the underlay, at which the nodes reach it. */
    public String ownAddress() {
        if (underlay == Underlay.IPV6) {
            return ownIpv6();
        }
        ip("addr replace 172.17.0.1/24 dev %s", UNDERLAY);
        return "172.17.0.1";
    }

    /** Returns an IPv6 address of this process on the underlay. */
    public String ownIpv6() {
        ip("addr replace fd00:17::1/64 dev %s nodad", UNDERLAY);
        return "fd00:17::1";
    }

    /** Isolates these two nodes from each other on the underlay. Both still reach all other nodes. */
    public void cut(Node one, Node other) {
        for (Node node : List.of(one, other)) {
            RunningCommand.run(COMMAND_LIMIT, "bridge", "link", "set", "dev", node.underlayPort(), "isolated", "on")
                    .orFail();
        }
    }

    /** Cuts these nodes off from all others until {@link #rejoin}. */
    void separate(Node... some) {
        ip("link add " + APART + QUIET_BRIDGE);
        ip("link set %s up", APART);
        for (Node node : some) {
            ip("link set %s master %s", node.underlayPort(), APART);
        }
    }

    /** Undoes {@link #separate}. */
    public void rejoin() {
        for (Node node : nodes.values()) {
            ip("link set %s master %s", node.underlayPort(), UNDERLAY);
        }
        ip("link del %s", APART);
    }

    /**
     * Forces segmentation before packets leave a node, as on a NIC without tunnel offload. Between veths, GSO packets
     * are otherwise never segmented, so they would never exceed an MTU or fill a queue.
     */
    public void disableGso(Node node) {
        ip("-n %s link set eth0 gso_max_segs 1", node.name());
    }

    /**
     * Makes a node receive single frames with real checksums, and merge them again (GRO), as a physical card does.
     * The switch copies each frame. Otherwise the node would decrypt pages in place that a capture has not read yet.
     */
    public void enableGro(Node node) {
        shell("ethtool -K " + node.underlayPort() + " tx off sg off tso off tx-udp-segmentation off"
                        + " tx-udp_tnl-segmentation off tx-udp_tnl-csum-segmentation off tx-gso-list off")
                .orFail();
        node.run("ethtool -K eth0 gro on rx-udp-gro-forwarding on".split(" ")).orFail();
    }

    /** Gives a node's card a rate and a queue. That of systemd is {@code fq_codel}. */
    public void shape(Node node, int megabits, String queue) {
        node.run("sh", "-ec", """
                tc qdisc add dev eth0 root handle 1: htb default 1
                tc class add dev eth0 parent 1: classid 1:1 htb rate %dmbit burst 100k quantum 60000
                tc qdisc add dev eth0 parent 1:1 %s
                """.formatted(megabits, queue)).orFail();
    }

    /** A node's next hop drops larger packets without an ICMP message. */
    public void dropLarger(Node node, int mtu) {
        disableGso(node);
        ip("link set %s mtu %d", node.underlayPort(), mtu);
    }

    /** Removes a node's underlay link permanently, without an error to any sender. */
    public void unplug(Node node) {
        ip("link del %s", node.underlayPort());
    }

    /** Removes an unplugged node with all that was on it. */
    public void remove(Node node) {
        nodes.values().remove(node);
        removeNamespace(node.name());
        removeDirectory(directory(node.name()));
    }

    /** A directory of this lab, removed with it. */
    public Path directory(String name) {
        try {
            return Files.createDirectories(directory.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts a command in a namespace; it is killed with the lab at the latest. */
    public RunningCommand start(String namespace, String name, List<String> command) {
        List<String> whole = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        whole.addAll(command);
        return startOutside(namespace + "-" + name, whole.toArray(String[]::new));
    }

    /** Starts a command outside all nodes and pods. */
    public RunningCommand startOutside(String name, String... command) {
        Path home = directory("logs");
        String file = name + "-" + started.size();
        RunningCommand running =
                RunningCommand.start(home.resolve(file + ".out"), home.resolve(file + ".err"), List.of(command));
        started.add(running);
        return running;
    }

    /** Has the {@link AgentCensus} count this process when the lab closes. */
    void addAgent(RunningCommand agent) {
        agents.add(agent);
    }

    /** Returns the number of packets dropped from the per-CPU backlog queues, across all namespaces. */
    public static long backlogDrops() {
        try (Stream<String> processors = Files.lines(Path.of("/proc/net/softnet_stat"))) {
            return processors
                    .mapToLong(counters -> Long.parseLong(counters.split(" ", -1)[1], 16))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static CommandResult run(String namespace, String... command) {
        List<String> whole = new ArrayList<>(List.of("ip", "netns", "exec", namespace));
        whole.addAll(List.of(command));
        return RunningCommand.run(COMMAND_LIMIT, whole.toArray(String[]::new));
    }

    /** Runs code inside a network namespace. */
    @Override
    public <T> T inside(String namespace, Callable<T> work) {
        try (NetworkNamespace opened = NetworkNamespace.ofPath(Path.of("/run/netns", namespace))) {
            return opened.call(work);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a line of shell outside all nodes and pods. */
    public static CommandResult shell(String line) {
        return RunningCommand.run(COMMAND_LIMIT, "sh", "-c", line);
    }

    /** Runs {@code ip} with a formatted command line, which is split at spaces. */
    @FormatMethod
    public static CommandResult ip(String format, Object... arguments) {
        String line = "ip " + String.format(Locale.ROOT, format, arguments);
        return RunningCommand.run(COMMAND_LIMIT, line.split(" ")).orFail();
    }

    /** Runs {@code ip} once for all of these lines: in user-mode Linux each process takes a tenth of a second. */
    public static void ip(List<String> lines) {
        batch("", lines);
    }

    /** Runs these commands of {@code ip} in a namespace. */
    public static void ipIn(String namespace, String... lines) {
        batch("-n " + namespace + " ", List.of(lines));
    }

    private static void batch(String options, List<String> lines) {
        try {
            Path batch = Files.write(Files.createTempFile("ip", ".batch"), lines);
            ip("%s-batch %s", options, batch);
            Files.delete(batch);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Uses rtnetlink inside a namespace, which avoids starting a process. */
    public static <T> T routing(String namespace, Routing<T> work) {
        try (NetworkNamespace opened = NetworkNamespace.ofPath(Path.of("/run/netns", namespace));
                RouteNetlink route = RouteNetlink.open(opened.kernel())) {
            return work.at(route);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public interface Routing<T> {
        T at(RouteNetlink route) throws IOException;
    }

    @Override
    public void close() {
        started.forEach(RunningCommand::close);
        agents.forEach(agent -> AgentCensus.count(agent.errors()));
        List<String> lines = new ArrayList<>();
        // Links are deleted explicitly, because the kernel destroys a namespace asynchronously.
        nodes.values().forEach(node -> lines.add("link del " + node.underlayPort()));
        namespaces.forEach(namespace -> lines.add("netns del " + namespace));
        lines.add("link del " + UNDERLAY);
        ip(lines);
        removeDirectory(directory);
    }

    private static void removeDirectory(Path removed) {
        try {
            Files.walkFileTree(removed, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                    Files.delete(file);
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult postVisitDirectory(Path visited, IOException failure) throws IOException {
                    Files.delete(visited);
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
