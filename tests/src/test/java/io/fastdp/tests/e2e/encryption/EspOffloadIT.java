package io.fastdp.tests.e2e.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ObjectArrays;
import io.fastdp.tests.lab.Agent;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Cluster;
import io.fastdp.tests.lab.DoctorRuns;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.NodePair;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.SharedPair;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.differential.Uplink;
import io.fastdp.tests.lab.faults.HostChange;
import io.fastdp.tests.lab.faults.UnloadedKernelModule;
import io.fastdp.tests.lab.run.AlsoOnKernel;
import io.fastdp.tests.lab.run.LabKernel;
import io.fastdp.tests.lab.run.OnKernel;
import io.fastdp.tests.lab.traffic.CapturedPacket;
import io.fastdp.tests.lab.traffic.PacketCapture;
import io.fastdp.tests.lab.traffic.PayloadWatch;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code --esp-offload}, the kernel passes batches of segments through IPsec, unless the host forbids the modules. */
@OnKernel(LabKernel.FULL_GUEST)
@AlsoOnKernel(LabKernel.NEWEST)
class EspOffloadIT {
    private static final String FLAG = "--esp-offload";
    private static final Path BLACKLIST = Path.of("/etc/modprobe.d/fastdp-test-offload.conf");
    private static final String TEXT = "a container's secret";

    @BeforeEach
    @AfterEach
    void unload() throws IOException {
        Environment.requireOwnKernel();
        SharedPair.Network.close();
        Files.deleteIfExists(BLACKLIST);
        UnloadedKernelModule.unload("esp4_offload", "esp6_offload");
    }

    private static NodePair start(Lab.Underlay underlay, String... flags) {
        Lab lab = Lab.open(underlay);
        List.of(lab.node(1), lab.node(2)).forEach(lab::enableGro);
        return NodePair.of(Cluster.start(lab, 2, ObjectArrays.concat(SharedPair.PASSWORD, flags)));
    }

    @Test
    void receiverDecryptsBeforeItsFirewall() throws IOException {
        checkOffload(Lab.Underlay.IPV4, false);
    }

    @ParameterizedTest
    @CsvSource({"IPV4, true", "IPV6, false", "IPV6, true"})
    @Thorough
    void offloadServesEachDataPathAndUnderlay(Lab.Underlay underlay, boolean vxlanDevices) throws IOException {
        checkOffload(underlay, vxlanDevices);
    }

    private static void checkOffload(Lab.Underlay underlay, boolean vxlanDevices) throws IOException {
        try (NodePair pair = start(underlay, FLAG, "--ebpf", "--no-openvswitch=" + vxlanDevices);
                PayloadWatch wire = PayloadWatch.on(pair.cluster().node(1), TEXT.getBytes(US_ASCII))) {
            Node receiver = pair.cluster().node(2);
            assertThat(pair.cluster().agent(1).http("/status").output())
                    .contains("ESPOffload: on, with esp4_offload and esp6_offload");
            receiver.run(
                            "nft",
                            "table inet host { chain c { type filter hook prerouting priority -500; meta l4proto esp counter; }; }")
                    .orFail();

            transferAwkwardSizes(pair);
            transferToTheVxlanPort(pair);

            assertThat(wire.take()).isEmpty();
            assertThat(receiver.run("nft", "list table inet host").output()).contains("packets 0 ");
            assertThat(receiver.xfrmErrors("XfrmInStateSeqError"))
                    .as("repeated sequence numbers")
                    .isZero();
            assertThat(receiver.xfrmErrors("XfrmInStateProtoError"))
                    .as("damaged packets")
                    .isZero();
            assertThat(pair.cluster().agent(1).connections()).containsPattern("encrypted +fastdp");
            assertThat(receiver.run("ip", "xfrm", "state").output()).doesNotContain("src 127.0.0.1", "src ::1");
        }
    }

    /** The receiver's forward hook must not take the containers' own datagrams for decrypted VXLAN. */
    private static void transferToTheVxlanPort(NodePair pair) throws IOException {
        Lab lab = pair.cluster().lab();
        byte[] data = TEXT.getBytes(US_ASCII);
        InetSocketAddress target = new InetSocketAddress(pair.right().address(), 6784);
        try (DatagramSocket server = lab.inside(pair.right().toString(), () -> new DatagramSocket(target));
                DatagramSocket client = lab.inside(pair.left().toString(), () -> new DatagramSocket())) {
            server.setSoTimeout((int) Lab.COMMAND_LIMIT.toMillis());
            client.send(new DatagramPacket(data, data.length, target));
            DatagramPacket received = new DatagramPacket(new byte[data.length], data.length);
            server.receive(received);
            assertThat(received.getData()).isEqualTo(data);
        }
    }

