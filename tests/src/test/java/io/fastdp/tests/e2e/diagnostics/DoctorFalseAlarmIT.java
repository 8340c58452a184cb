package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * {@code fastdp doctor} raises no false alarm for agents that are starved of CPU or have just started. Takes minutes.
 */
@RunsIn(Configuration.VXLAN)
@Thorough
class DoctorFalseAlarmIT {
    private static final int RUNS = 20;
    private static final int FEW = 6;
    private static final String RULES = "--host-rules=auto";
    /** Finds the control groups of processors; where the kernel keeps them in version 1, the lab has not mounted them. */
    private static final String GROUPS =
            "g=/sys/fs/cgroup; if ! grep -qsw cpu $g/cgroup.controllers; then g=/run/%1$s; mkdir -p $g;"
                    + " mountpoint -q $g || mount -t cgroup -o $(grep -w cpu /proc/self/cgroup | cut -d: -f2) cgroup $g; fi; ";
    /** Gives a process a twentieth of a processor, as a limit of 50m does. */
    private static final String LIMIT =
            GROUPS + "if [ -e $g/cpu.cfs_quota_us ]; then mkdir $g/%1$s && echo 5000 >$g/%1$s/cpu.cfs_quota_us;"
                    + " else echo +cpu >$g/cgroup.subtree_control; mkdir $g/%1$s && echo '5000 100000' >$g/%1$s/cpu.max; fi"
                    + " && echo %2$d >$g/%1$s/cgroup.procs";

    private static final String UNLIMIT = GROUPS + "echo %2$d >$g/cgroup.procs; rmdir $g/%1$s";

    @Test
    void healthyNodesAtRestAndBesideBusyProcesses() {
        try (Cluster cluster = Cluster.startSleeveOnly(2, RULES)) {
            List<Node> nodes = withPods(cluster);
            DoctorRuns.expectNoFault(RUNS, nodes);

            DoctorRuns.keepBusy(cluster.lab());

            DoctorRuns.expectNoFault(RUNS, nodes);
        }
    }

    @Test
    void aLongerTimeoutCompletesEveryCheckOnAnOverloadedNode() {
        try (Cluster cluster = Cluster.startSleeveOnly(2, RULES)) {
            Node node = withPods(cluster).get(0);
            for (int perProcessor = 0; perProcessor < 15; perProcessor++) {
                DoctorRuns.keepBusy(cluster.lab());
            }

            CommandResult result = RunningCommand.run(
                    Duration.ofMinutes(5),
                    "ip",
                    "netns",
                    "exec",
                    node.name(),
                    Environment.program().toString(),
                    "doctor",
                    "--timeout=2m",
                    "--host-root=" + cluster.lab().directory("host"));

            assertThat(result.errors()).contains("checking: packet filter").doesNotContain("not seen", "--timeout");
            assertThat(DoctorRuns.findings(result)).startsWith(DoctorRuns.HEALTHY);
        }
    }

    private static List<Node> withPods(Cluster cluster) {
        List<Node> nodes = List.of(cluster.node(1), cluster.node(2));
        for (Node node : nodes) {
            node.run("sysctl", "-qw", "net.ipv4.ip_forward=1").orFail();
            node.fastdp("expose").orFail();
        }
        nodes.get(0).pod("one").awaitPing(nodes.get(1).pod("far"), cluster::logs);
        return nodes;
    }

    @Test
    void agentsThatAllOthersComeBefore() {
        try (Cluster cluster = Cluster.startSleeveOnly(2, RULES)) {
            List<Node> nodes = withPods(cluster);
            cluster.agents()
                    .forEach(agent -> Lab.shell("renice -n 19 $(ls /proc/" + agent.pid() + "/task)")
                            .orFail());
            DoctorRuns.keepBusy(cluster.lab());

            DoctorRuns.expectNoFault(FEW, nodes);
        }
    }

    @Test
    void agentWithATwentiethOfAProcessor() {
        try (Cluster cluster = Cluster.startSleeveOnly(2, RULES)) {
            List<Node> nodes = withPods(cluster);
            long agent = cluster.agent(1).pid();
            String group = "fastdp-e2e-" + agent;
            Lab.shell(LIMIT.formatted(group, agent)).orFail();
            try {
                DoctorRuns.expectNoFault(FEW, nodes);
            } finally {
                Lab.shell(UNLIMIT.formatted(group, agent)).orFail();
            }
        }
    }

    @Test
    void agentThatHasJustBegun() {
        try (Cluster cluster = Cluster.startSleeveOnly(2, RULES)) {
            List<Node> nodes = withPods(cluster);
            cluster.agent(1).stop();

            nodes.get(0).launch(List.of(nodes.get(1)), RULES, "--no-fastdp");

            DoctorRuns.expectNoFault(FEW, nodes.subList(0, 1), "--local");
        }
    }
}
