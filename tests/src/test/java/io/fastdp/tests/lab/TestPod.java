package io.fastdp.tests.lab;

import io.fastdp.netlink.packet.NeighbourSocket;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.Link;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.tests.lab.traffic.PingReport;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** A pod in the lab: a network namespace whose interface is created by {@code fastdp attach}. */
public final class TestPod {

    private final Lab lab;
    private final String name;
    private final String cidr;

    private TestPod(Lab lab, String name, String cidr) {
        this.lab = lab;
        this.name = name;
        this.cidr = cidr;
    }

    public static TestPod create(Lab lab, String name, String cidr) {
        lab.addNamespace(name);
        return new TestPod(lab, name, cidr);
    }

    /** A namespace that has its interface already, by other means. */
    public static TestPod existing(Lab lab, String name, String cidr) {
        return new TestPod(lab, name, cidr);
    }

    public String cidr() {
        return cidr;
    }

    public String address() {
        return cidr.substring(0, cidr.indexOf('/'));
    }

    /** Of IPv6, which {@link #addIpv6} gives it. */
    public String ipv6() {
        return "fd00:32:0:0:" + address().replace('.', ':');
    }

    /** It keeps this address while its interface is down, unlike others of IPv6. */
    public void addIpv6() {
        run("sysctl", "-qw", "net.ipv6.conf." + device() + ".keep_addr_on_down=1")
                .orFail();
        run("ip", "address", "replace", ipv6() + "/64", "dev", device(), "nodad")
                .orFail();
    }

    /** Returns this pod, addressed by its derived IPv6 address in a prefix such as {@code fd00:32::/64}. */
    public TestPod withDerivedIpv6(String prefix) {
        String address = prefix.substring(0, prefix.indexOf('/')) + address();
        int length = Integer.parseInt(cidr.substring(cidr.indexOf('/') + 1));
        return new TestPod(
                lab, name, IpPrefix.parse(address + "/" + (96 + length)).toString());
    }

    /** Returns the addresses of its interface in CIDR notation, except link-local ones. */
    public List<String> addresses() {
        return Lab.routing(name, route -> route.addresses().of(link().index())).stream()
                .map(InterfaceAddress::prefix)
                .filter(each -> !each.address().isLinkLocalAddress())
                .map(IpPrefix::toString)
                .toList();
    }

    public Path namespace() {
        return Path.of("/run/netns", name);
    }

    public CommandResult run(String... command) {
        return Lab.run(name, command);
    }

    public RunningCommand start(String label, String... command) {
        return lab.start(name, label, List.of(command));
    }

    /** The name of its one interface beside the loopback. */
    public String device() {
        return link().name();
    }

    public int mtu() {
        return link().mtu();
    }

    public String mac() {
        return link().mac().toString();
    }

    private Link link() {
        List<Link> links = Lab.routing(name, route -> route.links().list());
        return links.stream()
                .filter(link -> !link.isLoopback())
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " has no interface: " + links));
    }

    /** Pings {@code count} times, {@code interval} seconds apart, and waits for the end. */
    public PingReport ping(TestPod other, int count, double interval) {
        return PingReport.parse(startPing(other, count, interval).await(Lab.COMMAND_LIMIT));
    }

    /**
     * Waits until another answers.
     *
     * @param describe what to say if it does not
     */
    public void awaitPing(TestPod other, Supplier<String> describe) {
        Await.until("a ping from " + name + " to " + other.name, Lab.COMMAND_LIMIT, describe, () -> reaches(other));
    }

    /** Whether another answers within a second. */
    public boolean reaches(TestPod other) {
        return run("ping", "-n", "-c", "1", "-W", "1", other.address()).succeeded();
    }

    public RunningCommand startPing(TestPod other, int count, double interval) {
        String seconds = String.format(Locale.ROOT, "%.3f", interval);
        return start(
                "ping", "ping", "-n", "-D", "-c", String.valueOf(count), "-i", seconds, "-W", "10", other.address());
    }

    public void serveIperf() {
        start("iperf-server", "iperf3", "-s", "--forceflush");
    }

    /** Waits until TCP has carried a megabyte to another pod. */
    public void awaitTcp(TestPod server, Supplier<String> describe) {
        server.start("iperf-server", "iperf3", "-s", "--forceflush");
        Await.until(
                "a megabyte from " + name + " to " + server.name,
                Lab.COMMAND_LIMIT,
                describe,
                () -> run("iperf3", "-c", server.address(), "-n", "1M", "--connect-timeout", "5000")
                        .succeeded());
    }

    /** Sends TCP to an iperf3 server for some seconds, with figures every 100 ms; {@code more} are arguments of iperf3. */
    public RunningCommand startIperf(TestPod server, int seconds, String... more) {
        List<String> command =
                new ArrayList<>(List.of("iperf3", "-c", server.address(), "-t", String.valueOf(seconds)));
        command.addAll(List.of("-i", "0.1", "-J", "--connect-timeout", "5000"));
        command.addAll(List.of(more));
        return start("iperf", command.toArray(String[]::new));
    }

    @Override
    public String toString() {
        return name;
    }

    /** Sends about one frame of 64 bytes each millisecond. */
    public void sendFrames(int count, IntFunction<String> headerInHex) {
        String device = device();
        LinkIndex card = Lab.routing(
                toString(), route -> route.links().get(device).orElseThrow().index());
        lab.inside(toString(), () -> {
            try (NeighbourSocket socket = NeighbourSocket.ofArp(card, device)) {
                for (int i = 0; i < count; i++) {
                    socket.send(
                            ByteBuffer.allocate(64)
                                    .put(HexFormat.of().parseHex(headerInHex.apply(i)))
                                    .array(),
                            card);
                    Thread.sleep(1);
                }
            }
            return count;
        });
    }
}
