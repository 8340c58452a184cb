package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.policy.ListedFlows;
import io.fastdp.tests.lab.policy.PodSockets;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The history survives restarts and scans, and says what it has lost. Forwarding never depends on it. */
@AnyConfiguration
@Thorough
@Needs(Need.LATEST_RELEASE)
class FlowHistoryFaultsIT {
    private static final String ROW = "web db 80/tcp allowed";

    @AutoClose
    private final Lab lab = Lab.open();

    private final Node node = lab.node(1);
    private final Path disk = lab.directory("disk");
    private final Path file = disk.resolve("weaveflows");
    private Agent agent;
    private TestPod web;
    private TestPod db;

    @BeforeEach
    void start() {
        Lab.shell("mount -t tmpfs -o size=16m tmpfs " + disk).orFail();
        node.run("sh", "-c", "modprobe -q br_netfilter; sysctl -qw net.bridge.bridge-nf-call-iptables=1")
                .orFail();
        launch(Environment.program(), "--flows");
        web = node.pod("web");
        db = node.pod("db");
        connect(3);
    }

    @AfterEach
    void unmount() {
        Lab.shell("umount -l " + disk);
    }

    private void launch(Path program, String... flags) {
        agent = Agent.launch(
                program,
                node,
                List.of(),
                ObjectArrays.concat(
                        flags,
                        new String[] {"--ipalloc-init=consensus=1", "--db-prefix=" + disk.resolve("weave")},
                        String.class));
        agent.awaitReady();
    }

    /** The refusal shows that packets pass in both directions. */
    private void connect(int times) {
        lab.inside("web", () -> {
            for (int i = 0; i < times; i++) {
                assertThatThrownBy(() -> PodSockets.connect(db.address(), 80)).hasMessageContaining("refused");
            }
            return true;
        });
    }

    private Map<String, Long> listed() throws IOException {
        ListedFlows.awaitNamed(node);
        return ListedFlows.of(node);
    }

    private String text() {
        return node.fastdp("flows").orFail().output().replaceAll("\\s+", " ");
    }

