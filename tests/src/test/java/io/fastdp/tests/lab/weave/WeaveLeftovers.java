package io.fastdp.tests.lab.weave;

import io.fastdp.controller.forwarding.routing.TunnelId;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportSpec;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.StaticFlowDatapath;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;

/**
 * Creates the state that a killed Weave Net router leaves on a node: devices, datapath, flows, rules, ipset and data
 * file.
 */
public final class WeaveLeftovers {
    /** Its name, in the recorded data file and as the bridge's MAC. */
    public static final String PEER = "02:00:00:00:00:01";
    /** Of the container that the data file knows. */
    public static final String ADDRESS = "10.40.0.7";

    /** By which its flow sends. */
    public static final int SHORT_ID = 0xabc;
    /** To which its flow sends. */
    public static final MacAddress REMOTE = MacAddress.parse("02:00:00:00:00:99");

    /** Relative to the installation. */
    private static final String RULES_FILE = "firewall/src/test/resources/weave/rules.txt";

    private static final String DATA_FILE = "fastdp-controller/src/test/resources/weave/data.db";

    private static final String DEVICES = """
            set -e
            ip link add weave address %s mtu 1376 type bridge
            ip link add vethwe-bridge mtu 1376 type veth peer name vethwe-datapath mtu 1376
            ip link set vethwe-bridge master weave
            ip link set vethwe-bridge up
            ip link set vethwe-datapath up
            ip link set weave up
            ip address add 10.32.0.1/12 brd + dev weave
            ipset create weaver-no-masq-local hash:net comment
            ipset add weaver-no-masq-local 10.32.0.0/13
            iptables-legacy-restore %s
            """;

    private WeaveLeftovers() {}

    /** For one pair of addresses, as all of its flows. */
    private static FlowPut flow(Vport bridge, Vport vxlan) throws IOException {
        TunnelKey tunnel = TunnelKey.builder()
                .id(new TunnelId(ShortId.of(SHORT_ID), ShortId.of(1)).value())
                .src(InetAddress.getByName("172.17.0.11"))
                .dst(InetAddress.getByName("172.17.0.99"))
                .ttl(64)
                .build();
        FlowMatch match = FlowMatch.builder()
                .inPort(bridge.number())
                .ethernet(MacAddress.of(1), MacAddress.BROADCAST, REMOTE, MacAddress.BROADCAST)
                .build();
        return FlowPut.of(match, List.of(new Action.SetTunnel(tunnel), new Action.Output(vxlan.number())));
    }

    /** Leaves the conntrack entry of sleeve's heartbeats between the router and a neighbour. */
    public static void exchangeHeartbeat(Node node, Node neighbour) {
        try (DatagramSocket ours = node.inside(() -> new DatagramSocket(6783));
                DatagramSocket theirs = neighbour.inside(() -> new DatagramSocket(6783))) {
            DatagramPacket heartbeat = new DatagramPacket(new byte[1], 1, InetAddress.getByName(node.address()), 6783);
            theirs.send(heartbeat);
            ours.setSoTimeout((int) Lab.COMMAND_LIMIT.toMillis());
            ours.receive(heartbeat);
            ours.send(heartbeat);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void on(Node node) throws IOException {
        node.run("sh", "-c", DEVICES.formatted(PEER, Environment.installation().resolveSibling(RULES_FILE)))
                .orFail();
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(node.namespace());
                OdpClient client = OdpClient.open(namespace.kernel())) {
            DatapathIndex datapath =
                    client.datapaths().create("datapath", Set.of()).index();
            // The process that read the misses is gone.
            Vport bridge = client.vports().create(datapath, new VportSpec.Netdev("vethwe-datapath"), List.of(0));
            Vport vxlan = StaticFlowDatapath.createVxlanVport(
                    namespace, datapath, new VportSpec.Vxlan("vxlan-6784", 6784), 0);
            client.flows().put(datapath, List.of(flow(bridge, vxlan)));
        }
        node.run("ip", "link", "set", "datapath", "mtu", "1376", "up").orFail();
        Files.copy(
                Environment.installation().resolveSibling(DATA_FILE),
                node.lab().directory(node.name()).resolve("weavedata.db"));
    }
}
