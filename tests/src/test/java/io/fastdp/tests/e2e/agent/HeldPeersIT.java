package io.fastdp.tests.e2e.agent;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Node 2 of three loses its TCP connections while VXLAN works, so that the mesh offers detours (ADR 7). */
@Thorough
class HeldPeersIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Longer than a held path is preferred over a detour. */
    private static final Duration SLOW = Duration.ofSeconds(12);

    static Stream<List<String>> flags() {
        return Stream.of(
                List.of(),
                List.of(SharedPair.PASSWORD),
                List.of("--no-openvswitch"),
                List.of("--no-openvswitch", SharedPair.PASSWORD));
    }

    @ParameterizedTest
    @MethodSource("flags")
    void noFrameIsLostInASlowRestartOrWhenAllConnectionsTimeOut(List<String> flags) {
        try (Cluster cluster = Cluster.start(3, flags.toArray(String[]::new))) {
            TestPod target = cluster.node(2).pod("target", "10.32.2.1/12");
            List<ContinuousPing> pings = List.of(ping(cluster, 1, target), ping(cluster, 3, target));

            restartWithDetour(cluster);
            pings.forEach(ping -> ping.awaitAnswers(60, cluster::logs));
            blockTcp(cluster, "--delete", 3);
            cluster.node(2).fastdp("connect", cluster.node(3).address()).orFail();
            cluster.agents().forEach(agent -> agent.awaitEstablished("fastdp", 2));
            pings.forEach(ping -> ping.awaitAnswers(60, cluster::logs));
            isolate(cluster);

            pings.forEach(ping -> ping.awaitAnswers(60, cluster::logs));
            pings.forEach(ping -> ping.endWithoutLoss(cluster::logs));
        }
    }

    private static ContinuousPing ping(Cluster cluster, int node, TestPod target) {
        TestPod pod = cluster.node(node).pod("pod" + node, "10.32." + node + ".1/12");
        pod.awaitPing(target, cluster::logs);
        cluster.node(2).awaitSaved(cluster.node(node), pod);
        return ContinuousPing.start(pod, target);
    }

    private static void restartWithDetour(Cluster cluster) {
        cluster.agent(2).kill();
        Await.pause(SLOW);
        blockTcp(cluster, "--insert", 3);
        cluster.relaunch(2).awaitEstablished("fastdp", 1);
        cluster.agents().forEach(agent -> awaitHeld(agent, 0));
    }

    private static void isolate(Cluster cluster) {
        blockTcp(cluster, "--insert", 1);
        blockTcp(cluster, "--insert", 3);
        awaitHeld(cluster.agent(1), 1);
        awaitHeld(cluster.agent(2), 2);
        awaitHeld(cluster.agent(3), 1);
    }

    /** Adds or deletes a rule with which node 2 sends no TCP to another node. */
    private static void blockTcp(Cluster cluster, String verb, int to) {
        cluster.node(2)
                .run("iptables-legacy", verb, "OUTPUT", "-d", cluster.node(to).address(), "-p", "tcp", "-j", "DROP")
                .orFail();
    }

    private static void awaitHeld(Agent agent, int peers) {
        Await.until(
                peers + " held peers",
                LIMIT,
                agent::connections,
                () -> agent.http("/metrics").output().lines().anyMatch(("fastdp_peers_held " + peers + ".0")::equals));
    }
}
