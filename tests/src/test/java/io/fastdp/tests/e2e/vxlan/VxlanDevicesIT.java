package io.fastdp.tests.e2e.vxlan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.EchoCounters;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nodes that forward over VXLAN devices, without openvswitch. Each test starts two or three agents. */
@RunsIn(Configuration.VXLAN)
class VxlanDevicesIT {
    private static final String TUNNELS = "--no-openvswitch";
    private static final String SLEEVE = "--no-fastdp";

    private final Lab lab = Lab.open();
    private final Map<Integer, Agent> agents = new TreeMap<>();
    private final List<TestPod> pods = new ArrayList<>();

    @AfterEach
    void close() {
        lab.close();
    }

    @Smoke
    @Test
    void kernelForwardsAlsoWhileAnAgentIsAway() {
        start(TUNNELS, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);
        MulticastTraffic.assertEachOnce(pods);
        assertThat(agents.get(1).http("/status").output())
                .contains("BridgeType: vxlan (started with --no-openvswitch)");
        assertThat(agents.get(1).http("/status/page").output()).contains("vxlan (started with --no-openvswitch)");
        assertThat(agents.get(1).metric("fastdp_vxlan_devices_working")).isOne();
        lab.node(1).awaitSaved(lab.node(2), pod(2));
        lab.node(2).awaitSaved(lab.node(1), pod(1));

        ContinuousPing ping = ContinuousPing.start(pod(1), pod(2));
        for (Agent.End end : List.of(Agent.End.KILL, Agent.End.TERM)) {
            end.of(agents.get(2));
            ping.awaitAnswers(10, this::logs);
            launch(2, TUNNELS);
            awaitEstablished(2, "fastdp", 1);
            ping.awaitAnswers(10, this::logs);
        }

        ping.endWithoutLoss(this::logs);
        assertThat(logs()).doesNotContain("ERRO", "moved from here");
    }

    @Test
    void kernelInTheMiddleRelays() {
        startLine(TUNNELS, TUNNELS, TUNNELS);
        awaitEstablished(2, "fastdp", 2);
        awaitTraffic(1, 3);
        MulticastTraffic.assertEachOnce(pods);
        assertThat(lab.node(2).program("doctor", "--timeout=2m").output()).doesNotContain("vethwe");
        assertThat(lab.node(1)
                        .program("trace", pod(1).address(), pod(3).address())
                        .orFail()
                        .output())
                .contains("vethwe-x")
                .doesNotContain("vethwe-bridge");

        agents.get(2).kill();

        assertThat(pod(1).ping(pod(3), 10, 0.05).lost()).isZero();
    }

    @Test
    void nodeInTheMiddleRelaysBetweenVxlanAndSleeve() {
        startLine(TUNNELS, TUNNELS, SLEEVE);
        awaitEstablished(1, "fastdp", 1);
        awaitEstablished(3, "sleeve", 1);

        awaitTraffic(1, 3);
        awaitTraffic(3, 1);
        MulticastTraffic.assertEachOnce(pods);
        assertThat(lab.node(2).run("ss", "-H", "--packet").orFail().output())
                .as("packet sockets, none of which may listen on all links")
                .contains("*:vethwe-x", "*:vethwe-bridge")
                .doesNotContain("*:*");
    }

