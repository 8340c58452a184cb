package io.fastdp.tests.e2e.ipv6;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Lab.Underlay;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Containers with IPv6 addresses on hosts without Kubernetes. Each test starts two agents, and some restart them. */
@AnyConfiguration
class Ipv6PodsIT {

    private static final String NEXT = "fd00:33::/96";
    private static final String RANGE = "--ipalloc-range6=" + Lab.IPV6_RANGE;
    private static final String RULES = "--host-rules=auto";

    @Smoke
    @Test
    void podsTalkByBothFamiliesAndLoseNothingWhileThePrefixChanges() {
        try (Cluster cluster = Cluster.start(2, RANGE)) {
            Node one = cluster.node(1);
            Node two = cluster.node(2);
            assertThat(one.fastdp("expose", "10.32.0.1/12").orFail().output()).isEqualTo("10.32.0.1\nfd00:32::a20:1\n");
            two.fastdp("expose", "10.32.0.2/12").orFail();
            TestPod left = one.pod("left", "10.32.1.1/12");
            TestPod right = two.pod("right", "10.32.2.1/12");
            assertThat(left.addresses()).containsExactlyInAnyOrder("10.32.1.1/12", "fd00:32::a20:101/108");
            awaitNeighbour(cluster, one, "fd00:32::a20:201", true);
            ContinuousPing ping =
                    ContinuousPing.start(left.withDerivedIpv6(Lab.IPV6_RANGE), right.withDerivedIpv6(Lab.IPV6_RANGE));

            for (int number = 1; number <= 2; number++) {
                cluster.agent(number).stop();
                cluster.relaunchWith(number, "--ipalloc-range6=" + NEXT).awaitEstablished("fastdp", 1);
                if (number == 1) {
                    awaitStatus(cluster, 1, "must be the same on all nodes", true);
                }
            }
            TestPod fresh = one.pod("fresh", "10.32.1.2/12");
            fresh.withDerivedIpv6(NEXT).awaitPing(two.pod("far", "10.32.2.2/12").withDerivedIpv6(NEXT), cluster::logs);

            ping.awaitAnswers(10, cluster::logs);
            ping.endWithoutLoss(cluster::logs);
            assertThat(fresh.addresses()).containsExactlyInAnyOrder("10.32.1.2/12", "fd00:33::a20:102/108");
            awaitNeighbour(cluster, one, "fd00:32::a20:201", true);
            one.run("ping", "-c1", "-W10", right.withDerivedIpv6(Lab.IPV6_RANGE).address())
                    .orFail();
            assertThat(one.fastdp("ps").output()).contains("10.32.1.1/12 fd00:32::a20:101");
            assertThat(cluster.agent(1).http("/status").output())
                    .contains("Range6: " + NEXT, "FormerRange6: fd00:32::a20:0/108")
                    .doesNotContain("Problem");

            one.detach(left);
            two.detach(right);

            awaitNeighbour(cluster, one, "fd00:32::a20:201", false);
            awaitStatus(cluster, 1, "FormerRange6", false);
            assertThat(one.run("ip", "address", "show", "weave").output())
                    .contains("fd00:33::a20:1/108")
                    .doesNotContain("fd00:32:");
        }
    }

