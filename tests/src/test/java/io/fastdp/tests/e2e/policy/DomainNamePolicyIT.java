package io.fastdp.tests.e2e.policy;

import static io.fastdp.tests.lab.policy.BuildJobNetwork.CACHE;
import static io.fastdp.tests.lab.policy.BuildJobNetwork.SERVICE;
import static io.fastdp.tests.lab.policy.BuildJobNetwork.SERVICE6;
import static io.fastdp.tests.lab.policy.BuildJobNetwork.resolve;
import static io.fastdp.tests.lab.policy.LabDnsServer.addressOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.queue.PacketQueue;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Environment;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.policy.BuildJobNetwork;
import io.fastdp.tests.lab.policy.LabDnsServer;
import io.fastdp.tests.lab.policy.ListedFlows;
import io.fastdp.tests.lab.policy.OutsideServers;
import io.fastdp.tests.lab.policy.PodSockets;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.run.NotInMain;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** A pod reaches the addresses of the names that a cluster policy lists, at its first attempt, and no others. */
@AnyConfiguration
class DomainNamePolicyIT {
    private static final int NAMES = Environment.thorough() ? 1000 : 100;
    private static final int RESOLVER_TIMEOUT_MILLIS = 5000;
    private static final String KNOWN = addressOf("1.ok.test");