    /** The sizes cover each length of ESP's padding, and batches whose last segment has only a few bytes. */
    private static void transferAwkwardSizes(NodePair pair) throws IOException {
        Lab lab = pair.cluster().lab();
        int segment = pair.left().mtu() - 52;
        byte[] data = TEXT.repeat(2000).getBytes(US_ASCII);
        try (ServerSocket listener = lab.inside(pair.right().toString(), () -> new ServerSocket(0));
                Socket client = lab.inside(
                        pair.left().toString(), () -> new Socket(pair.right().address(), listener.getLocalPort()));
                Socket server = listener.accept()) {
            client.setTcpNoDelay(true);
            server.setSoTimeout((int) Lab.COMMAND_LIMIT.toMillis());
            for (int segments : List.of(0, 1, 2, 20)) {
                for (int size = segments * segment; size < segments * segment + 60; size++) {
                    client.getOutputStream().write(data, 0, size);
                    assertThat(server.getInputStream().readNBytes(size)).isEqualTo(Arrays.copyOf(data, size));
                }
            }
        }
    }

    @Test
    @Thorough
    void doctorSuggestsTheFlagAndABlacklistOverridesIt() throws IOException {
        try (NodePair pair = start(Lab.Underlay.IPV4)) {
            Cluster cluster = pair.cluster();
            assertThat(cluster.node(1).fastdp("doctor").output()).contains("start the agent with --esp-offload");

            cluster.agent(1).stop();
            cluster.relaunchWith(1, SharedPair.PASSWORD, FLAG + "=false").awaitEstablished("fastdp", 1);
            assertThat(cluster.node(1).fastdp("doctor", "--local").output()).doesNotContain("offload");

            Files.writeString(BLACKLIST, "blacklist esp4_offload\ninstall esp6_offload /bin/false\n");
            assertThat(restartWithFlag(pair))
                    .contains("ESPOffload: off, because its kernel modules are missing or blacklisted");

            Files.writeString(BLACKLIST, "blacklist esp4_offload\n");
            assertThat(restartWithFlag(pair)).contains("ESPOffload: on, with esp6_offload");
            assertThat(cluster.node(1).fastdp("doctor").output()).contains("esp4_offload is not loaded", "blacklists");

            Files.delete(BLACKLIST);
            assertThat(restartWithFlag(pair)).contains("ESPOffload: on, with esp4_offload");
            assertThat(cluster.node(1).fastdp("doctor").output()).doesNotContain("offload");
        }
    }

    /** Returns the status of the new agent, once it has carried traffic. */
    private static String restartWithFlag(NodePair pair) throws IOException {
        pair.cluster().agent(1).stop();
        Agent agent = pair.cluster().relaunchWith(1, SharedPair.PASSWORD, FLAG);
        agent.awaitEstablished("fastdp", 1);
        transferAwkwardSizes(pair);
        return agent.http("/status").output();
    }

    /** The card shows decrypted packets, and a rule against ESP has no effect. Neither is a fault of the path. */
    @Test
    @Thorough
    void diagnosticsAgreeWithTheTraffic() throws IOException {
        try (NodePair pair = start(Lab.Underlay.IPV4, FLAG, "--ebpf")) {
            Node node = pair.cluster().node(1);
            pair.cluster()
                    .node(2)
                    .run("iptables", "-A", "INPUT", "-p", "esp", "-j", "DROP")
                    .orFail();
            transferAwkwardSizes(pair);

            node.fastdp("verify").orFail();
            assertThat(node.fastdp("trace", pair.left().address(), pair.right().address())
                            .orFail()
                            .output())
                    .contains("VXLAN, encrypted")
                    .doesNotContain("stops");
            assertThat(DoctorRuns.faults(node.fastdp("doctor"))).isEmpty();

            Lab.shell(
                            "tc -n node01 qdisc add dev eth0 ingress && tc -n node01 filter add dev eth0 ingress protocol ip u32 match ip dport 6784 0xffff action drop")
                    .orFail();
            Supplier<String> doctor = () -> node.fastdp("doctor").output();
            Await.until(
                    "the doctor's finding",
                    Lab.COMMAND_LIMIT,
                    doctor,
                    () -> doctor.get().contains("reaches this host but is dropped here"));
        }
    }

