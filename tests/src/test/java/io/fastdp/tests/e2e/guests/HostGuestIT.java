package io.fastdp.tests.e2e.guests;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Smoke;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.guest.NamespaceGuest;
import io.fastdp.tests.lab.guest.Site;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A guest on plain hosts has a reserved address and the shared gateway. */
@AnyConfiguration
class HostGuestIT {
    @AutoClose
    private final Cluster cluster = Cluster.start(
            2,
            "--fixed-range=10.47.0.0/24",
            "--host-rules=nftables",
            "--no-dns=false",
            "--dns-listen-address=127.0.0.1:5300");

    private final NamespaceGuest guest = new NamespaceGuest(cluster.lab(), "52:54:00:00:00:05", "10.47.0.5/12");
    private final TestPod outside =
            TestPod.existing(cluster.lab(), "outside", cluster.lab().ownAddress() + "/24");
    private final Node first = cluster.node(1);
    private final Node second = cluster.node(2);

    @BeforeEach
    void expose() {
        for (Node each : List.of(first, second)) {
            each.enableForwarding();
            each.fastdp("expose").orFail();
        }
    }

    @Test
    @Smoke
    void addressNameAndGatewayOutliveTheFirstNode() {
        first.fastdp("ip", "reserve", "vm1", "10.47.0.5").orFail();
        routeVia(first.fastdp("ip", "gateway").orFail().output());
        guest.plugInto(Site.of(first));
        guest.pod().awaitPing(outside, cluster::logs);

        guest.migrateTo(Site.of(second));
        cluster.agent(1).kill();
        Lab.ip("link set %s down", first.underlayPort());
        guest.pod().awaitPing(outside, cluster::logs);
        ContinuousPing ping = ContinuousPing.start(guest.pod(), outside);
        second.fastdp("rmpeer", first.name()).orFail();
        cluster.agent(2).stop();
        guest.pod().run("ip", "neigh", "flush", "all").orFail();
        cluster.relaunch(2).awaitReady();

        ping.awaitAnswers(20, cluster::logs);
        ping.endWithoutLoss(cluster::logs);
        assertThat(second.fastdp("dns-lookup", "vm1").output()).isEqualTo("10.47.0.5\n");
        assertThat(second.fastdp("ip", "claim", "web", "10.47.0.5/12").errors()).contains("fixed address of guest vm1");
        assertThat(second.fastdp("ip", "list").output()).containsPattern("vm1 +10.47.0.5 reserved on all nodes");

        second.fastdp("ip", "release", "vm1").orFail();
        assertThat(second.fastdp("dns-lookup", "vm1").output()).isEmpty();
        Await.until(
                "the claim",
                Lab.COMMAND_LIMIT,
                cluster::logs,
                () -> second.fastdp("ip", "claim", "web", "10.47.0.5/12").succeeded());
    }

    @Test
    @Thorough
    void guestBehindAJoinedBridgeReachesOutsideHostsWithBridgeNetfilter() {
        second.run("sh", "-c", "modprobe -q br_netfilter; sysctl -qw net.bridge.bridge-nf-call-iptables=1")
                .orFail();
        Lab.ipIn(second.name(), "link add vmbr address 02:00:00:00:00:99 up type bridge");
        second.fastdp("attach-bridge", "vmbr").orFail();
        guest.plugInto(new Site(second.name(), "vmbr"));

        for (CommandResult gateway :
                List.of(second.fastdp("expose"), second.fastdp("ip", "gateway"), first.fastdp("expose"))) {
            routeVia(gateway.orFail().output());
            guest.pod().awaitPing(outside, () -> gateway + cluster.logs());
        }
    }

    /** Neighbour unreachability detection sends unicast requests, which newer kernels' bridges do not answer. */
    @Test
    @Thorough
    void gatewayAnswersProbesAndCannotBeClaimed() {
        String gateway = first.fastdp("ip", "gateway").orFail().output().strip();
        routeVia(gateway);
        guest.plugInto(Site.of(first));
        guest.pod().awaitPing(outside, cluster::logs);
        TestPod thief = first.pod("thief");
        thief.run("ip", "address", "add", gateway + "/32", "dev", thief.device())
                .orFail();
        thief.run("ping", "-c2", "-W1", "-I" + gateway, guest.pod().address());
        // The agents scan their containers' addresses every ten seconds.
        Await.pause(Duration.ofSeconds(12));

        for (Node each : List.of(first, second)) {
            guest.migrateTo(Site.of(each));
            Lab.ipIn(NamespaceGuest.NAME, "neigh replace " + gateway + " dev eth0 lladdr 0a:58:0a:2f:00:fe nud probe");
            Supplier<String> cache =
                    () -> guest.pod().run("ip", "neigh", "show", gateway).output();
            Await.until(
                    "the answer on " + each,
                    Lab.COMMAND_LIMIT,
                    cache,
                    () -> cache.get().contains("0a:58:0a:2f:00:fe REACHABLE"));
        }
    }

    private void routeVia(String gateway) {
        Lab.ipIn(
                NamespaceGuest.NAME,
                "route replace default via " + gateway.strip().replaceFirst("/.*", ""));
    }
}
