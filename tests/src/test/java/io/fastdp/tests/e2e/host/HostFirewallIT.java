package io.fastdp.tests.e2e.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.weave.WeaveLeftovers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The agent maintains its rules on a host whose firewall drops forwarded packets by default. */
@AlsoOnKernel(LabKernel.UML)
class HostFirewallIT {

    private static final String[] FLAGS = {"--host-rules=auto", "--no-masq-local", "--ipalloc-init=consensus=1"};
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** How long another program holds the lock before the rules are to change, in seconds. */
    private static final int HELD = Environment.number("FASTDP_E2E_LOCK", 1);
    /** How many agents start over what Weave Net left. */
    private static final int STARTS = Environment.number("FASTDP_E2E_LEFTOVERS", 2);

    private static final String FLUSH_ALL =
            "for t in filter nat mangle; do iptables-legacy -t $t -F; iptables-legacy -t $t -X; done";

    @Test
    void rulesAreKeptWhateverHappensToThem() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Node outside = lab.node(9);
            prepare(node);
            Agent agent = node.launch(List.of(), FLAGS);
            agent.awaitReady();
            String gateway = node.fastdp("expose").orFail().output().strip();
            TestPod pod = node.pod("pod");
            pod.run("ip", "route", "add", "default", "via", gateway).orFail();

