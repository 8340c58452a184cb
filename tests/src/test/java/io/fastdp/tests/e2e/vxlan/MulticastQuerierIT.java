package io.fastdp.tests.e2e.vxlan;

import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Multicast between two nodes with VXLAN devices, while a container of a third one sends IGMP and MLD queries. */
@RunsIn(Configuration.VXLAN)
class MulticastQuerierIT {
    /** A Linux bridge in the container is the querier. Its intervals are in hundredths of a second. */
    private static final String QUERIER = """
            ip link add querier type bridge mcast_querier 1 mcast_query_use_ifaddr 1 mcast_query_response_interval 10
            ip link set querier type bridge mcast_query_interval 100 mcast_startup_query_interval 100
            ip address flush dev ethwe
            ip link set ethwe master querier
            ip address add 10.32.1.1/12 dev querier
            ip address add fe80::1/64 dev querier nodad
            ip link set querier up
            """;

    @Test
    void groupsThatAreJoinedLaterAreReached() {
        try (Cluster cluster = Cluster.start(3, "--no-openvswitch")) {
            TestPod querier = cluster.node(1).pod("querier", "10.32.1.1/12");
            TestPod listener = cluster.node(2).pod("listener", "10.32.2.1/12");
            TestPod sender = cluster.node(3).pod("sender", "10.32.3.1/12");
            listener.addIpv6();
            sender.addIpv6();
            MulticastTraffic.awaitReachable(List.of(querier, listener, sender));
            querier.run("sh", "-ec", QUERIER).orFail();
            Await.until(
                    "three queries",
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> sender.run("awk", "/Icmp6InGroupMembQueries/ { exit $2 < 3 }", "/proc/net/snmp6")
                            .succeeded());

            listener.run("sysctl", "-qw", "net.ipv4.icmp_echo_ignore_broadcasts=0")
                    .orFail();
            for (String group : List.of("ff05::7:2", "239.255.0.2")) {
                listener.run("ip", "address", "add", group, "dev", listener.device(), "autojoin")
                        .orFail();

                Await.until(
                        "answer from " + group,
                        Lab.COMMAND_LIMIT,
                        cluster::logs,
                        () -> sender.run("ping", "-n", "-c1", "-W1", "-I", sender.device(), group)
                                .succeeded());
            }
        }
    }
}
