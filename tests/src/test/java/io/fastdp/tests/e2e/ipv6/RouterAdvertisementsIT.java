package io.fastdp.tests.e2e.ipv6;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import com.google.common.primitives.Bytes;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.packet.FrameSocket;
import io.fastdp.netlink.route.Link;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.traffic.RawPacketSender;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A host with IPv6 containers whose default route comes from a router's advertisements. */
@AnyConfiguration
class RouterAdvertisementsIT {
    private static final int ICMPV6 = 58;

    @Test
    void hostKeepsItsRoutersWithTheAgentAndTheDoctorsAdvice() throws IOException {
        try (Lab lab = Lab.open(Lab.Underlay.IPV6)) {
            Node node = lab.node(1);
            String router = lab.node(2).name();
            advertise(router, "eth0", 1, node.name());
            Agent agent = node.launch(
                    List.of(), "--ipalloc-range6=" + Lab.IPV6_RANGE, "--host-rules=auto", "--ipalloc-init=consensus=1");
            TestPod pod = Ipv6PodsIT.routedPod(node, agent);

            node.fastdp("doctor", "--fix");
            assertThat(routers(node.name())).containsExactly("fe80::1");

            assertThat(node.fastdp("doctor", "--json").output())
                    .containsSubsequence("net.ipv6.conf.eth0.accept_ra=2", "net.ipv6.conf.all.forwarding=1");
            node.run("sysctl", "-qw", "net.ipv6.conf.eth0.accept_ra=2", "net.ipv6.conf.all.forwarding=1")
                    .orFail();
            advertise(router, "eth0", 2, node.name());
            pod.awaitPing(TestPod.existing(lab, router, lab.node(2).ipv6() + "/64"), agent::log);
            assertThat(routers(node.name())).containsExactlyInAnyOrder("fe80::1", "fe80::2");
        }
    }

    @Test
    void containerIsNoRouterForItsHostOrOtherContainers() throws IOException {
        try (Lab lab = Lab.open()) {
            Node node = lab.node(1);
            Agent agent = node.launch(List.of(), "--ipalloc-range6=" + Lab.IPV6_RANGE, "--ipalloc-init=consensus=1");
            TestPod pod = Ipv6PodsIT.routedPod(node, agent);
            TestPod other = node.pod("other", "10.32.1.2/12");

            advertise(pod + "", pod.device(), 1, node.name(), other + "");

            assertThat(routers(node.name())).isEmpty();
            assertThat(routers(other + "")).isEmpty();
        }
    }

    /** Advertises the router {@code fe80::N} until the kernels of some namespaces have received that twice, and so handled it once. */
    private static void advertise(String from, String device, int number, String... hearers) throws IOException {
        Link link = Lab.routing(from, route -> route.links().get(device).orElseThrow());
        try (NetworkNamespace namespace = NetworkNamespace.ofPath(Path.of("/run/netns", from));
                FrameSocket socket = namespace.call(() -> FrameSocket.open(link.index(), device, 1 << 16))) {
            for (String hearer : hearers) {
                long before = received(hearer);
                Await.until("advertisements in " + hearer, Lab.COMMAND_LIMIT, () -> before + " earlier", () -> {
                    try {
                        RawPacketSender.send(socket, frame(link.mac(), number));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return received(hearer) > before + 1;
                });
            }
        }
    }

    /** To all nodes, for 30 minutes, without options (RFC 4861 section 4.2). */
    private static byte[] frame(MacAddress sender, int number) {
        byte[] addresses = Bytes.concat(
                InetAddresses.forString("fe80::" + number).getAddress(),
                InetAddresses.forString("ff02::1").getAddress());
        ByteBuffer message = ByteBuffer.allocate(16).put(0, (byte) 134).putShort(6, (short) 1800);
        byte[] lengthAndProtocol = {0, (byte) message.capacity(), 0, ICMPV6};
        message.putShort(2, RawPacketSender.checksum(Bytes.concat(addresses, lengthAndProtocol, message.array())));
        byte[] headers = HexFormat.of()
                .parseHex("333300000001" + sender.toString().replace(":", "") + "86dd" + "6000000000103aff");
        return Bytes.concat(headers, addresses, message.array());
    }

    private static long received(String namespace) {
        return Long.parseLong(
                Lab.run(namespace, "awk", "/^Icmp6InRouterAdvertisements/ { print $2 }", "/proc/net/snmp6")
                        .orFail()
                        .output()
                        .strip());
    }

    /** Those that the kernel took from advertisements. */
    private static List<String> routers(String namespace) {
        return Pattern.compile("via (\\S+)")
                .matcher(Lab.run(namespace, "ip", "-6", "route", "show", "proto", "ra")
                        .orFail()
                        .output())
                .results()
                .map(each -> each.group(1))
                .toList();
    }
}