    @ParameterizedTest(name = "offload: {0}")
    @ValueSource(booleans = {false, true})
    @Thorough
    void peerBehindADestinationNatRuleStaysInTheKernel(boolean offloads) {
        try (Lab lab = Lab.open()) {
            List.of(lab.node(1), lab.node(2)).forEach(lab::enableGro);
            String alias = "172.17.0.99";
            lab.node(1)
                    .run(
                            "iptables",
                            "-t",
                            "nat",
                            "-A",
                            "OUTPUT",
                            "-d",
                            alias,
                            "-j",
                            "DNAT",
                            "--to",
                            lab.node(2).address())
                    .orFail();
            String[] flags = {SharedPair.PASSWORD, FLAG + "=" + offloads, "--no-discovery"};

            List<Agent> agents = List.of(
                    lab.node(2).launch(List.of(), flags),
                    lab.node(1).launch(List.of(), ObjectArrays.concat(flags, alias)));

            agents.forEach(agent -> agent.awaitEstablished("fastdp", 1));
            lab.node(1).pod("left").awaitPing(lab.node(2).pod("right"), agents.get(1)::log);
            assertThat(agents.get(1).connections()).contains(alias);
        }
    }

    /**
     * The card still decrypts packets for the lost address. The host routes them back into IPsec, where they wait for a
     * neighbour before their encryption, and answers them with "host unreachable".
     */
    @ParameterizedTest
    @EnumSource(names = {"IPV4", "IPV6"})
    @Thorough
    void hostThatLosesItsAddressQuotesNoFrames(Lab.Underlay underlay) throws IOException {
        assertNoCleartextAfterLostAddress(underlay, host -> {});
    }

    /** Another host has taken the address over, and no IPsec policy applies to the packets that are routed to it. */
    @ParameterizedTest
    @CsvSource({"IPV4, DISABLE_XFRM", "IPV6, FLUSH_POLICIES"})
    @Thorough
    void hostThatLosesItsAddressForwardsNoFrames(Lab.Underlay underlay, HostChange change) throws IOException {
        assertNoCleartextAfterLostAddress(underlay, host -> {
            change.make(host);
            host.run("ip", "neighbour", "replace", host.address(), "lladdr", "02:00:00:00:00:66", "dev", "eth0")
                    .orFail();
        });
    }

    private static void assertNoCleartextAfterLostAddress(Lab.Underlay underlay, Consumer<Node> furtherChange)
            throws IOException {
        byte[] text = TEXT.getBytes(US_ASCII);
        try (NodePair pair = start(underlay, FLAG);
                PayloadWatch wire = PayloadWatch.on(pair.cluster().node(2), text)) {
            Node host = pair.cluster().node(2);
            pair.left().awaitPing(pair.right(), pair.cluster()::logs);
            pair.cluster().agents().forEach(Agent::kill);
            pair.cluster()
                    .node(1)
                    .run("ip", "neighbour", "change", host.address(), "dev", "eth0", "nud", "permanent")
                    .orFail();
            host.run("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")
                    .orFail();
            HostChange.LOST_ADDRESS.make(host);
            furtherChange.accept(host);

            Supplier<String> counters = () -> host.run(
                            "nft", "list counter", underlay == Lab.Underlay.IPV6 ? "ip6" : "ip", "fastdp-ipsec refused")
                    .orFail()
                    .output();
            String before = counters.get();
            Await.until("a dropped packet", Lab.COMMAND_LIMIT, counters, () -> {
                pair.left()
                        .run(
                                "bash",
                                "-c",
                                "echo \"$0\" >/dev/udp/$1/9",
                                TEXT,
                                pair.right().address())
                        .orFail();
                boolean isDropped = !counters.get().equals(before);
                assertThat(wire.take()).isEmpty();
                return isDropped;
            });
        }
    }

    /** The agent has no flag for the offload, and the kernel's symbols show it although no module is loaded. */
    @Test
    @Thorough
    void offloadThatIsBuiltIntoTheKernelIsGuarded() throws IOException {
        try (Lab lab = Lab.open()) {
            lab.enableGro(lab.node(1));
            Path symbols = Files.writeString(
                    lab.directory("kernel").resolve("kallsyms"), "0000000000000000 t esp4_gro_receive\n");
            Lab.shell("mount --bind " + symbols + " /proc/kallsyms").orFail();
            try {
                Agent agent = lab.node(1).launch(List.of(), SharedPair.PASSWORD, FLAG + "=false");

                Await.until(
                        "the guard",
                        Lab.COMMAND_LIMIT,
                        agent::log,
                        () -> lab.node(1)
                                .run("nft", "list table netdev fastdp-offload")
                                .output()
                                .contains("\"eth0\""));
            } finally {
                Lab.shell("umount /proc/kallsyms").orFail();
            }
        }
    }

