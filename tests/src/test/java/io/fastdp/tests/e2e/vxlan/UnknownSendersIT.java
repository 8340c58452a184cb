package io.fastdp.tests.e2e.vxlan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.EchoCounters;
import java.nio.file.Path;
import java.util.List;
import java.util.Scanner;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/**
 * A node with VXLAN devices refuses packets from hosts that are not its neighbours, whatever happens to its agent. Node 1
 * is under test, node 2 is its neighbour, and node 3 sends with the neighbour's tunnel id.
 */
@RunsIn({Configuration.VXLAN, Configuration.OPENVSWITCH})
@Thorough
@Needs(Need.LATEST_RELEASE)
@AlsoOnKernel(LabKernel.UML)
class UnknownSendersIT {
    private static final String TUNNELS = "--no-openvswitch";
    private static final String TABLE = "fastdp-vxlan";

    private Lab lab;
    private Agent agent;
    private Agent neighbour;
    private TestPod target;
    private TestPod source;

    @AfterEach
    void close() {
        if (lab != null) {
            lab.close();
        }
    }

    @Test
    void unknownSenderIsRefusedWhileTheAgentRunsAndAfterItIsKilled() {
        start(Lab.Underlay.IPV4);

        assertRefused();
        assertThat(lab.node(1).policies().isBlank()).as("no IPsec policies").isEqualTo(hasOwnedTables());
        lab.node(1).run("nft", "flush", "ruleset");
        assertRefused();
        agent.kill();
        assertRefused();

        lab.node(1).run("nft", "flush", "ruleset");
        lab.node(1).run("ip", "xfrm", "policy", "flush").orFail();
        assertThat(forgedPings()).as("without the guard").isPositive();
    }

    @Test
    void unknownSenderIsRefusedOverIpv6() {
        start(Lab.Underlay.IPV6);

        assertRefused();
        if (hasOwnedTables()) {
            await(
                    "the metric",
                    () -> agent.http("/metrics")
                            .output()
                            .matches("(?s).*\nfastdp_vxlan_refused_packets_total [1-9].*"));
        }
        agent.stop();
        lab.node(1).run("nft", "flush", "ruleset");
        assertRefused();

        lab.node(1).run("ip", "xfrm", "policy", "flush").orFail();
        assertThat(forgedPings()).as("without the guard").isPositive();
    }

    @Test
    void restartsDowngradeAndUpgradeLeaveNoGapAndLoseNothing() {
        start(Lab.Underlay.IPV4);
        TestPod bystander = lab.node(1).pod("bystander", "10.32.1.2/12");
        lab.node(1).awaitSaved(lab.node(2), source);
        ContinuousPing ping = ContinuousPing.start(source, bystander);
        long before = EchoCounters.of(target).received();
        lab.node(3).start("flood", "ping", "-q", "-i", "0.002", target.address());

        agent.kill();
        launch(Environment.program(), TUNNELS);
        StringBuilder formerLogs = new StringBuilder();
        for (Path program : List.of(Releases.program(Need.LATEST_RELEASE), Environment.program())) {
            agent.stop();
            formerLogs.append(agent.log());
            assertThat(tables()).doesNotContain(TABLE);
            ping.awaitAnswers(10, this::logs);
            launch(program, TUNNELS);
            ping.awaitAnswers(10, this::logs);
        }

        ping.endWithoutLoss(() -> formerLogs + logs());
        assertThat(EchoCounters.of(target).received()).isEqualTo(before);
        assertThat(lab.node(1).policies().isBlank()).as("no IPsec policies").isEqualTo(hasOwnedTables());
    }

    @Test
    void tableOfAKilledAgentIsRemovedByItsSuccessorsAndByTheCommands() {
        Assumptions.assumeTrue(hasOwnedTables(), "needs nftables of Linux 6.9");
        start(Lab.Underlay.IPV4);
        String state = "--db-prefix=" + lab.directory(lab.node(1).name()).resolve("weave");

        killLeavingTheTable();
        agent = lab.node(1).launch(List.of(), TUNNELS, "--password=kYVn0Zq7s2LmR8xT");
        await("no table with a password", () -> !tables().contains(TABLE));
        assertThat(forgedPings()).isZero();

        agent.kill();
        launch(Environment.program(), TUNNELS, "--drop-password");
        killLeavingTheTable();
        agent = lab.node(1).launch(List.of(lab.node(2)), "--no-fastdp");
        await("no table with sleeve", () -> !tables().contains(TABLE));

        agent.kill();
        for (String command : List.of("hand-back --name " + lab.node(1).peerName(), "reset --force")) {
            launch(Environment.program(), TUNNELS);
            killLeavingTheTable();
            lab.node(1).program((command + " " + state).split(" ")).orFail();
            assertThat(tables()).as(command).doesNotContain(TABLE);
        }
    }

    private void killLeavingTheTable() {
        agent.kill();
        assertThat(tables()).contains(TABLE);
    }

    private void start(Lab.Underlay underlay) {
        lab = Lab.open(underlay);
        neighbour =
                lab.node(2).launch(List.of(), TUNNELS, "--admit=" + lab.node(1).address());
        launch(Environment.program(), TUNNELS);
        neighbour.awaitEstablished("fastdp", 1);
        target = lab.node(1).pod("target", "10.32.1.1/12");
        source = lab.node(2).pod("source", "10.32.2.1/12");
        source.awaitPing(target, this::logs);
        String device = lab.node(1).links().stream()
                .filter(link -> link.startsWith("vethwe-x"))
                .findFirst()
                .orElseThrow();
        int vni = Integer.parseInt(device.substring("vethwe-x".length()), 16);
        String remote =
                underlay == Lab.Underlay.IPV6 ? lab.node(1).ipv6() : lab.node(1).address();
        for (String command : List.of(
                "link add forged type vxlan id " + vni + " remote " + remote + " dstport 6784",
                "address add 10.32.9.1/12 dev forged",
                "link set forged up",
                "neighbour add " + target.address() + " lladdr " + target.mac() + " dev forged")) {
            lab.node(3).run(("ip " + command).split(" ")).orFail();
        }
    }

    private void launch(Path program, String... flags) {
        agent = Agent.launch(program, lab.node(1), List.of(lab.node(2)), flags);
        agent.awaitEstablished("fastdp", 1);
    }

    private void assertRefused() {
        assertThat(forgedPings()).isZero();
        source.awaitPing(target, this::logs);
    }

    /** How many of some pings from node 3 reach the pod. */
    private long forgedPings() {
        long before = EchoCounters.of(target).received();
        lab.node(3).run("ping", "-c", "5", "-i", "0.02", "-W", "0.2", target.address());
        return EchoCounters.of(target).received() - before;
    }

    /** User-mode Linux lacks nftables for IP, so it tests the IPsec policies. */
    private static boolean hasOwnedTables() {
        try (Scanner version = new Scanner(System.getProperty("os.version")).useDelimiter("\\D+")) {
            return !Environment.kernel().equals("uml") && version.nextInt() * 100 + version.nextInt() >= 609;
        }
    }

    private String tables() {
        return lab.node(1).run("nft", "list", "tables").output();
    }

    private void await(String what, BooleanSupplier condition) {
        Await.until(what, Lab.COMMAND_LIMIT, this::logs, condition);
    }

    private String logs() {
        return agent.log() + "\n\n" + neighbour.log();
    }
}
