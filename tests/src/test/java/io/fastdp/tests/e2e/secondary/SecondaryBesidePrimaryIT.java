package io.fastdp.tests.e2e.secondary;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.MacAddress;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.UdpFrame;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A secondary network works beside a primary network's VXLAN and firewall rules, and leaves them as they are. */
@AnyConfiguration
@Thorough
class SecondaryBesidePrimaryIT {
    /** Like Docker's policy, kube-proxy's and flannel's rules, and a rule of Calico with Weave Net's mark. */
    private static final String PRIMARY = """
            ip link add flannel.1 type vxlan id 1 dstport 8472 remote %1$s
            ip address add 10.244.0.%2$d/24 dev flannel.1
            ip link set flannel.1 up
            sysctl -qw net.bridge.bridge-nf-call-iptables=%3$d net.ipv4.ip_forward=%3$d
            iptables -P FORWARD DROP
            iptables -A FORWARD -m conntrack --ctstate INVALID -j DROP
            iptables -N cali-fw
            iptables -A cali-fw -m mark --mark 0x20000/0x20000 -j RETURN
            iptables -t mangle -N KUBE-PROXY-CANARY
            iptables -t nat -N KUBE-SERVICES
            iptables -t nat -N KUBE-MARK-MASQ
            iptables -t nat -A PREROUTING -j KUBE-SERVICES
            iptables -t nat -A KUBE-SERVICES ! -s 10.244.0.0/16 -d 10.96.0.1 -p tcp --dport 443 -j KUBE-MARK-MASQ
            iptables -t nat -A POSTROUTING ! -s 10.244.0.0/16 ! -d 172.17.0.0/24 -j MASQUERADE
            """;

    private final Lab lab = Lab.open();

    @AfterEach
    void stop() {
        lab.close();
    }

    @ParameterizedTest(name = "bridge-nf-call-iptables={0}")
    @ValueSource(ints = {1, 0})
    void bothNetworksWorkAndResetRemovesOnlyOurs(int setting) throws IOException {
        Node one = lab.node(1);
        Node two = lab.node(2);
        one.run("sh", "-ec", PRIMARY.formatted(two.address(), 1, setting)).orFail();
        two.run("sh", "-ec", PRIMARY.formatted(one.address(), 2, setting)).orFail();
        String before = primaryState(one);
        String[] flags = {"--secondary", "--ipalloc-range=198.18.0.0/16", "--host-rules=auto", "--multicast-snooping"};
        Agent agent = one.launch(List.of(two), flags);
        two.launch(List.of(one), flags);
        agent.awaitEstablished("fastdp", 1);
        TestPod here = one.pod("here", "198.18.0.2/16");
        TestPod there = two.pod("there", "198.18.0.3/16");

        here.awaitPing(there, agent::log);
        // The join is seen only by a packet socket on the isolated bridge.
        there.run("ip", "address", "add", "239.1.2.3/32", "dev", there.device(), "autojoin")
                .orFail();
        Await.until(
                "the subscription",
                Lab.COMMAND_LIMIT,
                agent::log,
                () -> one.fastdp("status", "multicast").output().contains("239.1.2.3"));
        try (PacketCapture received = PacketCapture.in(there)) {
            UdpFrame multicast = new UdpFrame(here.mac(), "01:00:5e:01:02:03", here.address(), "239.1.2.3", 0);
            multicast.send(lab, here.toString(), here.device());
            received.await("the multicast with its own source", multicast::matches);
        }
        assertThat(here.run("ping", "-c1", "-s4000", there.address()).succeeded())
                .as("fragments pass")
                .isTrue();
        assertGratuitousArpIsRelayed(here, there);
        one.run("ping", "-c1", "10.244.0.2").orFail();
        assertThat(one.run("cat", "/proc/net/nf_conntrack").orFail().output())
                .contains("10.244.0.2")
                .doesNotContain("198.18.");
        assertThat(one.run("iptables-save").output().lines().filter(line -> line.matches("-A .*weave.*")))
                .containsExactly("-A FORWARD -i weave -o weave -j ACCEPT");
        DoctorRuns.expectNoFault(1, List.of(one));
        one.run("ip", "link", "add", "other", "type", "bridge").orFail();
        assertThat(one.fastdp("attach-bridge", "other").errors()).contains("secondary network", "cannot be joined");
        one.run("ip", "link", "delete", "other").orFail();

        one.fastdp("reset").orFail();

        assertThat(primaryState(one)).isEqualTo(before);
        one.run("ping", "-c1", "10.244.0.2").orFail();
    }

    /** The bridge does not forward it, so it arrives only if the agent's packet socket has seen it. */
    private void assertGratuitousArpIsRelayed(TestPod from, TestPod to) throws IOException {
        String moved = "198.18.0.99";
        to.run("ip", "neighbour", "add", moved, "lladdr", "02:00:00:00:00:99", "nud", "stale", "dev", to.device())
                .orFail();
        byte[] address = InetAddress.getByName(moved).getAddress();
        ByteBuffer request = ByteBuffer.allocate(28).putLong(0x0001_0800_0604_0001L);
        MacAddress.parse(from.mac()).writeTo(request);
        request.put(address).put(new byte[MacAddress.BYTES]).put(address);

        Bypasses.send(lab, from, "ff:ff:ff:ff:ff:ff", 0x0806, request);

        Await.until(
                "the announced MAC address",
                Lab.COMMAND_LIMIT,
                () -> "",
                () -> to.run("ip", "neighbour", "show", moved).output().contains(from.mac()));
    }

    private static String primaryState(Node node) {
        return node.run(
                        "sh",
                        "-c",
                        "for table in filter nat mangle; do iptables -t $table -S; done; nft list tables; ip route;"
                                + " ls /proc/sys/net/ipv4/conf; sysctl net.bridge net.ipv4.ip_forward")
                .orFail()
                .output();
    }
}
