package io.fastdp.direct.path;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.direct.path.Probe.Digests;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.LinkIndex;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the planners of three nodes. Claims and digests reach a node only when the test delivers them. */
class DirectEndpointSelectorTest {
    private final List<Node> nodes = List.of(new Node(0xa), new Node(0xb), new Node(0xc));
    private final Node a = nodes.get(0);
    private final Node b = nodes.get(1);
    private final Node c = nodes.get(2);

    private Duration now = Duration.ZERO;
    private long version;

    private final class Node {
        final PeerName name;
        final MacAddress card;
        final PathId path;
        final List<EndpointClaim> made = new ArrayList<>();
        final Map<PathId, Agreement> agreed = new HashMap<>();
        final Map<PathId, Digests> proven = new HashMap<>();
        DirectEndpointSelector planner;
        EndpointTable table = EndpointTable.EMPTY;
        AddressPlan plan = AddressPlan.EMPTY;

        Node(int number) {
            name = PeerName.of(number);
            card = MacAddress.of(number << 16);
            path = new PathId(name, false);
            planner = new DirectEndpointSelector(name, SimulatedSegment.RANGES, Map.of(), Duration.ZERO);
        }

        /** Claims a MAC address, or withdraws the claim if there are no IP addresses. */
        void claim(long mac, String... addresses) {
            ImmutableSet<InetAddress> all =
                    Arrays.stream(addresses).map(InetAddresses::forString).collect(ImmutableSet.toImmutableSet());
            made.add(new EndpointClaim(name, MacAddress.of(mac), ++version, !all.isEmpty(), all));
            learn(this);
        }

        void learn(Node other) {
            EndpointClaims claims = table.claims().merge(other.made).claims();
            table = new EndpointTable(
                    claims,
                    table.remote().with(claims, name),
                    table.announcing(),
                    table.departed(),
                    table.local(),
                    table.yielded());
            update();
        }

        void agree(Node other) {
            agreed.put(
                    other.path,
                    new Agreement(new Segment(new LinkIndex(2), "eth0", card), other.card, ip("10.47.0.1")));
        }

        void hear(Node other) {
            proven.put(other.path, other.planner.digests(name));
            update();
        }

        void update() {
            plan = planner.update(table, agreed, proven, now);
        }

        Map<InetAddress, MacAddress> receiversAt(Node other) {
            return plan.receivers().getOrDefault(other.path, ImmutableMap.of());
        }

        List<Node> others() {
            return nodes.stream().filter(other -> !other.equals(this)).toList();
        }
    }

    private static InetAddress ip(String text) {
        return InetAddresses.forString(text);
    }

    private void settle() {
        nodes.forEach(node -> node.others().forEach(node::learn));
        nodes.forEach(node -> node.others().forEach(node::hear));
    }

    @BeforeEach
    void connect() {
        nodes.forEach(node -> node.others().forEach(node::agree));
        a.claim(1, "10.32.0.1", "fd00::a20:1");
        b.claim(2, "10.32.0.2", "fd00::a20:2");
        settle();
    }

    @Test
    void settledNodesSendToEachOthersContainersOfThePathsVersion() {
        assertThat(a.plan.senders()).containsOnlyKeys(ip("10.32.0.1"), ip("fd00::a20:1"));
        assertThat(a.receiversAt(b)).containsOnly(Map.entry(ip("10.32.0.2"), MacAddress.of(2)));
        assertThat(a.plan.sources()).containsEntry(b.card, b.plan.locals());
        assertThat(a.planner.outdated()).isEmpty();
    }

    /** The value was computed with sha256sum. */
    @Test
    void digestIsFixed() {
        c.claim(0x02aabbccddeeL, "10.32.0.3");

        assertThat(c.planner.digests(a.name).ofSender()).isEqualTo(0x0fff9370a4468f6dL);
    }