    /** Another VPN's tunnel ends on a bridge, whose port is named like the agent's VXLAN devices. */
    @Test
    @Thorough
    void otherVpnReachesTheHostButNotItsGuest() {
        try (Lab lab = Lab.open()) {
            Node peer = lab.node(1);
            Node host = lab.node(2);
            lab.enableGro(host);
            Uplink.BRIDGE.create(host);
            Lab.ipIn(
                    host.name(),
                    "link set up0 address 02:00:00:00:00:77",
                    "link set eth0 down",
                    "link set eth0 name vxlan-card up");
            TestPod guest = TestPod.create(lab, "guest", "172.17.0.66/16");
            String mac = "02:00:00:00:00:66";
            Lab.ip(
                    "-n %s link add port master up0 up type veth peer name ethwe address %s netns guest",
                    host.name(), mac);
            Lab.ip("-n guest link set ethwe up");
            Agent agent = host.launch(List.of(), SharedPair.PASSWORD, FLAG);
            agent.awaitReady();
            agent.kill();
            host.run("nft", "delete table ip fastdp-ipsec").orFail();
            String ends = "src %s dst %s".formatted(peer.address(), host.address());
            String state = "xfrm state add %s proto esp spi 7 mode tunnel aead rfc4106(gcm(aes)) 0x%s 128"
                    .formatted(ends, "ab".repeat(20));
            String policy = "xfrm policy add %s proto icmp dir %s tmpl %1$s proto esp mode tunnel";
            Lab.ipIn(peer.name(), state, policy.formatted(ends, "out"));
            Lab.ipIn(host.name(), state, policy.formatted(ends, "in"));
            String[] ping = {"ping", "-c1", "-W2", host.address()};
            Await.until(
                    "the VPN",
                    Lab.COMMAND_LIMIT,
                    agent::log,
                    () -> peer.run(ping).succeeded());

            peer.run("ip", "neighbour", "replace", host.address(), "lladdr", mac, "dev", "eth0")
                    .orFail();
            RunningCommand capture = guest.start("capture", "tcpdump", "-nl", "-i", "ethwe", "icmp");
            Await.until(
                    "the capture",
                    Lab.COMMAND_LIMIT,
                    capture::errors,
                    () -> capture.errors().contains("listening on"));
            assertThat(peer.run(ping).succeeded()).isFalse();
            assertThat(capture.output()).isBlank();

            host.run("nft", "delete table netdev fastdp-offload").orFail();
            peer.run(ping);
            Await.until(
                    "a decrypted packet without the table",
                    Lab.COMMAND_LIMIT,
                    capture::errors,
                    () -> capture.output().contains("echo request"));
        }
    }

    /** The peer's neighbour entry stands for a guest that has claimed the host's address by ARP. */
    @ParameterizedTest
    @EnumSource(names = {"PHYSICAL_CARD", "BRIDGE", "MACVLAN"})
    @Thorough
    void guestOnTheHostsCardGetsNoDecryptedFrames(Uplink uplink) {
        Lab lab = Lab.open();
        Node host = lab.node(2);
        lab.enableGro(host);
        String device = uplink.create(host);
        host.run("ip", "link", "set", device, "address", "02:00:00:00:00:77").orFail();
        try (NodePair pair = NodePair.of(Cluster.start(lab, 2, SharedPair.PASSWORD, FLAG))) {
            pair.left().awaitPing(pair.right(), pair.cluster()::logs);
            TestPod guest = TestPod.create(lab, "guest", "172.17.0.66/16");
            String mac = "02:00:00:00:00:66";
            Lab.ip(
                    uplink == Uplink.BRIDGE
                            ? "-n %s link add port master up0 up type veth peer name ethwe address %s netns guest"
                            : "-n %s link add ethwe link eth0 address %s netns guest type macvlan mode bridge",
                    host.name(),
                    mac);
            Lab.ip("-n guest address add %s dev ethwe", guest.cidr());
            Lab.ip("-n guest link set ethwe up");
            pair.cluster().agents().forEach(Agent::kill);
            // With br_netfilter, this table would drop the bridged packets too.
            host.run("nft", "delete table ip fastdp-ipsec").orFail();
            lab.node(1)
                    .run("ip", "neighbour", "replace", host.address(), "lladdr", mac, "dev", "eth0")
                    .orFail();

            try (PacketCapture received = PacketCapture.in(guest)) {
                assertThat(pair.left().reaches(pair.right())).isFalse();
                assertThat(received.packets()).noneMatch(CapturedPacket::inVxlan);

                host.run("nft", "delete table netdev fastdp-offload").orFail();
                assertThat(pair.left().reaches(pair.right())).isFalse();
                received.await("a decrypted frame without the table", CapturedPacket::inVxlan);
            }
        }
    }
}