    @Test
    void restartsLoseNoConnectionAndCountNoneTwice() throws IOException {
        agent.stop();
        connect(4);
        launch(Environment.program(), "--flows");
        assertThat(listed()).isEqualTo(Map.of(ROW, 7L));
        connect(5);
        assertThat(listed()).isEqualTo(Map.of(ROW, 12L));
        agent.kill();
        connect(6);
        launch(Environment.program(), "--flows");

        assertThat(listed()).isEqualTo(Map.of(ROW, 18L));
        assertThat(text()).doesNotContain("Not counted");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void scanDisplacesNoOtherContainer() throws IOException {
        node.pod("scanner");
        lab.inside("scanner", () -> {
            try (DatagramSocket socket = new DatagramSocket()) {
                for (int port = 1; port <= 20_000; port++) {
                    socket.send(new DatagramPacket(new byte[1], 1, new InetSocketAddress(db.address(), port)));
                }
            }
            return true;
        });
        db.ping(web, 3, 0.01);
        db.ping(web, 1, 0.01);

        Map<String, Long> listed = listed();
        assertThat(listed).containsEntry(ROW, 3L).containsEntry("db web icmp allowed", 2L);
        assertThat(listed.keySet()).noneMatch(row -> row.endsWith("blocked"));
        assertThat(text())
                .contains((long) agent.metric("fastdp_flow_history_missed_total")
                        + " connections, because their source tried too many");
        assertThat(node.fastdp("doctor", "--local").output()).doesNotContain("fastdp-flows");
    }

    @Test
    void masqueradedAndRoutedConnectionsHaveTheirOutcomes() throws IOException {
        Node outside = lab.node(2);
        node.enableForwarding();
        node.fastdp("expose", "10.40.0.1/12").orFail();
        node.run(
                        "nft",
                        "table ip own { chain out { type nat hook postrouting priority 100; ip saddr 10.32.0.0/12 oifname eth0 masquerade; }; }")
                .orFail();
        web.run("ip", "route", "replace", "default", "via", "10.40.0.1").orFail();
        web.run("ping", "-c1", outside.address()).orFail();
        outside.run("ip", "route", "add", "10.32.0.0/12", "via", node.address()).orFail();
        outside.run("ping", "-c1", web.address()).orFail();
        node.run("nft", "table ip own { chain forward { type filter hook forward priority 500; policy drop; }; }")
                .orFail();
        assertThat(outside.run("ping", "-c1", "-W1", web.address()).succeeded()).isFalse();

        assertThat(listed())
                .isEqualTo(Map.of(
                        ROW,
                        3L,
                        "web " + outside.address() + " icmp allowed",
                        1L,
                        outside.address() + " web icmp allowed",
                        1L,
                        outside.address() + " web icmp blocked",
                        1L));
    }

    @Test
    void damagedFileAndFlushedTableAreStated() throws IOException {
        agent.stop();
        Lab.shell("truncate -s 50 " + file + "*").orFail();
        launch(Environment.program(), "--flows");
        assertThat(text()).contains("the history file was damaged");
        node.run("nft", "delete table inet fastdp-flows").orFail();
        assertThat(text()).contains("seconds in which the node may not have counted");
        connect(2);

        assertThat(listed()).isEqualTo(Map.of(ROW, 2L));
    }

    @Test
    void fullDiskStopsOnlyTheSaving() throws IOException {
        agent.stop();
        Lab.shell("cat /dev/zero >" + disk.resolve("filler"));
        launch(Environment.program(), "--flows");
        connect(1);

        assertThat(listed()).isEqualTo(Map.of(ROW, 4L));
        Await.until(
                "the warning",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> agent.http("/report").output().contains("would lose the recent flow history"));
    }

    @Test
    void historyOutlastsATimeWithoutTheFlag() throws IOException {
        assertThat(listed()).isEqualTo(Map.of(ROW, 3L));
        agent.stop();
        launch(Environment.program());
        assertThat(node.fastdp("flows").errors()).contains("start its agent with --flows");
        Await.until(
                "no table",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> !node.run("nft", "list tables").orFail().output().contains("fastdp-flows"));
        connect(1);
        agent.stop();
        launch(Environment.program(), "--flows");

        assertThat(listed()).isEqualTo(Map.of(ROW, 3L));
        assertThat(text()).contains("seconds in which the node may not have counted");
    }

    @Test
    void latestReleaseAndThisBuildContinueEachOthersHistory() throws IOException {
        long connections = 3;
        for (Path program : List.of(Releases.program(Need.LATEST_RELEASE), Environment.program())) {
            assertThat(listed()).isEqualTo(Map.of(ROW, connections));
            agent.stop();
            connect(2);
            connections += 2;
            launch(program, "--flows");
        }

        assertThat(listed()).isEqualTo(Map.of(ROW, connections));
        assertThat(text()).doesNotContain("Not counted");
    }

    @Test
    void withoutBridgeNetfilterTcpIsCountedAndNftLoadsItsListing() throws IOException {
        node.run("sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=0").orFail();
        assertThat(text()).contains("br_netfilter was off");
        connect(2);

        assertThat(listed()).isEqualTo(Map.of(ROW, 5L));
        node.run(
                        "sh",
                        "-ec",
                        "for family in inet bridge; do nft list table $family fastdp-flows | unshare -n nft -f -; done")
                .orFail();
    }

    @Test
    void restrictedApiKeepsTheHistoryFromOtherUsers() {
        agent.stop();
        launch(Environment.program(), "--flows");

        assertThat(node.run("setpriv", "--reuid=65534", "curl", "-s", "-d", "kind=flows&node=*", "127.0.0.1:6784/ask")
                        .output())
                .contains("needs root");
    }
}
