package io.fastdp.tests.e2e.policy;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import io.fastdp.tests.lab.Await;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Releases;
import io.fastdp.tests.lab.RunningCommand;
import io.fastdp.tests.lab.TestPod;
import io.fastdp.tests.lab.Thorough;
import io.fastdp.tests.lab.kubernetes.KubernetesNode;
import io.fastdp.tests.lab.multicast.GroupMember;
import io.fastdp.tests.lab.run.AnyConfiguration;
import io.fastdp.tests.lab.run.Need;
import io.fastdp.tests.lab.run.Needs;
import io.fastdp.tests.lab.traffic.ContinuousPing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An isolated pod has broadcast and multicast only with its namespace's annotation, within a node and between nodes. */
@AnyConfiguration
class MulticastPolicyIT {
    private static final String GROUP = "239.1.2.3";

    /** A datagram for the first has a link-local source. */
    private static final List<String> ALL =
            List.of("ff02::1", "ff15::1234", "255.255.255.255", "10.47.255.255", "224.0.0.1", GROUP);

    @AutoClose
    private final KubernetesNode first = new KubernetesNode();

    private final KubernetesNode second = new KubernetesNode(first);
    private TestPod free;
    private TestPod job;
    private TestPod nearDb;
    private TestPod farDb;
    private TestPod farFree;
    private int port = 6000;

    MulticastPolicyIT() throws IOException {}

    @Test
    void isolatedDirectionsNeedTheAnnotation() throws IOException {
        start("fastdp");
        assertIsolation();
        assertToolsNameThePolicy();
        assertNeighbourDiscoveryStaysOnTheLink();

        annotate();
        awaitArrivals(job, farDb, ALL);
        awaitArrivals(job, nearDb, ALL);

        first.putClusterPolicy("shut", "Admin", 1, "db", "'ingress':[{'action':'Deny','from':[{'namespaces':{}}]}]");
        awaitArrivals(job, farDb, List.of());
        awaitArrivals(job, farFree, ALL);
    }