            aServiceAnswersAsItself(node, pod);
            podReachesTheOutsideMasqueraded(outside, pod, agent);
            theOutsideReachesThePodAsItself(node, outside, pod);
            awaitGuardOf(node, gateway);
            aFlushIsRepaired(node, agent, pod, outside);
            aHeldLockDelaysOnlyRules(node, agent, pod, outside);
            awaitGuardOf(node, "10.64.0.1");
            Agent next = aRestartExposesTheSame(node, agent);
            anAgentWithoutItsRingKeepsTheOwnedRanges(node, next);
            aResetLeavesNothing(node);
        }
    }

    /** Without nftables, the guard of the members' ports adds an exposed address to the rules some seconds later. */
    private static void awaitGuardOf(Node node, String exposed) {
        Await.until(
                "complete rules",
                LIMIT,
                () -> rules(node),
                () -> !rules(node).contains("FASTDP-PORTS") || rules(node).contains("-d " + exposed + "/32"));
    }

    private static void prepare(Node node) {
        // Not by modprobe -r, which takes the bridges away, too. Rules of an earlier test go a moment after their
        // namespace.
        Await.until(
                "a kernel without br_netfilter",
                Lab.COMMAND_LIMIT,
                () -> node.run("lsmod").output(),
                () -> node.run("sh", "-c", "rmmod xt_physdev br_netfilter; test ! -e /proc/sys/net/bridge")
                        .succeeded());
        String host = "HOST_ROOT=" + node.lab().directory("host");
        node.run("env", "EXPECT_NPC=0", host, Environment.program().toString(), "kube-init")
                .orFail();
        node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
        node.run("iptables-legacy", "-P", "FORWARD", "DROP").orFail();
    }

    /** As kube-proxy makes them. Its pod's answers are bridged, past the node's own IP layer. */
    private static void aServiceAnswersAsItself(Node node, TestPod client) {
        TestPod server = node.pod("server");
        server.serveIperf();
        String destination = "PREROUTING -d 10.96.0.10 -j DNAT --to-destination " + server.address();
        node.run("sh", "-c", "iptables-legacy -t nat -A " + destination).orFail();
        Await.until(
                "answer of the Service",
                Lab.COMMAND_LIMIT,
                () -> rules(node),
                () -> client.run("iperf3", "-c", "10.96.0.10", "-n", "1K", "--connect-timeout", "1000")
                        .succeeded());
        node.run("sh", "-c", "iptables-legacy -t nat -D " + destination).orFail();
        node.detach(server);
    }

    /** The outside host has no route to the pod: it can answer only packets from the node. */
    private static void podReachesTheOutsideMasqueraded(Node outside, TestPod pod, Agent agent) {
        Await.until(
                "answer from outside",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> !reaches(pod, outside).isEmpty());
    }

    /** The answers of a ping, blank if there were none. */
    private static String reaches(TestPod pod, Node outside) {
        return pod.run("ping", "-n", "-c", "1", "-W", "1", outside.address())
                .output()
                .lines()
                .filter(line -> line.contains("bytes from"))
                .findFirst()
                .orElse("");
    }

    private static void theOutsideReachesThePodAsItself(Node node, Node outside, TestPod pod) {
        outside.run("ip", "route", "add", "10.32.0.0/12", "via", node.address()).orFail();
        RunningCommand capture = pod.start("capture", "tcpdump", "-n", "-l", "-q", "-i", pod.device(), "icmp");
        Await.until(
                "answer of the pod",
                Lab.COMMAND_LIMIT,
                capture::output,
                () -> outside.run("ping", "-n", "-c", "1", "-W", "1", pod.address())
                                .succeeded()
                        && capture.output().contains("echo request"));
        assertThat(Node.packets(capture)).anyMatch(line -> line.contains(outside.address() + " > " + pod.address()));
        outside.run("ip", "route", "del", "10.32.0.0/12").orFail();
    }

    private static void aFlushIsRepaired(Node node, Agent agent, TestPod pod, Node outside) {
        String before = rules(node);
        for (String flush : List.of("iptables-legacy -F FORWARD; iptables-legacy -t nat -F", FLUSH_ALL)) {
            long repairs = repairs(agent);
            node.run("sh", "-c", flush).orFail();
            Await.until(
                    "rules after " + flush,
                    LIMIT,
                    () -> rules(node) + "which were:\n" + before + agent.log(),
                    () -> repairs(agent) > repairs && rules(node).equals(before));
        }
        podReachesTheOutsideMasqueraded(outside, pod, agent);
    }

    /** The log shows that a flush had an effect. The flushed tables do not, since the agent may have repaired them already. */
    private static long repairs(Agent agent) {
        return agent.log()
                .lines()
                .filter(line -> line.contains("Re-configuring iptables"))
                .count();
    }

    /** All rules, in the order of their tables, without what changes with time. */
    private static String rules(Node node) {
        return node.run("iptables-legacy-save").output().replaceAll("(?m)^#.*\n|\\[\\d+:\\d+]", "");
    }

    private static void aHeldLockDelaysOnlyRules(Node node, Agent agent, TestPod pod, Node outside) {
        RunningCommand lock = node.start("lock", "flock", "--no-fork", "/run/xtables.lock", "sleep", "1000");
        Await.pause(Duration.ofSeconds(HELD));

        node.fastdp("expose", "10.64.0.1/16", "--without-masquerade").orFail();

        assertThat(node.run("ip", "address", "show", "dev", "weave").output()).contains("10.64.0.1/16");
        assertThat(rules(node)).doesNotContain("10.64.0.0/16");
        Await.until(
                "word of the lock",
                LIMIT,
                agent::log,
                () -> agent.http("/status").output().contains("another program holds the xtables lock"));
        podReachesTheOutsideMasqueraded(outside, pod, agent);
        lock.terminate();
        Await.until(
                "rules when the lock is free",
                LIMIT,
                agent::log,
                () -> rules(node).contains("10.64.0.0/16"));
        assertThat(agent.log().split("holds the xtables lock", -1))
                .as("said once")
                .hasSize(2);
        assertThat(rules(node)).contains("-A WEAVE-EXPOSE -d 10.64.0.0/16").doesNotContain("-s 10.64.0.0/16");
    }

    private static Agent aRestartExposesTheSame(Node node, Agent agent) {
        String before = rules(node);
        agent.stop();
        node.run("sh", "-c", FLUSH_ALL).orFail();
        node.run("ip", "address", "flush", "dev", "weave").orFail();

        Agent next = node.launch(List.of(), FLAGS);

        Await.until(
                "rules of before",
                Lab.COMMAND_LIMIT,
                () -> rules(node) + next.log(),
                () -> rules(node).equals(before));
        assertThat(next.log()).contains("Re-exposing 10.64.0.1/16 on bridge \"weave\"");
        assertThat(next.log())
                .as("changes of the set of owned ranges")
                .doesNotContain("deleting entry", "adding entry");
        return next;
    }

    private static void anAgentWithoutItsRingKeepsTheOwnedRanges(Node node, Agent agent) {
        agent.stop();
        node.run("sh", "-c", FLUSH_ALL + "; rm " + node.lab().directory(node.name()) + "/weaveipam.journal*")
                .orFail();

        Agent next = node.launch(List.of(), "--host-rules=auto", "--no-masq-local", "--ipalloc-init=consensus=2");

        Await.until("rules", Lab.COMMAND_LIMIT, next::log, () -> rules(node).contains("weaver-no-masq-local"));
        assertThat(node.run("ipset", "save").output()).contains("add weaver-no-masq-local 10.32.0.0/12");
    }

    private static void aResetLeavesNothing(Node node) {
        Path exposed = node.lab().directory(node.name()).resolve("weaveexposed");
        assertThat(exposed).exists();

        node.program("reset").orFail();

        assertThat(exposed).doesNotExist();
        assertThat(rules(node)).doesNotContain("WEAVE", "weave");
        assertThat(node.run("ipset", "list", "-n").output()).isBlank();
    }

    /** Each on a node of its own, since the first agent makes the leftovers its own. */
    @Thorough
    @Test
    void startsOnWeaveNetsLeftovers() throws IOException {
        try (Lab lab = Lab.open()) {
            for (int i = 1; i <= STARTS; i++) {
                Node node = lab.node(i);
                WeaveLeftovers.on(node);

                Agent agent =
                        node.launch(List.of(), "--host-rules=auto", "--no-masq-local", "--name=" + WeaveLeftovers.PEER);

                agent.awaitReady();
                Await.until(
                        "rules of ours",
                        Lab.COMMAND_LIMIT,
                        () -> rules(node) + agent.log(),
                        () -> rules(node).contains("-A FORWARD -i weave -o weave -j ACCEPT"));
                assertThat(rules(node))
                        .doesNotContain("IPSEC", "NFLOG", "-o weave -j DROP")
                        .contains("-A INPUT -s 192.0.2.66/32 -j DROP", "-A POSTROUTING -s 192.0.2.77/32 -j RETURN");
                assertThat(agent.addresses()).contains(WeaveLeftovers.ADDRESS, "10.32.0.1/12");
                assertThat(agent.log())
                        .contains("Bridge type is bridged_fastdp")
                        .doesNotContain("WARN", "ERRO");
                agent.kill();
            }
        }
    }
}
