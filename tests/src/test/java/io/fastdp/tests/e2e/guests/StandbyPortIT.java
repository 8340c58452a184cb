package io.fastdp.tests.e2e.guests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.guest.NamespaceGuest;
import io.fastdp.tests.lab.guest.Site;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import io.fastdp.tests.lab.traffic.EchoCounters;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On a secondary network, without an API server, two pods ask for the MAC address of one guest. */
@AnyConfiguration
class StandbyPortIT {
    private static final String MAC = "02:00:00:00:00:05";

    @AutoClose
    private final Lab lab = Lab.open();

    private final List<Node> nodes = List.of(lab.node(1), lab.node(2));
    private final Map<Integer, Agent> agents = new HashMap<>();
    private final NamespaceGuest guest = new NamespaceGuest(lab, MAC, "10.40.200.5/12");
    private List<TestPod> clients;

    @BeforeEach
    void bootOnTheFirstNode() throws IOException {
        start(1);
        start(2);
        agents.values().forEach(each -> each.awaitEstablished("fastdp", 1));
        clients = nodes.stream().map(each -> each.pod("client-" + each)).toList();
        call(1, "ADD", "source");
        guest.plugInto(Site.inLauncher("source"));
        awaitGuest();
    }

    @Test
    void targetIsSilentUntilTheRarpAlsoAcrossRestarts() throws IOException {
        ContinuousPing ping = ContinuousPing.start(clients.get(1), guest.pod());
        TestPod target = addTargetWithAddress();
        RunningCommand chatter = target.startPing(clients.get(1), 100_000, 0.05);
        for (int node : List.of(1, 2)) {
            agents.get(node).stop();
            start(node);
            agents.values().forEach(each -> each.awaitEstablished("fastdp", 1));
        }
        ping.awaitAnswers(40, this::logs);
        ping.endWithoutLoss(this::logs);
        chatter.close();
        assertThat(EchoCounters.of(clients.get(1)).received()).isZero();
        assertThat(trace(2))
                .contains("is on standby for the guest " + MAC, "the bridge has " + MAC)
                .doesNotContain("knows no node");

        guest.migrateTo(Site.inLauncher("target"));

        awaitStatus(1, "Guests: 0 active; " + MAC + " moved from node01 to node02");
        awaitStatus(2, "Guests: 1 active");
        awaitGuest();
        clients.get(0).run("ip", "neigh", "flush", "all").orFail();
        assertThat(trace(1)).contains("The guest " + MAC + " moved from node01 to node02", "the bridge has " + MAC);
        Await.until(
                "the events",
                Lab.COMMAND_LIMIT,
                this::logs,
                () -> Stream.of("is on standby", "has moved here from node01", "from standby to active")
                        .allMatch(lab.node(2).fastdp("events").output()::contains));
        assertThat(lab.node(2).run("nft", "list", "tables").output()).doesNotContain("fastdp-standby");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Thorough
    void silentGuestIsFoundIfItMovesWhileAnAgentIsDown(int node) throws IOException {
        call(2, "ADD", "target");
        agents.get(node).kill();

        guest.migrateTo(Site.inLauncher("target"));
        start(node);

        awaitStatus(1, "Guests: 0 active");
        awaitStatus(2, "Guests: 1 active");
        awaitGuest();
    }

    @Test
    @Thorough
    void standbyEndsWhenTheOtherNodeGivesTheAddressUp() throws IOException {
        TestPod target = addTargetWithAddress();

        call(1, "DEL", "source");

        awaitStatus(2, "Guests: 1 active");
        clients.get(0).awaitPing(target, this::logs);
    }

    @Test
    @Thorough
    void guestThatBootsAnewIsAdmittedWhenTheOtherNodeHasDied() throws IOException {
        call(2, "ADD", "target");
        agents.get(1).kill();
        Lab.ip("link set %s down", lab.node(1).underlayPort());

        guest.plugInto(Site.inLauncher("target"));

        Await.until(
                "the guest",
                Duration.ofMinutes(2),
                this::logs,
                () -> guest.pod().reaches(clients.get(1)));
    }

    @Test
    @Thorough
    void doctorNamesAGuestWhoseHandshakesShowTooLargeAnMtu() {
        Await.until(
                "the table",
                Lab.COMMAND_LIMIT,
                this::logs,
                () -> lab.node(1)
                        .run("nft", "list", "table", "bridge", "fastdp-guest-mtu")
                        .succeeded());
        Lab.ipIn(NamespaceGuest.NAME, "link set eth0 mtu " + clients.get(0).mtu());
        TcpStream.open(lab, clients.get(0), guest.pod()).close();
        assertThat(lab.node(1)
                        .run("nft", "list", "table", "bridge", "fastdp-guest-mtu")
                        .output())
                .doesNotContain(guest.pod().address());

        Lab.ipIn(NamespaceGuest.NAME, "link set eth0 mtu 1500");
        TcpStream.open(lab, clients.get(0), guest.pod()).close();
        Lab.ipIn("node01", "tuntap add vnet7 mode tap", "link set vnet7 master weave");

        awaitStatus(1, "vnet7 (1500)");
        assertThat(lab.node(1).fastdp("doctor").output())
                .containsIgnoringWhitespaces(
                        guest.pod().address() + " behind port", "vnet7 (1500)", "virtual-machines.md");
    }

    private TestPod addTargetWithAddress() throws IOException {
        call(2, "ADD", "target");
        awaitStatus(2, "on standby");
        TestPod target = TestPod.existing(lab, "target", "10.40.200.6/12");
        Lab.ipIn("target", "address add " + target.cidr() + " dev eth0");
        return target;
    }

    private String trace(int node) {
        return lab.node(node)
                .fastdp("trace", clients.get(node - 1).toString(), guest.pod().address())
                .orFail()
                .output();
    }

    private void start(int node) {
        agents.put(node, lab.node(node).launch(nodes, "--secondary", "--cni-socket=" + socket(node)));
    }

    private Path socket(int node) {
        return lab.directory("node" + node).resolve("cni.sock");
    }

    private void call(int node, String command, String pod) throws IOException {
        if (command.equals("ADD")) {
            lab.addNamespace(pod);
        }
        assertThat(Site.callWithMac(socket(node), command, pod, MAC).status())
                .as(this::logs)
                .isZero();
    }

    private void awaitGuest() {
        clients.forEach(each -> each.awaitPing(guest.pod(), this::logs));
    }

    private void awaitStatus(int node, String text) {
        Await.until(
                text,
                Lab.COMMAND_LIMIT,
                this::logs,
                () -> agents.get(node).http("/status").output().contains(text));
    }

    private String logs() {
        return agents.get(1).log() + agents.get(2).log();
    }
}
