package io.fastdp.tests.e2e.ebpf;

import static io.fastdp.tests.e2e.ebpf.CacheProbe.awaitCached;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.conntrack.ConnectionFilter;
import io.fastdp.netlink.conntrack.ConntrackNetlink;
import io.fastdp.netlink.conntrack.TrackedConnection;
import io.fastdp.netlink.conntrack.TuplePattern;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy;
import io.fastdp.tests.lab.kubernetes.SimulatedKubeProxy.Service;
import io.fastdp.tests.lab.run.Configuration;
import io.fastdp.tests.lab.run.RunsIn;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.TcpStream;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The connection cache beside network policies and Services. */
@RunsIn(Configuration.VXLAN)
@Thorough
class ConnectionCacheKubernetesIT {
    private KubernetesNode here;
    private KubernetesNode there;
    private TestPod web;
    private TestPod db;

    @BeforeEach
    void start() throws IOException {
        CacheProbe.requireTcx();
        here = new KubernetesNode();
        there = new KubernetesNode(here);
        here.allow("db", "web");
        for (KubernetesNode each : List.of(here, there)) {
            each.node().enableForwarding();
            CacheProbe.enableBridgeNetfilter(each.node());
            each.launch("EBPF=1", "DIRECT_ROUTING=0", "EXTRA_ARGS=--strict-policies");
        }
        here.awaitEnforced();
        there.awaitEnforced();
        web = here.run("web-0");
        db = there.run("db-0");
        web.awaitPing(db, there::status);
    }

    @AfterEach
    void stop() {
        if (here != null) {
            here.close();
        }
    }

    @Test
    void connectionsToServicesAreCached() throws IOException {
        TestPod near = here.run("db-1");
        web.awaitPing(near, here::status);
        Service remote = new Service("10.96.0.1", db);
        Service local = new Service("10.96.0.2", near);
        SimulatedKubeProxy.iptables(here.node(), List.of(remote, local));

        try (TcpStream stream = TcpStream.open(here.lab(), web, remote)) {
            awaitCached(stream, here.agent(), "to_tunnel", "from_tunnel");
            awaitCached(stream, there.agent(), "to_tunnel", "from_tunnel");
            assertThat(stream.clientAddress()).isEqualTo(web.address());
        }
        try (TcpStream stream = TcpStream.open(here.lab(), web, local)) {
            awaitCached(stream, here.agent(), "local");
        }
    }

    /** An entry lasts up to a second, so several rounds are needed to catch one that is left to expire. */
    @Test
    void revokedConnectionEndsWithItsConntrackEntry() throws IOException {
        for (int round = 0; round < 3; round++) {
            here.allow("db", "web");
            web.awaitPing(db, there::status);
            try (TcpStream stream = TcpStream.open(here.lab(), web, db)) {
                awaitCached(stream, there.agent(), "to_tunnel", "from_tunnel");
                int entry = entries().get(0).id();

                here.allow("db", "other");

                Await.until(
                        "the end of the entry",
                        Lab.COMMAND_LIMIT,
                        there::status,
                        () -> entries().stream().noneMatch(each -> each.id() == entry));
                there.awaitEnforced();
                try (PacketCapture inside = PacketCapture.in(db)) {
                    Await.pause(Duration.ofMillis(1500));
                    assertThat(inside.packets()).noneMatch(packet -> packet.isFrom(web.address()) && packet.isTcp());
                }
            }
        }
    }

    private List<TrackedConnection> entries() {
        return there.node().inside(() -> {
            List<TrackedConnection> found = new ArrayList<>();
            try (ConntrackNetlink conntrack = ConntrackNetlink.open(NetlinkKernel.host())) {
                conntrack.forEach(
                        ConnectionFilter.ALL.withOriginal(TuplePattern.ANY.to(InetAddress.getByName(db.address()))),
                        each -> {
                            if (each.original().destinationPort() == SimulatedKubeProxy.TARGET) {
                                found.add(each);
                            }
                        });
            }
            return found;
        });
    }
}
