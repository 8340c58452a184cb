package io.fastdp.tests.e2e.vxlan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.faults.CrowdedBridge;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Node 1 has a crowded bridge, as in a cluster of a thousand nodes, so it reaches both its peers through shared ports. */
@RunsIn(Configuration.VXLAN)
class SharedPortsIT {
    private final Lab lab = Lab.open();
    private final Node crowded = lab.node(1);
    private final Map<Integer, Agent> agents = new TreeMap<>();
    private final List<TestPod> pods = new ArrayList<>();

    @AfterEach
    void close() {
        lab.close();
    }

    @Test
    void kernelForwardsAlsoWhileTheAgentIsAway() {
        start();
        assertThat(crowded.program("trace", pod(1).address(), pod(2).address())
                        .orFail()
                        .output())
                .containsPattern(CrowdedBridge.SHARED_PORT);
        assertThat(crowded.program("doctor", "--timeout=2m").output()).doesNotContain("vethwe", "ENETDOWN");
        crowded.awaitSaved(lab.node(2), pod(2));
        crowded.awaitSaved(lab.node(3), pod(3));

        ContinuousPing ping = ContinuousPing.start(pod(1), pod(2));
        agents.get(1).kill();
        ping.awaitAnswers(10, this::logs);
        launch(1);
        agents.get(1).awaitEstablished("fastdp", 2);
        ping.awaitAnswers(10, this::logs);

        ping.endWithoutLoss(this::logs);
        assertAllConnected();
        assertThat(logs()).doesNotContain("ERRO", "moved from here", "Programming the kernel");
    }

    @Test
    @Thorough
    void fullBridgeRefusesAContainerWithTheReason() {
        crowded.launch(List.of(), "--no-openvswitch", "--ipalloc-init=consensus=1")
                .awaitReady();
        CrowdedBridge.fillCompletely(crowded);
        lab.addNamespace("late");

        assertThat(crowded.fastdp("attach", "late").errors()).contains("exchange full", "at most 1023 ports");
        assertThat(crowded.program("ip", "list").orFail().output()).doesNotContain("late");

        crowded.run("ip", "link", "delete", "last1a").orFail();
        assertThat(crowded.fastdp("attach", "late").orFail().output()).startsWith("10.");
    }

    @Test
    @Thorough
    void crowdedNodeRelays() {
        lab.cut(lab.node(2), lab.node(3));
        start(1);

        pod(2).awaitTcp(pod(3), this::logs);
    }

    @Test
    @Thorough
    void peerMovesToSleeveAndBack() {
        start();

        String rule = "ip rule %s to " + lab.node(2).address() + " ipproto udp dport 6784 blackhole";
        crowded.run(rule.formatted("add").split(" ")).orFail();
        agents.get(1).awaitEstablished("sleeve", 1);
        assertAllConnected();

        crowded.run(rule.formatted("del").split(" ")).orFail();
        agents.get(1).awaitEstablished("fastdp", 2);
        assertAllConnected();
        awaitEntry(pod(2), 2);
    }

    @Test
    @Thorough
    void entriesFollowContainersAndAreRepaired() {
        start();

        for (String change : List.of("bridge fdb del " + pod(2).mac() + " dev %s self", "ip link del %s")) {
            crowded.run(change.formatted(entriesOf(pod(2)).get(0).split(" ", -1)[2])
                            .split(" "))
                    .orFail();
            awaitEntry(pod(2), 2);
            assertAllConnected();
        }

        String mac = pod(3).mac();
        lab.node(3).detach(pod(3));
        Await.until("the entry's removal", Lab.COMMAND_LIMIT, this::logs, () -> !fdb().contains(mac));
    }

    @Test
    @Thorough
    void tooLargePacketIsAnsweredWithThePathMtu() {
        start();

        crowded.run("ip", "route", "add", lab.node(2).address(), "dev", "eth0", "mtu", "1300")
                .orFail();

        assertThat(pod(1).run("ping", "-c", "2", "-i", "0.2", "-W", "1", "-M", "do", "-s", "1300", pod(2).address())
                        .output())
                .contains("mtu = 1250");
    }

    private void start() {
        start(2);
    }

    /** @param reachable how many nodes each peer of the crowded node can connect to */
    private void start(int reachable) {
        launch(1);
        agents.get(1).awaitReady();
        CrowdedBridge.fill(crowded);
        launch(2);
        launch(3);
        agents.forEach((number, agent) -> {
            agent.awaitReady();
            pods.add(lab.node(number).pod("pod" + number, "10.32." + number + ".1/12"));
        });
        agents.forEach((number, agent) -> agent.awaitEstablished("fastdp", number == 1 ? 2 : reachable));
        awaitEntry(pod(2), 2);
        awaitEntry(pod(3), 3);
        assertAllConnected();
    }

    private void launch(int number) {
        agents.put(
                number,
                lab.node(number)
                        .launch(number == 1 ? List.of() : List.of(crowded), "--no-openvswitch", Lab.ADMIT_NODES));
    }

    private void assertAllConnected() {
        for (int peer : List.of(2, 3)) {
            pod(1).awaitPing(pod(peer), this::logs);
            pod(1).awaitTcp(pod(peer), this::logs);
        }
        pod(2).awaitPing(pod(3), this::logs);
        MulticastTraffic.assertEachOnce(pods);
    }

    /** Waits until exactly one shared port sends a pod's frames, and sends them to its node. */
    private void awaitEntry(TestPod pod, int node) {
        Await.until("the entry of " + pod, Lab.COMMAND_LIMIT, () -> fdb() + logs(), () -> {
            List<String> entries = entriesOf(pod);
            return entries.size() == 1
                    && entries.get(0).contains("dst " + lab.node(node).address() + " ")
                    && CrowdedBridge.sharedPorts(crowded)
                            .contains(entries.get(0).split(" ", -1)[2]);
        });
    }

    private List<String> entriesOf(TestPod pod) {
        String mac = pod.mac();
        return fdb().lines()
                .filter(line -> line.startsWith(mac) && line.contains(" dst "))
                .toList();
    }

    private String fdb() {
        return crowded.run("sh", "-c", "bridge fdb show br weave | grep -v idle")
                .output();
    }

    private TestPod pod(int number) {
        return pods.get(number - 1);
    }

    private String logs() {
        return agents.values().stream().map(Agent::log).collect(Collectors.joining("\n\n"));
    }
}
