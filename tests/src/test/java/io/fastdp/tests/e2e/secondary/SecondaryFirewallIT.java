package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The containers of a secondary network reach each other although the host's firewall sees their packets. */
@AnyConfiguration
@Thorough
class SecondaryFirewallIT {
    private final Lab lab = Lab.open();
    private Node node;
    private Agent agent;
    private TestPod client;

    @BeforeEach
    void start() {
        node = lab.node(1);
        shell("sysctl -qw net.bridge.bridge-nf-call-iptables=1 net.bridge.bridge-nf-call-ip6tables=1");
        shell("iptables -P FORWARD DROP; ip6tables -P FORWARD DROP");
        node.run(
                        "nft",
                        "add table inet host; add chain inet host check { type filter hook prerouting priority 10; };"
                                + " add rule inet host check fib saddr . mark . iif oif missing drop")
                .orFail();
        agent = node.launch(
                List.of(),
                "--secondary",
                "--host-rules=auto",
                "--ipalloc-range=198.18.0.0/16",
                "--ipalloc-init=consensus=1");
        agent.awaitReady();
        client = guest(2);
        guest(3);
        awaitTraffic();
    }

    @AfterEach
    void stop() {
        lab.close();
    }

    @Test
    void returnRoutesAreRestoredAndRemovedByReset() {
        shell(
                "ip rule delete priority 681; ip -6 rule delete priority 681; ip route flush table 6786; ip nexthop flush");
        awaitTraffic();
        assertThat(shell("ip -o address show weave; sysctl -n net.ipv6.conf.weave.disable_ipv6")
                        .strip())
                .isEqualTo("1");

        agent.stop();
        node.fastdp("reset", "--force").orFail();
        assertThat(shell("ip rule; ip -6 rule; ip route show table all; ip nexthop; ip6tables -S"))
                .doesNotContain("lookup 6786", "weave");
    }

    @Test
    void statusAndDoctorNameTheHookThatDrops() {
        shell("nft add rule inet host check meta nfproto ipv6 fib saddr . iif oif missing drop");
        shell("iptables -t mangle -A FORWARD -j DROP");

        Await.until("both problems", Lab.COMMAND_LIMIT, this::status, () -> {
            assertThat(List.of(reaches("198.18.0.3"), reaches("fd70::3"))).containsOnly(false);
            return status().contains("drops IPv4") && status().contains("drops IPv6");
        });
        assertThat(node.fastdp("doctor", "--host-root=" + lab.directory("host"))
                        .output()
                        .replaceAll("\\s+", " "))
                .containsPattern("IPv6 packets [a-z ]+ in a prerouting chain")
                .containsPattern("IPv4 packets [a-z ]+ in a forward chain");
    }

    private TestPod guest(int number) {
        TestPod pod = node.pod("pod" + number, "198.18.0." + number + "/16");
        pod.run("ip", "address", "add", "fd70::" + number + "/64", "dev", "ethwe", "nodad")
                .orFail();
        return pod;
    }

    private void awaitTraffic() {
        Await.until("traffic", Lab.COMMAND_LIMIT, agent::log, () -> reaches("198.18.0.3") && reaches("fd70::3"));
    }

    private boolean reaches(String address) {
        return client.run("ping", "-c3", "-i0.2", "-W1", address).output().contains("bytes from");
    }

    private String status() {
        return node.fastdp("status").output().replaceAll("\\s+", " ");
    }

    private String shell(String script) {
        return node.run("sh", "-ec", script).orFail().output();
    }
}
