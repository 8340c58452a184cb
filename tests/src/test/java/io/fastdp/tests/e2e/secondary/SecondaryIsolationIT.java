package io.fastdp.tests.e2e.secondary;

import static io.fastdp.tests.e2e.secondary.Bypasses.DELETE_TABLES;
import static io.fastdp.tests.e2e.secondary.Bypasses.RESET_SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.e2e.secondary.Bypasses.Way;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A pod of a secondary network has no way to its node, or through it. */
@AnyConfiguration
@Thorough
class SecondaryIsolationIT {
    private final Lab lab = Lab.open();
    private Node node;
    private Agent agent;
    private Bypasses bypasses;

    @BeforeEach
    void start() {
        node = lab.node(1);
        // Without this, a distribution's default would close some ways for the control too.
        node.run("sysctl", "-qw", "net.ipv4.conf.default.rp_filter=0").orFail();
        agent = node.launch(List.of(), "--secondary", "--ipalloc-range=198.18.0.0/16", "--ipalloc-init=consensus=1");
        agent.awaitReady();
        bypasses = new Bypasses(node, node.pod("pod", "198.18.0.2/16"));
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void everyWayIsClosedWithOrWithoutAnAgent() throws IOException {
        assertThat(bypasses.open()).isEmpty();
        agent.stop();
        assertThat(bypasses.open()).as("without an agent").isEmpty();
        bypasses.shell("sysctl -qw net.bridge.bridge-nf-call-iptables=0 net.bridge.bridge-nf-call-ip6tables=0");
        assertThat(bypasses.open()).as("without bridge netfilter").isEmpty();

        bypasses.shell("sysctl -qw net.bridge.bridge-nf-call-iptables=1", RESET_SETTINGS);
        assertThat(bypasses.open()).as("with the tables alone").containsExactly(Way.ARP_FOR_NODE);
        bypasses.shell(DELETE_TABLES);
        assertThat(bypasses.open()).as("without the protection").containsExactly(Way.values());
    }

    @Test
    void settingsCloseMostWaysAfterTheTablesWereFlushed() throws IOException {
        agent.kill();
        bypasses.shell(DELETE_TABLES);

        assertThat(bypasses.open()).containsExactly(Way.BROADCAST_WITHOUT_SOURCE, Way.RESERVED_MAC);
        assertThat(node.fastdp("doctor", "--host-root=" + lab.directory("host")).output())
                .contains("table inet fastdp-secondary is missing", "table bridge fastdp-secondary is missing");
    }

    @Test
    void removedProtectionIsRestored() throws IOException {
        String intact = protection();

        for (String damage : List.of(
                DELETE_TABLES,
                RESET_SETTINGS,
                "nft flush chain inet fastdp-secondary forward",
                "nft insert rule inet fastdp-secondary input accept",
                "ip address add 198.18.0.1/16 dev weave",
                "ip link set weave alias other")) {
            bypasses.shell(damage);
            Await.until(
                    "repair of: " + damage,
                    Lab.COMMAND_LIMIT,
                    () -> protection() + agent.log(),
                    () -> protection().equals(intact));
        }

        assertThat(bypasses.open()).isEmpty();
    }

    @Test
    void replacedBridgeIsIsolatedToo() throws IOException {
        String intact = protection();

        bypasses.shell("ip link delete weave");
        Await.until(
                "a new bridge with its pod",
                Lab.COMMAND_LIMIT,
                () -> protection() + agent.log(),
                () -> protection().equals(intact)
                        && node.run("ip", "link", "show", "master", "weave")
                                .output()
                                .contains("vethwepl"));

        assertThat(bypasses.open()).isEmpty();
    }

    private String protection() {
        return node.run(
                        "sh",
                        "-c",
                        "nft -s list table inet fastdp-secondary; nft list table bridge fastdp-secondary;"
                                + " ip -o address show weave; ip link show weave | grep alias; cd /proc/sys/net;"
                                + " cat ipv4/conf/weave/arp_ignore ipv4/conf/weave/rp_filter ipv6/conf/weave/disable_ipv6")
                .output();
    }
}
