package io.fastdp.tests.e2e.openvswitch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.ActionChunks;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.odp.Action;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.FlowKeys;
import io.fastdp.odp.FlowMatch;
import io.fastdp.odp.FlowPut;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.TunnelKey;
import io.fastdp.odp.Ufid;
import io.fastdp.odp.Vport;
import io.fastdp.odp.VportSpec;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The kernel accepts the chain of flows for a broadcast to as many peers as VXLAN allows, and sends every copy. */
@RunsIn(Configuration.OPENVSWITCH)
class LongBroadcastIT {
    private static final int PEERS = 4095;
    private static final int UDP_PORT = 4790;

    @Test
    void everyPeerGetsOneCopy() throws IOException {
        try (Lab lab = Lab.open();
                NetworkNamespace namespace = NetworkNamespace.ofPath(lab.node(1).namespace());
                OdpClient odp = OdpClient.open(namespace.kernel())) {
            Node node = lab.node(1);
            node.run("ip", "route", "add", "198.18.0.0/16", "via", lab.ownAddress())
                    .orFail();
            DatapathIndex datapath = odp.datapaths().create("many", Set.of()).index();
            Vport vxlan = odp.vports().create(datapath, new VportSpec.Vxlan("tunnel", UDP_PORT), List.of());
            List<Action> copies = new ArrayList<>();
            for (int peer = 1; peer <= PEERS; peer++) {
                copies.add(new Action.SetTunnel(TunnelKey.builder()
                        .id(peer)
                        .src(InetAddresses.forString(node.address()))
                        .dst(InetAddresses.forString("198.18." + peer / 256 + "." + peer % 256))
                        .ttl(64)
                        .dontFragment()
                        .build()));
                copies.add(new Action.Output(vxlan.number()));
            }
            List<FlowPut> chain = new ArrayList<>();
            ActionChunks.forEachFlow(
                    FlowMatch.builder().anyEthernet().build(),
                    copies,
                    (match, actions) -> chain.add(FlowPut.of(new Ufid(1, chain.size()), match, actions)));

            assertThat(odp.flows().put(datapath, chain)).isEmpty();
            ByteBuffer frame = ByteBuffer.allocate(60).put(HexFormat.of().parseHex("ffffffffffff02000000000188b5"));
            odp.packets().execute(datapath, frame.rewind(), FlowKeys.NONE, List.of(new Action.Recirc(0)));

            assertThat(node.run("cat", "/sys/class/net/tunnel/statistics/tx_packets")
                            .orFail()
                            .output()
                            .strip())
                    .isEqualTo(String.valueOf(PEERS));
            assertThat(odp.flows().dump(datapath)).hasSameSizeAs(chain);
        }
    }
}
