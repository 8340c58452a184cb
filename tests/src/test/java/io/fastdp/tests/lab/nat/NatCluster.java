package io.fastdp.tests.lab.nat;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.wireguard.WireGuardNetlink;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Agents and pods on the nodes of {@link Sites}. Nodes are known by their numbers, and all others dial node 1. */
public final class NatCluster implements AutoCloseable {
    public static final String DEVICE = "vethwe-wg";
    public static final String FLAG = "--nat-traversal";
    public static final String PASSWORD = "--password=a-long-enough-password";
    public static final String VXLAN_DEVICES = "--no-openvswitch";

    private final Lab lab = Lab.open();
    private final Sites sites = new Sites(lab);
    private final Map<Integer, Agent> agents = new TreeMap<>();
    private final Map<Integer, List<String>> arguments = new TreeMap<>();
    private final Map<Integer, TestPod> pods = new TreeMap<>();
    private final List<RouterCapture> captures = new ArrayList<>();
    private String firstPeer = Sites.publicAddress(1);

    public Lab lab() {
        return lab;
    }

    public Sites sites() {
        return sites;
    }

    public Node node(int number) {
        return lab.node(number);
    }

    public Agent agent(int number) {
        return agents.get(number);
    }

    /** Makes later agents dial node 1 over IPv6. */
    public void useIpv6() {
        firstPeer = Sites.publicIpv6(1);
    }

    /** Starts a node's agent, and waits until it is ready. */
    public Agent launch(int number, String... flags) {
        List<String> all = new ArrayList<>(List.of(flags));
        if (number != 1) {
            all.add(firstPeer);
        }
        arguments.put(number, all);
        return relaunch(number);
    }

    /** Starts a node's agent as it was started last. */
    public Agent relaunch(int number) {
        add(number, node(number).launch(List.of(), arguments.get(number).toArray(String[]::new)));
        return agent(number);
    }

    /** Adds an agent that the test has started in another way, and waits until it is ready. */
    public void add(int number, Agent agent) {
        agents.put(number, agent);
        agent.awaitReady();
    }

    /** Starts capturing on these routers, for {@link #assertNoCleartext}. */
    public void capture(String... routers) {
        Stream.of(routers).forEach(router -> captures.add(RouterCapture.start(lab, router)));
    }

    public void assertNoCleartext() {
        assertThat(captures).isNotEmpty().noneMatch(RouterCapture::hasCleartext);
    }

    /** The number of peers of a node's WireGuard device, according to its kernel. */
    public int wireGuardPeers(int number) {
        return withWireGuard(
                node(number),
                DEVICE,
                (wireGuard, link) -> wireGuard.get(link).peers().size());
    }

    /** Reads or configures one WireGuard device. */
    public interface WireGuardCall<T> {
        T at(WireGuardNetlink wireGuard, LinkIndex link) throws IOException;
    }

    public static <T> T withWireGuard(Node node, String device, WireGuardCall<T> call) {
        LinkIndex link = Lab.routing(
                node.name(), route -> route.links().get(device).orElseThrow().index());
        return node.inside(() -> {
            try (WireGuardNetlink wireGuard = WireGuardNetlink.open(NetlinkKernel.host())) {
                return call.at(wireGuard, link);
            }
        });
    }

    /** The node's pod, which is made at the first call. */
    public TestPod pod(int number) {
        return pods.computeIfAbsent(number, any -> node(number).pod("pod" + number, "10.40.0." + number + "/12"));
    }

    /** The lines of {@code status connections} on one node that are about another. */
    public String line(int on, int about) {
        return agent(on)
                .connections()
                .lines()
                .filter(line -> line.contains(node(about).peerName() + "("))
                .collect(Collectors.joining("\n"));
    }

    /** Waits until one node's line about another matches a regular expression. */
    public Duration awaitLine(int on, int about, String pattern) {
        return Await.until(
                "'" + pattern + "' on node " + on + " about node " + about,
                Duration.ofMinutes(2),
                this::describe,
                () -> line(on, about).matches("(?s).*" + pattern + ".*"));
    }

    /** Waits until both nodes forward in the kernel, inside WireGuard. */
    public Duration awaitTunnel(int one, int other) {
        String pattern = "established encrypted +fastdp .* wireguard=";
        return awaitLine(one, other, pattern).plus(awaitLine(other, one, pattern));
    }

    /**
     * Sends large pings between two pods while all agents are stopped, so that only kernels forward.
     *
     * @return whether they have passed the site of node 1
     */
    public boolean pingWithoutAgents(int from, int to) {
        pod(from).awaitPing(pod(to), this::describe);
        int count = 100;
        long size = 1300;
        signal("STOP");
        try {
            long before = sentToFirstSite();
            CommandResult ping = pod(from).run("ping", "-nq", "-c" + count, "-i0.02", "-s" + size, pod(to).address());
            assertThat(ping.output()).contains(count + " received");
            return sentToFirstSite() - before >= count * size;
        } finally {
            signal("CONT");
        }
    }

    private static long sentToFirstSite() {
        return Long.parseLong(Sites.run(Sites.INTERNET, "cat /sys/class/net/site1/statistics/tx_bytes")
                .strip());
    }

    public void signal(String name) {
        String all = agents.values().stream()
                .filter(Agent::isAlive)
                .map(agent -> String.valueOf(agent.pid()))
                .collect(Collectors.joining(" "));
        Lab.shell("kill -" + name + " " + all).orFail();
    }

    /** Runs {@code fastdp doctor} on a node. */
    public CommandResult doctor(int number) {
        return node(number).fastdp("doctor", "--host-root=" + lab.directory("host"), statePrefix(number));
    }

    public String statePrefix(int number) {
        return "--db-prefix=" + lab.directory(node(number).name()).resolve("weave");
    }

    public String describe() {
        StringBuilder text = new StringBuilder();
        agents.forEach((number, agent) -> text.append("\nnode " + number + ":\n" + agent.connections() + agent.log()));
        return text.toString();
    }

    @Override
    public void close() {
        lab.close();
    }
}