    @Test
    void newContainerSendsOnlyWhenAllPeersExpectIt() {
        a.claim(3, "10.32.0.3");
        b.learn(a);
        a.hear(b);
        assertThat(a.plan.senders()).containsOnlyKeys(ip("10.32.0.1"), ip("fd00::a20:1"));
        assertThat(a.planner.outdated()).containsExactly(c.path);

        c.learn(a);
        a.hear(c);

        assertThat(a.plan.senders()).containsKey(ip("10.32.0.3"));
    }

    @Test
    void peerWhosePathHasFailedHoldsNoContainerBackAndMustCatchUp() {
        a.claim(3, "10.32.0.3");
        b.learn(a);
        a.proven.remove(c.path);
        a.hear(b);
        assertThat(a.plan.senders()).containsKey(ip("10.32.0.3"));

        a.hear(c);

        assertThat(a.plan.receivers()).containsOnlyKeys(b.path);
    }

    @Test
    void newContainerReceivesOnlyWhenItsNodeExpectsThat() {
        b.claim(3, "10.32.0.3");
        a.learn(b);
        assertThat(a.receiversAt(b)).containsOnlyKeys(ip("10.32.0.2"));

        a.hear(b);

        assertThat(a.receiversAt(b)).containsOnlyKeys(ip("10.32.0.2"), ip("10.32.0.3"));
    }

    @Test
    void movedContainerIsNoReceiverOnTheNodeThatStillClaimsIt() {
        c.claim(2, "10.32.0.2");

        settle();

        assertThat(a.receiversAt(b)).isEmpty();
        assertThat(a.receiversAt(c)).containsOnlyKeys(ip("10.32.0.2"));
    }

    @Test
    void hostsSharedAddressesAndOtherRangesKeepTheTunnel() {
        c.claim(c.name.value(), "10.32.0.9");
        c.claim(3, "10.32.0.3", "192.168.0.3");
        c.claim(4, "10.32.0.3", "10.32.0.4");

        settle();

        assertThat(c.plan.senders()).containsOnlyKeys(ip("10.32.0.4"));
        assertThat(a.receiversAt(c)).containsOnlyKeys(ip("10.32.0.4"));
        assertThat(a.plan.sources().get(c.card))
                .as("a host masquerades with its address")
                .containsKey(ip("10.32.0.9"));
    }

    @Test
    void sourcesOutlastTheirAgreementAndTheAgent() {
        a.planner = new DirectEndpointSelector(a.name, SimulatedSegment.RANGES, a.plan.sources(), now);
        a.proven.clear();
        a.agreed.remove(b.path);
        a.update();
        now = now.plusSeconds(10);
        a.agreed.clear();
        a.update();
        assertThat(a.plan.sources()).containsOnlyKeys(b.card, c.card);
        assertThat(a.planner.isCurrent(a.table, now)).isTrue();

        now = DirectPaths.ACCEPT_LEASE;
        assertThat(a.planner.isCurrent(a.table, now)).isFalse();
        a.update();

        assertThat(a.plan.sources()).containsOnlyKeys(c.card);
    }

    @Test
    void noNodeSendsWhatItsPeerWouldDropWhateverTheOrderOfMessages() {
        Random random = new Random(1);
        int checked = 0;
        for (int step = 0; step < 2000; step++) {
            Node node = nodes.get(random.nextInt(3));
            Node other = node.others().get(random.nextInt(2));
            switch (random.nextInt(20)) {
                case 0 -> node.claim(100 + step, "10.33." + step / 256 + "." + step % 256);
                case 1 -> node.proven.remove(other.path);
                case 2, 3, 4, 5, 6, 7, 8, 9 -> node.learn(other);
                default -> node.hear(other);
            }
            node.update();
            for (Node peer : node.others()) {
                if (!node.receiversAt(peer).isEmpty() && !node.plan.senders().isEmpty()) {
                    assertThat(peer.plan.locals()).containsAllEntriesOf(node.receiversAt(peer));
                    assertThat(peer.plan.sources().get(node.card)).containsAllEntriesOf(node.plan.senders());
                    checked++;
                }
            }
        }
        assertThat(checked).isGreaterThan(1000);
    }
}
