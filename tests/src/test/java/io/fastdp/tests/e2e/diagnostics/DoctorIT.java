package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * {@code fastdp doctor} reports each injected fault first, and reports nothing on a healthy node.
 */
@RunsIn(Configuration.VXLAN)
class DoctorIT {
    private static final String[] FLAGS = {"--host-rules=auto", "--no-fastdp"};
    private static final String DROP =
            "nft add table inet fault && nft 'add chain inet fault c { type filter hook %s priority 0; }'"
                    + " && nft add rule inet fault c %s drop";
    private static final String UNDO = "nft delete table inet fault";

    @Smoke
    @Test
    void blockedPortIsNamed() {
        try (NodePair pair = NodePair.startSleeveOnly()) {
            expect(
                    pair.cluster().node(1),
                    DROP.formatted("input", "udp dport 6783"),
                    UNDO,
                    "critical: this host's firewall drops incoming UDP 6783");
        }
    }

    @Test
    void eachFaultIsNamedFirstAndAHealthyNodeHasNone() throws IOException {
        try (Lab lab = Lab.open();
                Disk disk = Disk.mount(lab.directory("node01"))) {
            Node node = lab.node(1);
            Node other = lab.node(2);
            node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            Agent agent = node.launch(List.of(other), FLAGS);
            Agent neighbour = other.launch(List.of(node), FLAGS);
            agent.awaitEstablished("sleeve", 1);
            neighbour.awaitEstablished("sleeve", 1);
            node.fastdp("expose").orFail();
            TestPod pod = node.pod("one");

            for (Node each : List.of(node, other, node)) {
                assertThat(doctor(each)).as(agent::log).startsWith(DoctorRuns.HEALTHY);
            }
            faultOfTheOtherNodeHasItsName(node, other);
            assertThat(node.fastdp("bundle", "--node=node02").errors()).contains("on node02: fastdp bundle");
            whileTheAgentRuns(node, pod, disk);
            ofTheOtherNode(node, other, agent, neighbour);
            withoutTheAgent(node, agent);
        }
    }

    private static void faultOfTheOtherNodeHasItsName(Node node, Node other) {
        String what = "this host's firewall drops incoming UDP 6784";
        other.run("sh", "-c", DROP.formatted("input", "udp dport 6784")).orFail();
        // The other agent answers from a cache for three seconds, so the first answer may predate the fault.
        Await.until(
                what,
                Lab.COMMAND_LIMIT,
                () -> doctor(node),
                () -> doctor(node).startsWith("critical: node02: " + what));
        assertThat(doctor(node, "--node=node02")).startsWith("critical: node02: " + what);
        assertThat(doctor(node, "--local")).startsWith(DoctorRuns.HEALTHY);
        assertThat(doctor(other)).startsWith("critical: " + what);
        other.run("sh", "-c", UNDO).orFail();
    }