    @Test
    void anIdleBridgeSendsNoListenerReports() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), RANGE);
            agent.awaitReady();
            node.fastdp("expose", "10.32.0.1/12").orFail();
            Supplier<String> reports = () -> node.run("grep", "OutMLDv2Reports", "/proc/net/dev_snmp6/weave")
                    .orFail()
                    .output();

            // The agent checks the bridge's addresses twice in each pause.
            Await.until("six seconds without a report", Lab.COMMAND_LIMIT, () -> reports.get() + agent.log(), () -> {
                String before = reports.get();
                Await.pause(Duration.ofSeconds(6));
                return reports.get().equals(before);
            });
        }
    }

    private static void awaitNeighbour(Cluster cluster, Node node, String address, boolean known) {
        Await.until(
                (known ? "neighbour " : "end of the neighbour ") + address,
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> node.run("ip", "neighbour", "show", address, "nud", "permanent")
                                .output()
                                .contains(address)
                        == known);
    }

    private static void awaitStatus(Cluster cluster, int number, String text, boolean shown) {
        Agent agent = cluster.agent(number);
        Await.until(
                "status with or without " + text,
                Lab.COMMAND_LIMIT,
                () -> agent.http("/status") + agent.log(),
                () -> agent.http("/status").orFail().output().contains(text) == shown);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nftables", "nft", "legacy"})
    void podsReachTheOutsideUnderTheirHostsAddress(String tables) {
        try (Lab lab = Lab.open(Underlay.BOTH)) {
            Node node = lab.node(1);
            node.run("sysctl", "-qw", "net.ipv6.conf.all.forwarding=1").orFail();
            boolean iptables = !tables.equals("nftables");
            if (iptables) {
                node.run("ip6tables-" + tables, "-P", "FORWARD", "DROP").orFail();
            }
            Agent agent = node.launch(
                    List.of(), RANGE, "--ipalloc-init=consensus=1", "--host-rules=" + tables, "--no-masq-local");
            TestPod pod = routedPod(node, agent);
            TestPod outside =
                    TestPod.existing(lab, lab.node(2).name(), lab.node(2).ipv6() + "/64");
            Supplier<String> rules = () -> node.run(
                            iptables
                                    ? new String[] {"ip6tables-" + tables + "-save"}
                                    : new String[] {"nft", "list", "ruleset"})
                    .output();

            pod.awaitPing(outside, () -> rules.get() + agent.log());
            // The node owns a range only after the first address was claimed; its rule follows at the agent's next
            // check.
            Await.until(
                    "the rule for the own range",
                    Lab.COMMAND_LIMIT,
                    rules,
                    () -> rules.get().contains("Prevent SNAT"));
            assertThat(rules.get()).contains("fd00:32::a20:0/108");
            assertThat(agent.log()).doesNotContain("Re-configuring");

            node.run(
                            iptables
                                    ? new String[] {"ip6tables-" + tables, "-t", "nat", "-F"}
                                    : new String[] {"nft", "delete", "table", "ip6", "fastdp"})
                    .orFail();
            pod.awaitPing(outside, () -> rules.get() + agent.log());
            Await.until(
                    "the line in the log",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> agent.log().contains("Re-configuring"));
            assertThat(agent.log()).containsOnlyOnce("Re-configuring");

            node.program("reset", "--force").orFail();
            assertThat(rules.get()).doesNotContainIgnoringCase("weave", "fastdp");
        }
    }

    /** A pod with a default route by its host, known by its IPv6 address. */
    static TestPod routedPod(Node node, Agent agent) {
        agent.awaitReady();
        node.fastdp("expose", "10.32.0.1/12").orFail();
        TestPod pod = node.pod("pod", "10.32.1.1/12").withDerivedIpv6(Lab.IPV6_RANGE);
        pod.run("ip", "route", "add", "default", "via", "fd00:32::a20:1").orFail();
        return pod;
    }

    @Test
    void routedPrefixKeepsItsAddressesAndTheDoctorNamesForwarding() {
        try (Lab lab = Lab.open(Underlay.IPV6)) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            Lab.ip("-n %s route add default via %s dev eth0 proto ra", node, other.ipv6());
            Lab.ip("-n %s route add %s via %s", other, Lab.IPV6_RANGE, node.ipv6());
            Agent agent =
                    node.launch(List.of(), RANGE, RULES, "--ipalloc-init=consensus=1", "--ipv6-only", "--no-masq6");
            TestPod pod = routedPod(node, agent);
            assertThat(pod.addresses()).containsExactly("fd00:32::a20:101/108");

            assertThat(node.fastdp("doctor", "--json").output())
                    .contains("net.ipv6.conf.all.forwarding=0", "net.ipv6.conf.eth0.accept_ra=2")
                    .doesNotContain("ip_forward");
            node.run("sysctl", "-qw", "net.ipv6.conf.eth0.accept_ra=2", "net.ipv6.conf.all.forwarding=1")
                    .orFail();
            assertThat(node.fastdp("doctor", "--json").output()).doesNotContain("forward");

            TestPod outside = TestPod.existing(lab, other.name(), other.ipv6() + "/64");
            outside.awaitPing(pod, agent::log);
            assertThat(node.run("nft", "list", "table", "ip6", "fastdp")
                            .orFail()
                            .output())
                    .doesNotContain("masquerade");
        }
    }

    @Test
    void addressOfAPodWithoutIpv4IsKeptWhenTheJournalIsLost() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            String[] flags = {RANGE, "--ipv6-only", "--ipalloc-init=consensus=1"};
            Agent first = node.launch(List.of(), flags);
            first.awaitReady();
            lab.addNamespace("old");
            assertThat(node.fastdp("attach", "old").orFail().output()).isEqualTo("fd00:32::a20:1\n");

            first.kill();
            Lab.shell("rm " + lab.directory(node.name()) + "/*").orFail();
            node.launch(List.of(), flags).awaitReady();
            lab.addNamespace("new");

            assertThat(node.fastdp("attach", "new").orFail().output()).isEqualTo("fd00:32::a20:2\n");
            node.fastdp("detach", "old").orFail();
            assertThat(Lab.run("old", "ip", "-o", "link").output().lines()).hasSize(1);
        }
    }

    @Test
    void verifyTestsIpv6AndNamesWhatDropsOnlyThat() {
        try (Cluster cluster = Cluster.start(2, RANGE)) {
            assertThat(cluster.node(1).fastdp("verify").orFail().output())
                    .contains("IPv6: 1 pair tested, all reach each other");

            cluster.node(2)
                    .run(
                            "nft",
                            "add table bridge wall; add chain bridge wall frames { type filter hook forward priority -200; }; add rule bridge wall frames ether type ip6 drop")
                    .orFail();

            assertThat(cluster.node(1).fastdp("verify").output())
                    .contains("fault: over IPv6, node01 and node02 do not reach each other");
        }
    }
}
