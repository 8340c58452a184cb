package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.time.Duration;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The incidents between nodes, which the agents take some time to notice. See {@link LossIncidentsIT}. */
@AnyConfiguration
@Thorough
class PathIncidentsIT {
    private static final Duration LIMIT = Duration.ofMinutes(6);

    private static void dropOnSwitch(String match) {
        Lab.shell("nft 'table bridge cable { chain c { type filter hook forward priority 0; " + match + " drop; }; }'")
                .orFail();
    }

    @AfterEach
    void repairSwitch() {
        Lab.shell("nft 'add table bridge cable; delete table bridge cable'").orFail();
    }

    private static void awaitFirstFinding(Node node, String pattern) {
        Supplier<CommandResult> doctor =
                () -> node.fastdp("doctor", "--host-root=" + node.lab().directory("host"));
        Await.until(
                pattern,
                Duration.ofMinutes(3),
                () -> doctor.get().toString(),
                () -> DoctorRuns.faults(doctor.get()).limit(1).anyMatch(line -> line.matches(pattern)));
    }

    @Test
    void lossyPathIsReportedUntilItIsRepaired() {
        try (NodePair pair = NodePair.start()) {
            Agent agent = pair.cluster().agent(1);
            pair.left().startPing(pair.right(), 10_000, 0.2);

            dropOnSwitch("ip daddr 172.17.0.12 numgen random mod 100 < 5");

            System.out.println("noticed after "
                    + Await.until("a lossy path", LIMIT, agent::log, () -> agent.metric("fastdp_lossy_paths") == 1));
            awaitFirstFinding(pair.cluster().node(1), "warning: the path to .*node02.* has lost about \\d+ % .*");
            assertThat(pair.cluster().agent(2).metric("fastdp_lossy_paths")).isZero();
            repairSwitch();
            System.out.println("cleared after "
                    + Await.until("a sound path", LIMIT, agent::log, () -> agent.metric("fastdp_lossy_paths") == 0));
        }
    }

    /** As in github.com/flannel-io/flannel/issues/2388. */
    @Test
    void hypervisorDropsTheTunnel() {
        try (NodePair pair = NodePair.start()) {
            dropOnSwitch(Environment.encrypts() ? "ip protocol esp" : "udp dport 6784");

            awaitFirstFinding(pair.cluster().node(1), "warning: (ESP|UDP 6784).* does not arrive .*");
        }
    }

    /** These are the essential rules of {@code ufw enable}. */
    @Test
    void defaultDenialIsNamedWithAllItsPorts() {
        try (NodePair pair = NodePair.start()) {
            Node node = pair.cluster().node(1);
            node.run("sh", "-ec", """
                    iptables -N ufw-before-input; iptables -A INPUT -j ufw-before-input; iptables -A ufw-before-input -i lo -j ACCEPT
                    iptables -A ufw-before-input -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT; iptables -P INPUT DROP""").orFail();

            awaitFirstFinding(
                    node,
                    "\\w+: this host's firewall \\(ufw\\) refuses .*6783/tcp, 6783/udp, 6784/udp.*ufw allow 6784/udp.*");
        }
    }

    @Test
    void doctorBeginsWithAHostThatWasJustUnplugged() {
        try (Cluster cluster = Cluster.start(2)) {
            Lab.ip("link set %s down", cluster.node(2).underlayPort());

            CommandResult doctor = cluster.node(1)
                    .fastdp("doctor", "--host-root=" + cluster.node(1).lab().directory("host"));

            assertThat(doctor.output().lines().findFirst().orElse(""))
                    .as(doctor::toString)
                    .startsWith("critical: ")
                    .contains("node02", "down");
            assertThat(doctor.output()).doesNotContain("versions");
        }
    }

    @Test
    void doctorBeginsWithTheDeadNode() {
        try (Cluster cluster = Cluster.start(3)) {
            cluster.node(3).pod("lost").awaitPing(cluster.node(1).pod("left"), cluster::logs);

            Lab.ip("link set %s down", cluster.node(3).underlayPort());
            cluster.agent(3).kill();

            awaitFirstFinding(cluster.node(1), "critical: node03: (.*it is down|no connection to).*");
        }
    }
}