    private static void whileTheAgentRuns(Node node, TestPod pod, Disk disk) throws IOException {
        String drops = "critical: this host's firewall drops ";
        expect(node, DROP.formatted("input", "udp dport 6783"), UNDO, drops + "incoming UDP 6783");
        expect(node, DROP.formatted("output", "tcp dport 6783"), UNDO, drops + "outgoing TCP 6783");
        expect(
                node,
                "sysctl -qw net.ipv4.ip_forward=0",
                "sysctl -qw net.ipv4.ip_forward=1",
                "critical: this host does not forward");
        String route = "10.40.0.0/16 dev eth0";
        expect(
                node,
                "ip route add " + route,
                "ip route del " + route,
                "error: the allocation range 10.32.0.0/12 overlaps");
        pod.run("ip", "link", "set", "ethwe", "mtu", "9000").orFail();
        assertThat(doctor(node)).startsWith("error: ethwe in container ").contains("has an MTU of 9000");
        pod.run("ip", "link", "set", "ethwe", "mtu", "1376").orFail();

        Path plugins = Files.createDirectories(node.lab().directory("host").resolve("etc/cni/net.d"));
        Files.writeString(plugins.resolve("10-weave.conflist"), "{\"plugins\":[{\"type\":\"weave-net\"}]}");
        Files.writeString(plugins.resolve("05-other.conf"), "{\"type\":\"bridge\"}");
        assertThat(doctor(node)).startsWith("critical: new pods use another CNI network: 05-other.conf");
        Files.delete(plugins.resolve("05-other.conf"));

        disk.fill();
        assertThat(doctor(node)).startsWith("error: the agent cannot save its state: No space left on device");
        disk.free();
        assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);
    }

    private static void ofTheOtherNode(Node node, Node other, Agent agent, Agent neighbour) {
        neighbour.stop();
        Agent stranger = other.launch(List.of(node), "--host-rules=off", "--no-fastdp", SharedPair.PASSWORD);
        Await.until(
                "refusal",
                Lab.COMMAND_LIMIT,
                agent::connections,
                () -> agent.connections().contains("password"));
        assertThat(doctor(node)).startsWith("critical: the node at 172.17.0.12:6783 has a different password");
        stranger.kill();
    }

    private static void withoutTheAgent(Node node, Agent agent) {
        agent.pause();
        assertThat(doctor(node)).startsWith("critical: the agent hangs");
        agent.resume();
        agent.stop();
        assertThat(doctor(node)).startsWith("critical: no agent is running");
        node.run("ip", "link", "set", "weave", "down").orFail();
        assertThat(doctor(node)).startsWith("critical: weave is down");
        doctor(node, "--fix");
        assertThat(doctor(node)).startsWith("critical: no agent is running");
        node.run("nft", "flush", "ruleset").orFail();
        assertThat(doctor(node)).startsWith("critical: fastdp's rules were flushed");
    }

    /** Two minutes: only the agents' own timeouts tell what a hop between them drops. */
    @Test
    @Thorough
    void whatAHopDropsIsNamed() {
        try (NodePair pair = NodePair.startSleeveOnly()) {
            Node node = pair.cluster().node(1);
            Node other = pair.cluster().node(2);

            other.run("sh", "-c", DROP.formatted("input", "meta l4proto udp")).orFail();
            awaitFinding(node, "UDP 6783 and 6784 are blocked");
            other.run("sh", "-c", UNDO + "; " + DROP.formatted("input", "meta l4proto tcp"))
                    .orFail();
            awaitFinding(node, "the node at 172.17.0.12:6783 does not respond");
        }
    }

    private static void awaitFinding(Node node, String what) {
        Await.until(
                what,
                Duration.ofMinutes(3),
                () -> doctor(node),
                () -> doctor(node).contains(what));
    }

    private static void expect(Node node, String fault, String undo, String first) {
        node.run("sh", "-c", fault).orFail();
        assertThat(doctor(node)).as(fault).startsWith(first);
        node.run("sh", "-c", undo).orFail();
    }

    private static String doctor(Node node, String... more) {
        List<String> command = new ArrayList<>(List.of(
                "doctor",
                "--host-root=" + node.lab().directory("host"),
                "--db-prefix=" + node.lab().directory(node.name()).resolve("weave")));
        command.addAll(List.of(more));

        CommandResult outcome = node.fastdp(command.toArray(String[]::new));
        assertThat(outcome.status()).as(outcome::toString).isLessThan(2);
        return DoctorRuns.findings(outcome);
    }

    /** A small one of the agent's own. */
    private record Disk(Path folder) implements AutoCloseable {
        static Disk mount(Path folder) {
            Lab.shell("mount -t tmpfs -o size=16m fault " + folder).orFail();
            return new Disk(folder);
        }

        void fill() {
            // Ends when there is no room left.
            Lab.shell("cat /dev/zero > " + folder.resolve("filler"));
        }

        void free() {
            Lab.shell("rm " + folder.resolve("filler")).orFail();
        }

        @Override
        public void close() {
            // The agent may still have files there.
            Lab.shell("umount -l " + folder).orFail();
        }
    }
}
