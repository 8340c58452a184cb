package io.fastdp.tests.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.agent.cli.Main;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.Link;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.FlowText;
import io.fastdp.odp.OdpClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;

/** One host of the cluster: a network namespace with an address on the underlay. */
public final class Node {

    /** Old keys go after half a minute, at the audit that follows. */
    private static final Duration OLD_KEYS_GONE = Duration.ofSeconds(60);

    private final Lab lab;
    private final int number;
    private final Lab.Underlay underlay;
    private final List<TestPod> pods = new ArrayList<>();

    Node(Lab lab, int number, Lab.Underlay underlay) {
        this.underlay = underlay;
        this.lab = lab;
        this.number = number;
    }

    public Lab lab() {
        return lab;
    }

    public String name() {
        return "node%02d".formatted(number);
    }

    public String peerName() {
        return "00:00:00:00:00:%02x".formatted(number);
    }

    public String address() {
        return underlay == Lab.Underlay.IPV6 ? ipv6() : "172.17.0." + (10 + number);
    }

    public String ipv6() {
        return "fd00:17::" + (10 + number);
    }

    /** Returns the name of the underlay bridge's port for this node. */
    public String underlayPort() {
        return "u" + number;
    }

    public Path namespace() {
        return Path.of("/run/netns", name());
    }

    public CommandResult run(String... command) {
        return Lab.run(name(), command);
    }

    /** Whether the mesh at this address greets a connection from this node's root, which it does only for admitted hosts. */
    public boolean isGreetedAt(String address) {
        return run("timeout", "10", "bash", "-c", "exec 5<>/dev/tcp/" + address + "/6783 && head -c 5 <&5")
                .output()
                .startsWith("weave");
    }

    public RunningCommand start(String label, String... command) {
        return lab.start(name(), label, List.of(command));
    }

    /** Runs a sub-command of the program on this node. */
    public CommandResult program(String... arguments) {
        List<String> command = new ArrayList<>(List.of(Environment.program().toString()));
        command.addAll(Arrays.asList(arguments));
        return run(command.toArray(String[]::new));
    }

    /**
     * Runs a client command in this JVM, which saves the seconds that a new process takes in user-mode Linux. The
     * program's own time limits do not grow on the slow processor of a guest, where a first use can exceed them. There, a
     * command that reports such a timeout is repeated up to twice. So is the doctor on any machine, because it skips the
     * checks that a busy one delays by more than three seconds.
     */
    public CommandResult fastdp(String... arguments) {
        CommandResult result = runInThisJvm(arguments);
        boolean mayRepeat = Environment.isGuest() || Arrays.asList(arguments).indexOf("doctor") == 0;
        for (int retry = 0; retry < 2 && mayRepeat && result.ranOutOfTime(); retry++) {
            System.out.println("repeating " + result);
            result = runInThisJvm(arguments);
        }
        return result;
    }

