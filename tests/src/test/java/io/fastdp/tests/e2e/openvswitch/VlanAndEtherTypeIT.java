package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportSpec;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.traffic.PingReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The kernel forwards VLAN-tagged frames and frames of any EtherType. */
@SharedPair
class VlanAndEtherTypeIT {

    private static final String DEVICE = "ethwe";
    private static final int FLOWS_FOR_RARE_FRAMES = 2048;
    // Interfaces that come up speak IPv6 for a while; each kind of their frames is a first one, too.
    private static final Duration QUIET = Duration.ofSeconds(5);

    /** Two pods whose interfaces may be changed. */
    private record Ends(Cluster cluster, TestPod one, TestPod two) {
        static Ends of(NodePair pair) {
            Cluster cluster = pair.cluster();
            Ends ends = new Ends(
                    cluster,
                    cluster.node(1).pod("one", "10.32.1.11/12"),
                    cluster.node(2).pod("two", "10.32.2.11/12"));
            cluster.awaitForwardingEntry(ends.one, cluster.node(2));
            cluster.awaitForwardingEntry(ends.two, cluster.node(1));
            return ends;
        }

        /** The second pod by an address of one of its VLANs. */
        TestPod twoAt(String cidr) {
            return TestPod.existing(cluster.lab(), "two", cidr);
        }

        /** Both in a VLAN, as .1 and .2 of a network. */
        void vlan(String name, String on, String protocol, int id, String network) {
            VlanAndEtherTypeIT.vlan(one, name, on, protocol, id, network + ".1/24");
            VlanAndEtherTypeIT.vlan(two, name, on, protocol, id, network + ".2/24");
        }
    }

    @Test
    void untaggedFramesOfAnyTypeNeverMiss(NodePair pair) throws IOException {
        Ends ends = Ends.of(pair);
        long misses = ends.cluster.misses();
        long received = received(ends.two);

        try (Injector injector = new Injector(ends.one, ends.two)) {
            for (int type = 0x0600; type < 0x0600 + 200; type++) {
                injector.send(type);
            }
        }

        assertThat(received(ends.two) - received).isGreaterThanOrEqualTo(200);
        assertThat(ends.cluster.misses() - misses).isZero();
    }

    @Test
    void taggedFramesMissOnceOfEachKind(NodePair pair) {
        Ends ends = Ends.of(pair);
        ends.vlan("v5", DEVICE, "802.1Q", 5, "10.99.5");
        assertLaterFramesDoNotMiss(ends, "10.99.5.2/24");
    }

    @Thorough
    @Test
    void doublyTaggedFramesMissOnceOfEachKind(NodePair pair) {
        Ends ends = Ends.of(pair);
        ends.vlan("s7", DEVICE, "802.1ad", 7, "10.99.7");
        ends.vlan("q9", "s7", "802.1Q", 9, "10.99.9");
        assertLaterFramesDoNotMiss(ends, "10.99.9.2/24");

        // The next agent adopts their flows.
        ends.cluster.agent(1).kill();
        ends.cluster.relaunch(1).awaitEstablished("fastdp", 1);
        ends.one.awaitPing(ends.twoAt("10.99.9.2/24"), ends.cluster::logs);
        assertThat(ends.cluster.agent(1).log()).doesNotContain("overlaps", "refused");
    }

    private static void assertLaterFramesDoNotMiss(Ends ends, String cidr) {
        TestPod two = ends.twoAt(cidr);
        ends.one.awaitPing(two, ends.cluster::logs);
        Await.pause(QUIET);
        long misses = ends.cluster.misses();

        PingReport report = ends.one.ping(two, 100, 0.01);

        assertThat(report.received()).isPositive();
        assertThat(ends.cluster.misses() - misses).isLessThanOrEqualTo(1);
    }