    @Test
    void pathThatBreaksInOneDirectionIsLeftForSleeveAndUsedAgain() {
        start(TUNNELS, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);

        String rule = "ip rule %s ipproto udp dport 6784 blackhole";
        lab.node(1).run(rule.formatted("add").split(" ")).orFail();
        awaitEstablished(1, "sleeve", 1);
        awaitTraffic(1, 2);
        MulticastTraffic.assertEachOnce(pods);

        lab.node(1).run(rule.formatted("del").split(" ")).orFail();
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);
    }

    @Test
    void devicesThatAnotherProgramChangesAreRepaired() {
        start(TUNNELS, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);

        for (String change :
                List.of("ip link del %s", "ip link set %s nomaster", "bridge fdb del 00:00:00:00:00:00 dev %s self")) {
            lab.node(1).run(change.formatted(tunnels(1).get(0)).split(" ")).orFail();

            Await.until("the device after '" + change + "'", Lab.COMMAND_LIMIT, this::logs, () -> {
                String entries =
                        lab.node(1).run("bridge", "fdb", "show", "br", "weave").output();
                return entries.contains("dst " + lab.node(2).address())
                        && entries.contains(pod(2).mac() + " dev vethwe-x");
            });
            awaitEstablished(1, "fastdp", 1);
            pod(1).awaitPing(pod(2), this::logs);
        }
    }

    @Thorough
    @Test
    void heartbeatFilterThatAnotherProgramRemovesIsRestored() {
        start(TUNNELS, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        String device = tunnels(1).get(0);

        lab.node(1).run("tc", "qdisc", "del", "dev", device, "clsact").orFail();

        awaitHeartbeatFilter(device);
        awaitEstablished(2, "fastdp", 1);
    }

    /** The kernel drops a device's frames while it adds the filter's qdisc. */
    @Thorough
    @Test
    void adoptedDeviceGetsItsHeartbeatFilterOnlyWhenItIsIdle() {
        start(TUNNELS, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);
        String device = tunnels(1).get(0);
        agents.get(1).stop();
        lab.node(1).run("tc", "qdisc", "del", "dev", device, "clsact").orFail();
        ContinuousPing ping = ContinuousPing.start(pod(1), pod(2));

        launch(1, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        ping.awaitAnswers(400, this::logs); // Twenty seconds, in which an idle device would get the filter.

        assertThat(hasHeartbeatFilter(device)).isFalse();
        ping.endWithoutLoss(this::logs);
        awaitHeartbeatFilter(device);
        awaitEstablished(2, "fastdp", 1);
    }

    private void awaitHeartbeatFilter(String device) {
        Await.until("the filter", Lab.COMMAND_LIMIT, this::logs, () -> hasHeartbeatFilter(device));
    }

    private boolean hasHeartbeatFilter(String device) {
        return lab.node(1)
                .run("tc", "filter", "show", "dev", device, "ingress")
                .output()
                .contains("vethwe-tunnels");
    }

    @Test
    void framesFromAnAddressOfNoNeighbourAreDropped() {
        start(TUNNELS, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);
        String device = tunnels(1).get(0);
        Node stranger = lab.node(3);
        int vni = Integer.parseInt(device.substring("vethwe-x".length()), 16);
        for (String command : List.of(
                "link add forged type vxlan id " + vni + " remote "
                        + lab.node(1).address() + " dstport 6784",
                "address add 10.32.9.1/12 dev forged",
                "link set forged up",
                "neighbour add " + pod(1).address() + " lladdr " + pod(1).mac() + " dev forged")) {
            stranger.run(("ip " + command).split(" ")).orFail();
        }
        long before = EchoCounters.of(pod(1)).received();

        lab.node(1).run("nft", "flush", "ruleset"); // as a reload of the firewall does
        stranger.run("ping", "-c", "5", "-i", "0.05", "-W", "1", pod(1).address());
        assertThat(EchoCounters.of(pod(1)).received()).isEqualTo(before);

        agents.get(1).kill();
        lab.node(1).run("nft", "flush", "ruleset");
        lab.node(1).run("ip", "xfrm", "policy", "flush").orFail();
        stranger.run("ping", "-c", "5", "-i", "0.05", "-W", "1", pod(1).address());
        assertThat(EchoCounters.of(pod(1)).received()).as("without the guard").isGreaterThan(before);
    }

    @Test
    void agentOfAnotherTypeFindsNoTunnelsAndClaimsNoRemoteAddress() {
        start(TUNNELS, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);
        agents.get(2).kill();

        launch(2, SLEEVE);
        awaitEstablished(1, "sleeve", 1);
        awaitTraffic(1, 2);
        assertThat(tunnels(2)).isEmpty();
        assertThat(lab.node(2).policies()).isBlank();

        agents.get(2).stop();
        launch(2, TUNNELS);
        awaitEstablished(1, "fastdp", 1);
        awaitTraffic(1, 2);
        assertThat(logs()).doesNotContain("moved from here");

        lab.node(2).fastdp("reset").orFail();
        assertThat(lab.node(2).links()).noneMatch(link -> link.startsWith("vethwe"));
    }

    private void startLine(String... types) {
        lab.cut(lab.node(1), lab.node(3));
        start(types);
    }

    private void start(String... types) {
        for (int number = 1; number <= types.length; number++) {
            launch(number, types[number - 1]);
        }
        agents.forEach((number, agent) -> {
            agent.awaitReady();
            pods.add(lab.node(number).pod("pod" + number, "10.32." + number + ".1/12"));
        });
    }

    /** All dial node 2, which both ends of a line reach. */
    private void launch(int number, String type) {
        agents.put(number, lab.node(number).launch(List.of(lab.node(number == 2 ? 1 : 2)), type, Lab.ADMIT_NODES));
    }

    private void awaitEstablished(int number, String overlay, int peers) {
        agents.get(number).awaitEstablished(overlay, peers);
    }

    private void awaitTraffic(int from, int to) {
        pod(from).awaitPing(pod(to), this::logs);
        pod(from).awaitTcp(pod(to), this::logs);
    }

    private List<String> tunnels(int number) {
        return lab.node(number).links().stream()
                .filter(link -> link.startsWith("vethwe-x"))
                .toList();
    }

    private TestPod pod(int number) {
        return pods.get(number - 1);
    }

    private String logs() {
        return agents.values().stream().map(Agent::log).collect(Collectors.joining("\n\n"));
    }
}
