package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.HostInterference;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * {@code fastdp doctor} reports the root cause first for faults that involve two nodes, a disk or a flood. Takes
 * minutes.
 */
@RunsIn(Configuration.VXLAN)
@Thorough
class DoctorClusterFaultsIT {
    private static final String ALONE = "--ipalloc-init=consensus=1";
    private static final Duration LIMIT = Duration.ofMinutes(5);
    /** Stops an agent nine tenths of the time. */
    private static final String STALL = "while kill -STOP %1$d; do sleep 0.18; kill -CONT %1$d; sleep 0.02; done";

    @Test
    void addressSetByHandThatAPodOfAnotherNodeHas() {
        try (Cluster cluster = Cluster.startSleeveOnly(2)) {
            Node node = cluster.node(1);
            Node other = cluster.node(2);
            TestPod pod = node.pod("one");
            TestPod far = other.pod("far");
            pod.awaitPing(far, cluster::logs);
            awaitFirst(node, DoctorRuns.HEALTHY);
            awaitFirst(other, DoctorRuns.HEALTHY);
            String twice = "critical: address " + pod.address() + " is used twice: by ";

            String machine = "the machine behind tap0 and at node01";
            plugIn("machine", other, pod.address());
            assertThat(doctor(other)).startsWith(twice + machine);
            awaitFirst(node, "critical: node02: address " + pod.address() + " is used twice");
            cluster.lab().removeNamespace("machine");
            awaitFirst(other, DoctorRuns.HEALTHY);

            far.run("ip", "address", "add", pod.cidr(), "dev", far.device()).orFail();
            assertThat(doctor(other)).startsWith(twice + "container netns:far and at node01");
            assertThat(doctor(node)).contains("address " + pod.address()).contains("is used twice");
            cluster.agent(2).stop();
            assertThat(doctor(other)).startsWith(twice + "container netns:far and at another node");
        }
    }

    /** A machine on the bridge, which no agent has attached. */
    private static void plugIn(String machine, Node node, String address) {
        node.lab().addNamespace(machine);
        Lab.ip("-n %s link add tap0 type veth peer name eth0 netns %s", node.name(), machine);
        Lab.ip("-n %s link set tap0 master weave up", node.name());
        Lab.ip("-n %s link set eth0 up", machine);
        Lab.ip("-n %s address add %s/12 dev eth0", machine, address);
    }

    @Test
    void halvesThatDividedTheAddressesApart() {
        try (Cluster cluster = Cluster.startHalves("--no-fastdp")) {
            cluster.agents().forEach(agent -> agent.allocate("c0"));
            cluster.lab().rejoin();

            Await.until(
                    "contact",
                    LIMIT,
                    cluster::logs,
                    () -> cluster.agent(3).http("/status/ipam").output().contains(" clashes with "));
            assertThat(doctor(cluster.node(3)))
                    .startsWith(
                            "critical: two partitions of the cluster allocated addresses independently: address 10.32.0.1/12"
                                    + " is used twice, here and at 00:00:00:00:00:01");

            cluster.agents().forEach(agent -> agent.request("DELETE", "/ip/c0").orFail());
            awaitFirst(cluster.node(3), DoctorRuns.HEALTHY + " with this node and 3 others");
        }
    }

    @Test
    void agentThatHasNoTimeForAFlood() {
        try (Cluster cluster = Cluster.startSleeveOnly(2)) {
            Node node = cluster.node(1);
            TestPod pod = node.pod("one");
            TestPod far = cluster.node(2).pod("far");
            pod.awaitPing(far, cluster::logs);
            awaitFirst(node, DoctorRuns.HEALTHY);

            pod.awaitTcp(far, cluster::logs);
            pod.startIperf(far, 300, "-u", "-b", "0", "-l", "64");
            cluster.lab()
                    .startOutside(
                            "stall",
                            "sh",
                            "-c",
                            STALL.formatted(cluster.agent(1).pid()));
            awaitFirst(node, "error: the agent is overloaded: its sleeve frame queue is overflowing");
        }
    }

    /** The kernel makes a disk read-only at its first error, also while files are open for writing. */
    @Test
    void diskThatBecameReadOnly() {
        String fault = "the agent cannot save its state: Read-only file system; new containers cannot get an address";
        try (Lab lab = Lab.open();
                BreakingDisk disk = BreakingDisk.mount(lab, lab.directory("node01"))) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), "--no-fastdp", ALONE);
            agent.awaitReady();
            node.pod("one");
            assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);

            disk.fail();
            assertThat(doctor(node)).startsWith("error: " + fault);
            agent.stop();
            assertThat(doctor(node)).startsWith("critical: " + fault);
            Agent next = node.launch(List.of(), "--no-fastdp", ALONE);
            awaitFirst(node, "error: " + fault);
            next.kill();
        }
    }

    @Test
    void podWhoseInterfaceWasDeleted() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            node.launch(List.of(), "--no-fastdp", ALONE).awaitReady();
            TestPod inside = node.pod("inside");
            TestPod outside = node.pod("outside");
            assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);

            inside.run("ip", "link", "del", inside.device()).orFail();
            assertThat(doctor(node))
                    .startsWith("error: the container of network namespace netns:inside has no interface");
            node.fastdp("ip", "free", "netns:inside").orFail();
            assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);
            node.run("sh", "-c", "ip link del " + HostInterference.POD_PORT).orFail();
            assertThat(doctor(node))
                    .startsWith("error: the container of network namespace netns:outside has no interface");
            assertThat(outside.run("ip", "link").output()).doesNotContain("ethwe");
        }
    }

    /** An agent that was told to keep none has left none. */
    @Test
    void hostWithoutRulesByChoice() {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            Agent agent = node.launch(List.of(), "--no-fastdp", ALONE, "--host-rules=off");
            agent.awaitReady();
            node.fastdp("expose").orFail();
            assertThat(doctor(node)).startsWith(DoctorRuns.HEALTHY);

            agent.stop();
            assertThat(doctor(node)).startsWith("critical: no agent is running").doesNotContain("flushed");

            Agent next = node.launch(List.of(), "--no-fastdp", ALONE, "--host-rules=nftables");
            next.awaitReady();
            next.stop();
            node.run("nft", "flush", "ruleset").orFail();
            assertThat(doctor(node)).startsWith("critical: fastdp's rules were flushed");
        }
    }

    private static void awaitFirst(Node node, String first) {
        Await.until(
                "'" + first + "' on " + node,
                LIMIT,
                () -> doctor(node),
                () -> doctor(node).startsWith(first));
    }

    private static String doctor(Node node) {
        CommandResult outcome = node.fastdp(
                "doctor", "--db-prefix=" + node.lab().directory(node.name()).resolve("weave"));
        return DoctorRuns.findings(outcome) + outcome.errors();
    }

    /** A small disk in a file. */
    private record BreakingDisk(Path folder) implements AutoCloseable {
        static BreakingDisk mount(Lab lab, Path folder) {
            Path image = lab.directory("disks").resolve("image");
            Lab.shell("truncate -s 64M %1$s && mkfs.ext4 -q %1$s && mount -o loop,errors=remount-ro %1$s %2$s"
                            .formatted(image, folder))
                    .orFail();
            return new BreakingDisk(folder);
        }

        void fail() {
            Lab.shell("echo test > /sys/fs/ext4/$(basename $(findmnt -no SOURCE %s))/trigger_fs_error"
                            .formatted(folder))
                    .orFail();
        }

        @Override
        public void close() {
            // The agent may still have files there.
            Lab.shell("umount -l " + folder).orFail();
        }
    }
}