    @Test
    void onlyListedNamesAreReached() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork()) {
            network.start(false);
            assertNewAddressesConnectAtOnce(network, NAMES);
            assertEveryKindOfAnswerCounts(network);
            assertOthersAreBlocked(network);
            assertChangedPolicyKnowsEarlierAnswers(network);
            assertServiceMayLeadToAnotherPort(network);
            assertUnreadableConnectionsAreReset(network, () -> assertOutageKeepsKnownAddresses(network));
        }
    }

    @Thorough
    @Test
    @NotInMain("The fast paths do not serve encrypted traffic.")
    void fastPathsHideNoAnswer() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork("EBPF=1", "DIRECT_ROUTING=1")) {
            network.start(true);
            Await.until(
                    "the cache",
                    Lab.COMMAND_LIMIT,
                    network.agent()::log,
                    () -> network.agent().http("/status").output().contains("eBPF: on for"));
            assertNewAddressesConnectAtOnce(network, NAMES);
            assertEveryKindOfAnswerCounts(network);
            assertOthersAreBlocked(network);
            assertServiceMayLeadToAnotherPort(network);
            network.kubernetes().node().run("nft", """
                            add chain inet cluster masquerading { type nat hook postrouting priority 100; }
                            add rule inet cluster masquerading ct status dnat masquerade""").orFail();
            assertUnreadableConnectionsAreReset(network, () -> {
                network.agent().kill();
                network.launchAgain();
                network.kubernetes().awaitEnforced();
            });
        }
    }

    @Thorough
    @Test
    void withoutTheQueueARetransmissionConnectsAndTheDoctorSaysSo() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork();
                PacketQueue taken = network.kubernetes()
                        .node()
                        .inside(() -> PacketQueue.open(NetlinkKernel.host(), PacketChannel.HELD_PACKETS.number(), 1))) {
            network.start(false);

            network.inPod(() -> PodSockets.connect(resolve("1.ok.test"), OutsideServers.PORT)
                    .close());

            assertThat(taken.receive(Duration.ZERO))
                    .as("packets sent to another program's queue")
                    .isEmpty();
            assertThat(network.kubernetes().node().fastdp("doctor").output())
                    .containsIgnoringWhitespaces("may need a retransmission");
        }
    }

    @Thorough
    @Test
    void flowHistoryHasTheNamesAndJudgesRulesByThem() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork("FLOWS=1")) {
            network.start(false);
            Node node = network.kubernetes().node();
            for (String name : List.of("1.ok.test", "2.ok.test")) {
                network.inPod(() ->
                        PodSockets.connect(resolve(name), OutsideServers.PORT).close());
            }
            ListedFlows.awaitNamed(node);
            network.kubernetes().delete("build-0");
            // A pod without an owner is judged only if it recurs.
            network.kubernetes().runDualStack("build-1");
            ListedFlows.awaitNamed(node);
            Path file = Files.writeString(node.lab().directory("flows").resolve("narrower.yaml"), """
                    {apiVersion: policy.networking.k8s.io/v1alpha2, kind: ClusterNetworkPolicy, metadata: {name: build},
                     spec: {tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [
                       {action: Accept, to: [{domainNames: [2.ok.test]}]}, {action: Deny, to: [{networks: [0.0.0.0/0]}]}]}}""");

            assertThat(node.fastdp("policy", "check", file.toString()).output())
                    .contains("shop/build-0 to 1.ok.test (" + KNOWN + "), port 443/tcp: 1 connection")
                    .doesNotContain("2.ok.test");
        }
    }

    @Thorough
    @Test
    void floodOfOnePodDoesNotStopAnother() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork()) {
            network.start(false);
            network.kubernetes().runDualStack("build-1");
            AtomicBoolean isOver = new AtomicBoolean();
            CompletableFuture<Integer> flood = CompletableFuture.supplyAsync(() -> network.kubernetes()
                    .lab()
                    .inside("build-1", () -> {
                        int count = 0;
                        while (!isOver.get()) {
                            PodSockets.lookUp(SERVICE, 10_000 + count++ % 50_000 + ".large.ok.test");
                            PodSockets.send("198.19.1.1", 1, new byte[1]);
                        }
                        return count;
                    }));
            try {
                Await.until(
                        "a full table",
                        Lab.COMMAND_LIMIT,
                        network.agent()::log,
                        () -> network.agent().http("/status").output().contains("of pod shop/build-1 were forgotten"));
                network.inPod(() -> {
                    for (int i = 1; i <= NAMES; i++) {
                        network.outside().assertOnlyLastIsReached(resolve(i + ".ok.test"));
                    }
                    network.outside().assertOnlyLastIsReached(KNOWN);
                });
            } finally {
                isOver.set(true);
            }
            assertThat(flood.join()).isPositive();
        }
    }

    @Thorough
    @Test
    void flagReplacesTheTrustedServers() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork("EXTRA_ARGS=--policy-dns-servers=" + CACHE)) {
            network.start(false);

            network.inPod(() -> {
                PodSockets.lookUp(CACHE, "2.ok.test");
                network.outside().assertOnlyLastIsReached(resolve("1.ok.test"), addressOf("2.ok.test"));
            });
        }
    }

    @Thorough
    @Test
    @Needs(Need.LATEST_RELEASE)
    void rollbackKeepsTheRules() throws IOException {
        try (BuildJobNetwork network = new BuildJobNetwork()) {
            KubernetesNode kubernetes = network.kubernetes();
            kubernetes.allow("dns", "build");
            network.start(false);
            network.inPod(() -> network.outside().assertOnlyLastIsReached(resolve("1.ok.test")));

            network.agent().stop();
            kubernetes.launch(Releases.program(Need.LATEST_RELEASE), "IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
            kubernetes.awaitEnforced();

            network.inPod(() -> network.outside().assertOnlyLastIsReached(resolve("2.no.test"), resolve("2.ok.test")));
        }
    }

    /** Half of the names get one datagram, which nothing repeats, and the others a TCP connection. */
    static void assertNewAddressesConnectAtOnce(BuildJobNetwork network, int count) {
        network.inPod(() -> {
            for (int i = 1; i <= count; i++) {
                if (i % 2 == 0) {
                    network.outside().assertOnlyLastIsReached(resolve(i + ".ok.test"));
                } else {
                    PodSockets.connect(resolve(i + ".ok.test"), OutsideServers.PORT)
                            .close();
                }
            }
        });
        assertThat(network.deniedPackets())
                .as("packets that had to be sent again")
                .isZero();
    }

    static void assertEveryKindOfAnswerCounts(BuildJobNetwork network) {
        network.inPod(() -> {
            int number = 2000;
            for (String server : List.of(SERVICE, SERVICE6, CACHE)) {
                for (String domain : List.of(".a.b.OK.test", ".alias.test", ".large.ok.test", ".v6.ok.test")) {
                    PodSockets.lookUp(server, ++number + domain);
                    network.outside().assertOnlyLastIsReached(addressOf(number + domain));
                    PodSockets.lookUpOverTcp(server, ++number + domain);
                    network.outside().assertOnlyLastIsReached(addressOf(number + domain));
                }
            }
        });
    }

    static void assertOthersAreBlocked(BuildJobNetwork network) {
        network.inPod(() -> {
            // The same server is not trusted when a pod asks it directly, since any pod could play it.
            PodSockets.lookUp(network.dnsPod().address(), "3001.ok.test");
            PodSockets.send(KNOWN, 444, new byte[1]);
            network.outside()
                    .assertOnlyLastIsReached(
                            addressOf("3001.ok.test"),
                            resolve("3002.no.test"),
                            resolve("3003.v6.no.test"),
                            addressOf("3004.ok.test"),
                            resolve("3005.ok.test"));
        });
        String line = " to " + addressOf("3002.no.test")
                + ", egress denied by Admin policy build spec.egress[2] (rest); the pod had looked up 3002.no.test";
        Await.until(
                line,
                Lab.COMMAND_LIMIT,
                network.agent()::log,
                () -> network.agent().log().contains(line));
        assertThat(network.deniedPackets()).isEqualTo(5);
        assertThat(network.kubernetes()
                        .node()
                        .fastdp("policy", "explain", "build-0", "3005.ok.test", "443")
                        .orFail()
                        .output())
                .contains("accepted by Admin policy build spec.egress[1] (mirrors)");
    }

    /** Several queries share a TCP connection, so that the eBPF cache would take it over. */
    private static void assertServiceMayLeadToAnotherPort(BuildJobNetwork network) {
        network.useTargetPort();

        network.inPod(() -> {
            int number = 6000;
            for (String server : List.of(SERVICE, SERVICE6)) {
                PodSockets.lookUp(server, ++number + ".ok.test");
                network.outside().assertOnlyLastIsReached(addressOf(number + ".ok.test"));
                try (Socket connection = PodSockets.connect(server, LabDnsServer.PORT)) {
                    for (int i = 0; i < 10; i++) {
                        PodSockets.lookUp(connection, ++number + ".ok.test");
                        network.outside().assertOnlyLastIsReached(addressOf(number + ".ok.test"));
                    }
                }
            }
            try (Socket untrusted = PodSockets.connect(network.dnsPod().address(), BuildJobNetwork.TARGET_PORT)) {
                PodSockets.lookUp(untrusted, "6100.ok.test");
            }
            network.outside().assertOnlyLastIsReached(addressOf("6100.ok.test"), resolve("6101.ok.test"));
        });
    }

    private static void assertUnreadableConnectionsAreReset(BuildJobNetwork network, Runnable restart)
            throws IOException {
        try (Socket old4 = connectToDns(network, SERVICE);
                Socket old6 = connectToDns(network, SERVICE6)) {
            restart.run();

            try (Socket fresh = connectToDns(network, SERVICE)) {
                for (Socket old : List.of(old4, old6)) {
                    Await.until("a reset", Lab.COMMAND_LIMIT, network.agent()::log, () -> isReset(old));
                }
                PodSockets.lookUp(fresh, "7002.ok.test");
                network.inPod(() -> network.outside()
                        .assertOnlyLastIsReached(addressOf("7001.ok.test"), addressOf("7002.ok.test")));
            }
        }
    }

    private static Socket connectToDns(BuildJobNetwork network, String server) {
        return network.kubernetes().lab().inside("build-0", () -> PodSockets.connect(server, LabDnsServer.PORT));
    }

    /** A query that is under way when the agent ends the connection loses its answer. The next one gets the reset. */
    private static boolean isReset(Socket connection) {
        try {
            connection.setSoTimeout(RESOLVER_TIMEOUT_MILLIS);
            PodSockets.lookUp(connection, "7001.ok.test");
            return false;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (SocketException e) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void assertChangedPolicyKnowsEarlierAnswers(BuildJobNetwork network) {
        network.allowNames("'*.ok.test','3002.no.test'");

        network.inPod(() -> PodSockets.connect(addressOf("3002.no.test"), OutsideServers.PORT)
                .close());
    }

    private static void assertOutageKeepsKnownAddresses(BuildJobNetwork network) {
        network.agent().pause();
        network.inPod(() ->
                network.outside().assertOnlyLastIsReached(resolve("4001.no.test"), resolve("4002.ok.test"), KNOWN));
        network.agent().kill();
        network.inPod(() ->
                network.outside().assertOnlyLastIsReached(resolve("4003.no.test"), resolve("4004.ok.test"), KNOWN));

        network.launchAgain();
        network.kubernetes().awaitEnforced();

        long denied = network.deniedPackets();
        network.inPod(() -> network.outside().assertOnlyLastIsReached(addressOf("4004.ok.test"), KNOWN));
        // The next lookup would allow that datagram if it were still held.
        Await.until("a denial", Lab.COMMAND_LIMIT, network.agent()::log, () -> network.deniedPackets() > denied);
        network.inPod(
                () -> network.outside().assertOnlyLastIsReached(resolve("4003.no.test"), resolve("4004.ok.test")));
    }
}