    @Test
    @Thorough
    void isolationHoldsOverSleeveAndFromASavedRulesetWithoutAnAgent() throws IOException {
        start("sleeve");
        assertIsolation();

        first.agent().kill();
        String reload = "saved=$(nft list table $0); nft delete table $0; echo \"$saved\" | nft -f -";
        first.node().run("sh", "-ec", reload, "bridge fastdp-policy").orFail();
        assertThat(arrivals(free, nearDb)).isEmpty();
        assertThat(arrivals(job, free)).isEmpty();
        awaitArrivals(nearDb, free, ALL);

        annotate();
        first.launch("IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
        awaitArrivals(job, farDb, ALL);
    }

    @Test
    @Thorough
    @Needs(Need.LATEST_RELEASE)
    void rollbackAndUpgradeLoseNoPingOfAnIsolatedPod() throws IOException {
        start("fastdp");
        List<ContinuousPing> pings = new ArrayList<>();
        for (TestPod each : List.of(nearDb, job)) {
            farFree.awaitPing(each, this::logs);
            pings.add(ContinuousPing.start(farFree, each));
        }

        first.agent().stop();
        first.launch(Releases.program(Need.LATEST_RELEASE), "IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
        first.awaitEnforced();
        assertThat(arrivals(free, nearDb)).contains(GROUP);
        first.agent().stop();
        first.launch("IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
        first.awaitEnforced();

        assertThat(arrivals(free, nearDb)).isEmpty();
        pings.forEach(ping -> ping.endWithoutLoss(this::logs));
    }

    private void start(String overlay) throws IOException {
        first.allow("db", "free");
        first.isolate("job", "'policyTypes':['Egress']");
        first.launch("IPALLOC_RANGE6=" + Lab.IPV6_RANGE);
        second.launch("IPALLOC_RANGE6=" + Lab.IPV6_RANGE, "WEAVE_NO_FASTDP=" + (overlay.equals("sleeve") ? "1" : ""));
        for (KubernetesNode each : List.of(first, second)) {
            each.awaitEnforced();
            each.agent().awaitEstablished(overlay, 1);
        }
        free = first.runDualStack("free-0");
        job = first.runDualStack("job-0");
        nearDb = first.runDualStack("db-0");
        farDb = second.runDualStack("db-1");
        farFree = second.runDualStack("free-1");
    }

    private void assertIsolation() {
        awaitArrivals(free, farFree, ALL);
        awaitArrivals(farDb, job, ALL);
        assertThat(arrivals(job, free)).isEmpty();
        assertThat(arrivals(job, farFree)).isEmpty();
        assertThat(arrivals(free, nearDb)).isEmpty();
        assertThat(arrivals(free, farDb)).isEmpty();
        assertThat(arrivals(farFree, nearDb)).isEmpty();

        // ARP and neighbour discovery of the isolated pods work.
        free.awaitPing(farDb, this::logs);
        free.withDerivedIpv6(Lab.IPV6_RANGE).awaitPing(farDb.withDerivedIpv6(Lab.IPV6_RANGE), this::logs);
        farFree.withDerivedIpv6(Lab.IPV6_RANGE).awaitPing(job.withDerivedIpv6(Lab.IPV6_RANGE), this::logs);
    }

    @SuppressWarnings("try") // The member only has to be in the group.
    private void assertToolsNameThePolicy() {
        String remedy = "and multicast and broadcast need the annotation fastdp.io/multicast-enabled=true";
        assertThat(fastdp("policy", "explain", "job-0", GROUP, "5000/udp"))
                .startsWith("blocked")
                .contains("isolated by shop/job, " + remedy);
        assertThat(fastdp("policy", "explain", GROUP, "db-1", "5000/udp"))
                .startsWith("blocked")
                .contains("isolated by shop/db, " + remedy);
        try (var _ = GroupMember.join(farDb, GROUP)) {
            assertThat(fastdp("trace", job.address(), GROUP)).contains("is lost: network policy blocks");
            assertThat(fastdp("trace", free.address(), GROUP)).contains("a network policy blocks it");
        }
        RunningCommand stream =
                job.start("stream", "bash", "-c", "while sleep 0.1; do echo >/dev/udp/" + GROUP + "/5000; done");
        assertThat(fastdp("drops", job.address(), "--time=2s"))
                .contains("shop/job-0 to " + GROUP, "a network policy blocks packets");
        stream.close();
        for (String group : List.of(GROUP, "ff02::1")) {
            String line = "shop/job-0 to " + group + ", egress isolated by shop/job, " + remedy;
            Await.until(line, Lab.COMMAND_LIMIT, this::logs, () -> logs().contains(line));
        }
    }

    /** Sends a neighbour advertisement with an ordinary hop limit, which could leave the link. */
    private void assertNeighbourDiscoveryStaysOnTheLink() {
        String server = farFree.withDerivedIpv6(Lab.IPV6_RANGE).address();
        String send = "printf '\\210\\0\\0\\0tunnel-tunnel-tunnel' | socat -u - 'IP6-SENDTO:[" + server + "]:58'";
        farFree.run(
                        "nft",
                        "add table ip6 lab; add chain ip6 lab in { type filter hook input priority 0; };"
                                + " add rule ip6 lab in icmpv6 type 136 ip6 hoplimit != 255 counter")
                .orFail();

        job.run("sh", "-c", send).orFail();
        awaitArrivals(free, farFree, ALL);

        assertThat(farFree.run("nft", "list", "ruleset").output()).contains("counter packets 0 ");
    }

    private void annotate() {
        first.api()
                .put(
                        "namespaces",
                        KubernetesNode.object(
                                "{'metadata':{'name':'shop','annotations':{'fastdp.io/multicast-enabled':'true'}}}"));
    }

    private void awaitArrivals(TestPod from, TestPod to, List<String> expected) {
        AtomicReference<Set<String>> last = new AtomicReference<>();
        Await.until(expected + " from " + from + " in " + to, Lab.COMMAND_LIMIT, () -> last.get() + logs(), () -> {
            last.set(arrivals(from, to));
            return last.get().equals(Set.copyOf(expected));
        });
    }

    /** Sends one datagram to each of {@link #ALL}, and returns the destinations of those that arrive. */
    private Set<String> arrivals(TestPod from, TestPod to) {
        port++;
        try (DatagramChannel server = first.lab().inside(to.toString(), this::listen)) {
            first.lab().inside(from.toString(), this::sendToAll);
            Await.pause(Duration.ofMillis(300));
            Set<String> arrived = new TreeSet<>();
            ByteBuffer index = ByteBuffer.allocate(1);
            while (server.receive(index.clear()) != null) {
                arrived.add(ALL.get(index.get(0)));
            }
            return arrived;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private DatagramChannel listen() throws IOException {
        DatagramChannel server = DatagramChannel.open().bind(new InetSocketAddress(port));
        server.configureBlocking(false);
        for (String group : List.of(GROUP, "224.0.0.1", "ff15::1234", "ff02::1")) {
            server.join(InetAddresses.forString(group), NetworkInterface.getByName(KubernetesNode.DEVICE));
        }
        return server;
    }

    private boolean sendToAll() throws IOException {
        for (String each : ALL) {
            InetAddress address = InetAddresses.forString(each);
            try (DatagramChannel client = DatagramChannel.open(
                    address instanceof Inet6Address ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET)) {
                client.setOption(StandardSocketOptions.SO_BROADCAST, true);
                client.setOption(
                        StandardSocketOptions.IP_MULTICAST_IF, NetworkInterface.getByName(KubernetesNode.DEVICE));
                client.send(
                        ByteBuffer.wrap(new byte[] {(byte) ALL.indexOf(each)}), new InetSocketAddress(address, port));
            }
        }
        return true;
    }

    private String fastdp(String... command) {
        return first.node().fastdp(command).output().replaceAll("\\s+", " ");
    }

    private String logs() {
        return first.agent().log() + second.agent().log();
    }
}
