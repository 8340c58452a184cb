package io.fastdp.tests.e2e.vxlan;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.SavedRuleset;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.MulticastTraffic;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 2 relays the broadcasts of node 1 to node 3, whose kernel returns them as if it had another tree for node 1. */
@RunsIn({Configuration.VXLAN, Configuration.MAIN})
class BroadcastLoopIT {
    @ParameterizedTest
    @CsvSource({"IPV4, table ip fastdp-split-horizon", "IPV6, table ip6 fastdp-split-horizon"})
    void relayDropsBroadcastsThatComeBack(Lab.Underlay underlay, String table) {
        try (Cluster cluster = Cluster.startLine(Lab.open(underlay), "--no-openvswitch")) {
            // Only the nodes of the loop need VXLAN devices.
            cluster.agent(1).stop();
            cluster.relaunchWith(1).awaitEstablished("fastdp", 1);
            cluster.agent(2).awaitEstablished("fastdp", 2);
            Node relay = cluster.node(2);
            List<TestPod> pods = IntStream.rangeClosed(1, 3)
                    .mapToObj(number -> cluster.node(number).pod("pod" + number, "10.32." + number + ".1/12"))
                    .toList();
            MulticastTraffic.assertEachOnce(pods);
            ShortId source = shortId(cluster, 1);
            long vni = new TunnelId(source, shortId(cluster, 2)).value();
            String device = DeviceNames.tunnel(new TunnelId(source, shortId(cluster, 3)));
            // A running agent would remove the tc filter.
            cluster.agent(3).kill();
            cluster.node(3)
                    .run("sh", "-ec", """
                    ip link add back up type vxlan id %d remote %s dstport 6784
                    tc qdisc replace dev %s clsact
                    tc filter add dev %3$s ingress u32 match u8 1 1 at -14 action mirred egress mirror dev back
                    """.formatted(
                                    vni, underlay == Lab.Underlay.IPV6 ? relay.ipv6() : relay.address(), device))
                    .orFail();

            MulticastTraffic.assertEachOnce(pods);

            assertThat(relay.run("nft", "list " + table).orFail().output()).containsPattern("packets [1-9]");
            assertThat(SavedRuleset.assertLoadsAtBoot(relay)).content().contains(table);
            assertThat(relay.run("nft", "delete " + table).errors()).contains("not permitted");
            cluster.agent(2).kill();
            Await.until(
                    "the removal of " + table,
                    Lab.COMMAND_LIMIT,
                    cluster::logs,
                    () -> !relay.run("nft", "list", "tables").orFail().output().contains(table));
        }
    }

    private static ShortId shortId(Cluster cluster, int number) {
        String format = "{{range .Router.Peers}}{{if eq .Name \"%s\"}}{{.ShortID}}{{end}}{{end}}"
                .formatted(cluster.node(number).peerName());
        return ShortId.of(Integer.parseInt(
                cluster.node(2).fastdp("report", "-f", format).orFail().output().strip()));
    }
}