    @Thorough
    @Test
    void podThatSendsEveryKindGetsNoMoreFlowsThanThereIsRoomFor(NodePair pair) throws IOException {
        Ends ends = Ends.of(pair);
        Agent agent = ends.cluster.agent(1);
        try (Injector injector = new Injector(ends.one, ends.two)) {
            for (int type : List.of(0, 0x8035, 0x8847, 0x8848, 0x8100, 0x88a8)) {
                injector.send(0x8100, 5, type);
                injector.send(0x88a8, 5, 0x8100, 6, type);
            }
            for (int type = 0x0600; type < 0x0600 + 2 * FLOWS_FOR_RARE_FRAMES; type++) {
                injector.send(0x8100, 5, type);
                if (type % 500 == 0) {
                    // More at once than the queue holds would be dropped, and prove less.
                    Await.pause(Duration.ofMillis(500));
                }
            }
        }
        Await.until(
                "count of frames without a flow",
                Lab.COMMAND_LIMIT,
                () -> agent.http("/metrics").output(),
                () -> agent.metric("fastdp_misses_unflowed_total") > 0);

        // The agent counts a miss before another thread has installed the flows of the earlier ones.
        AtomicLong flows = new AtomicLong();
        Await.until("steady number of flows", Lab.COMMAND_LIMIT, () -> flows + " flows", () -> {
            long now = ends.cluster.node(1).flows().stream()
                    .filter(flow -> flow.contains("vlan("))
                    .count();
            return flows.getAndSet(now) == now && now >= FLOWS_FOR_RARE_FRAMES / 2;
        });

        assertThat(agent.log()).doesNotContain("refused flow");
        assertThat(flows).hasValueLessThanOrEqualTo(FLOWS_FOR_RARE_FRAMES + 300);
        assertThat(ends.cluster.node(2).flows()).hasSizeLessThan(500);
        ends.one.awaitPing(ends.two, ends.cluster::logs);
        SharedPair.Network.close();
    }

    private static void vlan(TestPod pod, String name, String on, String protocol, int id, String cidr) {
        pod.run("ip", "link", "add", "link", on, "name", name, "type", "vlan", "proto", protocol, "id", "" + id)
                .orFail();
        // Else what IPv6 sends by itself, some seconds later, are frames of further kinds.
        pod.run("ip", "link", "set", name, "addrgenmode", "none").orFail();
        // Else a pod confirms its neighbour by a unicast ARP, another kind, just when the frames are counted.
        pod.run("sysctl", "-qw", "net.ipv4.neigh." + name + ".delay_first_probe_time=1")
                .orFail();
        pod.run("ip", "address", "add", cidr, "dev", name).orFail();
        pod.run("ip", "link", "set", name, "up").orFail();
    }

    private static long received(TestPod pod) {
        return Long.parseLong(pod.run("cat", "/sys/class/net/" + DEVICE + "/statistics/rx_packets")
                .orFail()
                .output()
                .strip());
    }

    /** Sends frames of any kind from a pod's interface: a datapath in the pod, which has a use for that only. */
    private static final class Injector implements AutoCloseable {
        private final NetworkNamespace namespace;
        private final OdpClient client;
        private final DatapathIndex datapath;
        private final Vport port;
        private final MacAddress source;
        private final MacAddress destination;

        Injector(TestPod from, TestPod to) throws IOException {
            source = MacAddress.parse(from.mac());
            destination = MacAddress.parse(to.mac());
            namespace = NetworkNamespace.ofPath(from.namespace());
            client = OdpClient.open(namespace.kernel());
            datapath = client.datapaths().create("inject", Set.of()).index();
            port = client.vports().create(datapath, new VportSpec.Netdev(DEVICE), List.of());
        }

        /** A frame with these 16-bit words after its addresses. */
        void send(int... words) throws IOException {
            ByteBuffer frame = ByteBuffer.allocate(100);
            destination.writeTo(frame);
            source.writeTo(frame);
            IntStream.of(words).forEach(word -> frame.putShort((short) word));
            client.packets()
                    .execute(datapath, frame.rewind(), FlowKeys.NONE, List.of(new Action.Output(port.number())));
        }

        @Override
        public void close() throws IOException {
            client.datapaths().delete(datapath);
            client.close();
            namespace.close();
        }
    }
}
