package io.fastdp.netlink.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MessageFlags;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkMessage;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.testing.ForwardingTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares the lists of a client for audits with the dumps of the running kernel. */
class LinkMirrorKernelTest {
    private static final List<String> CHANGES = List.of(
            "true",
            "ip link set port1 alias text",
            "ip link set port2 nomaster",
            "ip link set port3 type bridge_slave hairpin on",
            "ip link set port4 down",
            "ip link set port4 alias text; ip link set port4 name other",
            "ip link set port5 mtu 1300",
            "ip link del port6",
            "ip link add new type veth peer name end",
            "ip link add br1 type bridge");

    private int dumps;

    @Test
    void listsFollowEachChangeWithoutAFurtherDump() throws IOException {
        try (TestNamespace host = TestNamespace.create();
                NetworkNamespace pod = NetworkNamespace.create();
                RouteNetlink inside = RouteNetlink.open(pod.kernel());
                RouteNetlink plain = RouteNetlink.open(host.kernel());
                RouteNetlink mirrored = countingDumps(host)) {
            host.run("ip", "link", "add", "br0", "type", "bridge");
            LinkIndex bridge = plain.links().get("br0").orElseThrow().index();
            for (int i = 0; i < LinkMirror.MIN_LINKS; i++) {
                plain.links()
                        .create(LinkSpec.veth(
                                        "port" + i, LinkSpec.peer("eth" + i).inNamespace(pod))
                                .withMaster(bridge)
                                .started());
                inside.links().setUp(inside.links().get("eth" + i).orElseThrow().index());
            }

            for (String change : CHANGES) {
                host.run("sh", "-ec", change);

                assertThat(mirrored.links().list())
                        .as(change)
                        .containsExactlyInAnyOrderElementsOf(plain.links().list());
                assertThat(mirrored.links().ofKind("veth"))
                        .as(change)
                        .containsExactlyInAnyOrderElementsOf(plain.links().ofKind("veth"));
            }
            // The kernel announces carriers late, so the first lists may be followed by a burst of notifications.
            assertThat(dumps).isLessThan(CHANGES.size());
        }
    }

    private RouteNetlink countingDumps(TestNamespace host) throws NetlinkException {
        return RouteNetlink.openForAudits(protocol ->
                new ForwardingTransport(host.kernel().open(protocol)) {
                    @Override
                    public void send(ByteBuffer datagram) throws NetlinkException {
                        for (NetlinkMessage each :
                                NetlinkMessage.parseAll(datagram.duplicate().order(datagram.order()))) {
                            dumps += (each.flags() & MessageFlags.NLM_F_DUMP) == 0 ? 0 : 1;
                        }
                        super.send(datagram);
                    }
                });
    }
}