    private CommandResult runInThisJvm(String... arguments) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = inside(() -> Main.run(
                new PrintStream(output, true, StandardCharsets.UTF_8),
                new PrintStream(errors, true, StandardCharsets.UTF_8),
                List.of(arguments)));
        return new CommandResult(
                List.of(arguments),
                status,
                output.toString(StandardCharsets.UTF_8),
                errors.toString(StandardCharsets.UTF_8));
    }

    /** Runs code inside this node's network namespace. */
    public <T> T inside(Callable<T> work) {
        return lab.inside(name(), work);
    }

    /** Turns on IPv4 and IPv6 forwarding, which the agent leaves to the operator. */
    public void enableForwarding() {
        run("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")
                .orFail();
    }

    /** Starts the agent with the usual flags, these peers and more arguments. */
    public Agent launch(List<Node> peers, String... more) {
        return Agent.launch(Environment.program(), this, peers, more);
    }

    /** A new pod, attached to the network here; {@code cidr} is its address with the prefix length. */
    public TestPod pod(String podName, String cidr) {
        TestPod pod = TestPod.create(lab, podName, cidr);
        attach(pod);
        return pod;
    }

    /** A new pod, attached to the network here with an address that the agent hands out. */
    public TestPod pod(String podName) {
        lab.addNamespace(podName);
        String address =
                fastdp("attach", podName).orFail().output().lines().findFirst().orElseThrow();
        TestPod pod = TestPod.existing(lab, podName, address + (address.contains(":") ? "/108" : "/12"));
        pods.add(pod);
        return pod;
    }

    void attach(TestPod pod) {
        fastdp("attach", pod.cidr(), pod.namespace().toString()).orFail();
        pods.add(pod);
    }

    /** Detaches a pod from the network. */
    public void detach(TestPod pod) {
        fastdp("detach", pod.cidr(), pod.namespace().toString()).orFail();
        pods.remove(pod);
    }

    /** Removes all pods except this one. */
    public void removePodsBut(TestPod kept) {
        for (TestPod pod : List.copyOf(pods)) {
            if (pod != kept) {
                detach(pod);
                lab.removeNamespace(pod.toString());
            }
        }
    }

    /** The names of its network devices. */
    public List<String> links() {
        return Lab.routing(
                name(), route -> route.links().list().stream().map(Link::name).toList());
    }

    /** Starts a capture on one of this node's devices, with a buffer of {@code buffer} bytes. */
    public FrameSocket frames(String device, int buffer) {
        Link link = Lab.routing(name(), route -> route.links().get(device).orElseThrow());
        return inside(() -> FrameSocket.open(link.index(), device, buffer));
    }

    /** Counters of the datapath of this node's agent. */
    public Datapath.Stats counters() {
        return withDatapath(client -> datapath(client).stats());
    }

    /** Returns the datapath's miss counter. */
    public long misses() {
        return counters().missed();
    }

    /** The flows of the datapath as {@code ovs-dpctl dump-flows} would print them. */
    public List<String> flows() {
        return withDatapath(client -> client.flows().dump(datapath(client).index()).stream()
                .map(FlowText.verbose()::format)
                .toList());
    }

    /** Returns the flows or, without a datapath, the FDB entries of the VXLAN devices. */
    public List<String> forwardingEntries() {
        if (!links().contains("vethwe-tunnels")) {
            return flows();
        }
        return run("bridge", "fdb", "show", "br", "weave")
                .orFail()
                .output()
                .lines()
                .filter(entry -> entry.contains(" dev vethwe-x") && !entry.endsWith("master weave permanent"))
                .toList();
    }

    /** How many vports the datapath has. */
    public int vports() {
        return withDatapath(
                client -> client.vports().list(datapath(client).index()).size());
    }

    /** How many associations ({@code state}) or policies ({@code policy}) the kernel has for ESP. */
    public long countXfrm(String table) {
        return run("ip", "xfrm", table)
                .orFail()
                .output()
                .lines()
                .filter(line -> line.contains("proto esp"))
                .count();
    }

    /** All IPsec policies, as {@code ip} prints them. */
    public String policies() {
        return run("ip", "xfrm", "policy").orFail().output();
    }

    /**
     * Waits until all but the newest keys are gone: two associations. Each direction then has one policy for the peer,
     * and one that blocks cleartext with all other hosts.
     */
    public void awaitNewestKeysOnly() {
        Await.until(
                "only the newest keys on " + this,
                OLD_KEYS_GONE,
                () -> run("ip", "xfrm", "state").output(),
                () -> countXfrm("state") == 2);
        assertThat(policies().lines().filter(line -> line.startsWith("src "))).hasSize(4);
        assertThat(run("ip", "-oneline", "xfrm", "policy").orFail().output().lines())
                .filteredOn(line -> line.startsWith("src 0.0.0.0/0 dst 0.0.0.0/0 proto udp dport 6784"))
                .map(line -> line.replaceFirst(".*dir (\\w+) .*", "$1"))
                .containsExactlyInAnyOrder("in", "out");
    }

    /** Starts a capture on this node's underlay link, which {@link #packets} ends. */
    public RunningCommand capture(String filter) {
        return start("capture", "tcpdump", "-n", "-l", "-q", "-i", "eth0", filter);
    }

    /** Returns the captured packets, one per line. */
    public static List<String> packets(RunningCommand capture) {
        capture.interrupt();
        return capture.await(Duration.ofSeconds(20))
                .output()
                .lines()
                .filter(line -> !line.isBlank())
                .toList();
    }

    /** Returns an XFRM error counter, by its name in {@code /proc/net/xfrm_stat}. */
    public long xfrmErrors(String reason) {
        return run("cat", "/proc/net/xfrm_stat")
                .orFail()
                .output()
                .lines()
                .map(line -> line.strip().split("\\s+"))
                .filter(counter -> counter[0].equals(reason))
                .mapToLong(counter -> Long.parseLong(counter[1]))
                .findFirst()
                .orElseThrow();
    }

    /** Resets the datapath's features, as Open vSwitch's tools do when they open it. */
    public void resetDatapathFeatures() {
        withDatapath(client -> client.datapaths().setFeatures(datapath(client).index(), Set.of(), List.of()));
    }

    private static Datapath datapath(OdpClient client) throws IOException {
        // By the name of the bridge where it is the bridge, too.
        Optional<Datapath> found = client.datapaths().get("datapath");
        return (found.isPresent() ? found : client.datapaths().get("weave"))
                .orElseThrow(() -> new AssertionError("no datapath"));
    }

    // Not by ovs-dpctl: merely opening a datapath with it changes how upcalls are dispatched.
    private <T> T withDatapath(DatapathCall<T> look) {
        Environment.requireKernel();
        try (NetworkNamespace opened = NetworkNamespace.ofPath(namespace());
                OdpClient client = OdpClient.open(opened.kernel())) {
            return look.at(client);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface DatapathCall<T> {
        T at(OdpClient client) throws IOException;
    }

    @Override
    public String toString() {
        return name();
    }

    /**
     * Waits until this node's state file has the path to a peer and one of its pods. The agent saves a change after one
     * second, and only what it has saved survives a kill without loss.
     */
    public void awaitSaved(Node peer, TestPod pod) {
        awaitSaved(peer.address(), pod);
    }

    /** The same for the path to an address. */
    public void awaitSaved(String address, TestPod pod) {
        List<String> wanted = List.of(address, pod.mac());
        Supplier<String> state =
                () -> Lab.shell("cat " + lab.directory(name()) + "/*state.json").output();
        Await.until(
                wanted + " in the state file of " + name(),
                Lab.COMMAND_LIMIT,
                state,
                () -> wanted.stream().allMatch(state.get()::contains));
    }
}
