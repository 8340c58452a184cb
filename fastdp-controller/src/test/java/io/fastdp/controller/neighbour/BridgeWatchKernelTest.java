package io.fastdp.controller.neighbour;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Lists;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.device.DeviceNames;
import io.fastdp.controller.device.TestNode;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.netlink.KernelFeature;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.route.FdbEntry;
import io.fastdp.netlink.route.InterfaceAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.netlink.route.Neighbour;
import io.fastdp.netlink.route.RouteNetlink;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Neighbours and local endpoints on the real kernel. */
class BridgeWatchKernelTest {
    private static final MacAddress REMOTE = MacAddress.parse("0a:58:0a:20:00:63");

    private TestNode node;
    private final LinkedBlockingQueue<AgentEvent> changes = new LinkedBlockingQueue<>();
    private final Semaphore alarms = new Semaphore(0);

    @BeforeEach
    void start() throws IOException {
        node = new TestNode();
    }

    @AfterEach
    void stop() {
        if (node != null) {
            node.close();
        }
    }

    private LocalEndpointWatch watch() throws IOException {
        return watch(node.neighbours());
    }

    private LocalEndpointWatch watch(BridgeNeighbours neighbours) throws IOException {
        return LocalEndpointWatch.start(
                node.kernel(),
                node.link("weave").index(),
                Optional.of(node.link(DeviceNames.ROUTER_PORT).index()),
                changes::add,
                alarms::release,
                neighbours.notifications(),
                port -> {});
    }

    private AgentEvent await(Predicate<AgentEvent> wanted) throws InterruptedException {
        List<AgentEvent> seen = new ArrayList<>();
        while (true) {
            AgentEvent change = changes.poll(30, TimeUnit.SECONDS);
            if (change == null) {
                throw new AssertionError("not seen; seen: " + seen);
            }
            if (wanted.test(change)) {
                return change;
            }
            seen.add(change);
        }
    }

    private static InetAddress ip(String text) throws IOException {
        return InetAddress.getByName(text);
    }

    private Attachment attach(long container, String cidr) throws IOException {
        return node.namespace.call(() -> node.attacher().attach(TestNode.request(container, cidr)));
    }

    @Test
    void neighboursOfIpv4AreKeptWhereIpv6IsDisabled() throws Exception {
        node.namespace.call(() -> Sysctl.write("ipv6/conf/weave/disable_ipv6", 1));
        BridgeNeighbours neighbours = node.neighbours();

        int added = neighbours.converge(List.of(new BridgeEndpoint(REMOTE, Set.of(ip("10.32.0.99"), ip("fd00::99")))));
        int removed = neighbours.converge(List.of());

        assertThat(added).as("forwarding entry and neighbour").isEqualTo(2);
        assertThat(removed).isPositive();
        // The kernel adds an entry for a group when the bridge sends its report of IGMP.
        assertThat(node.route.neighbours().of(node.link("weave").index()))
                .filteredOn(n -> !n.address().isMulticastAddress())
                .isEmpty();
    }

    @Test
    void containersComeAndGo() throws Exception {
        long container = node.container();
        try (LocalEndpointWatch endpoints = watch()) {
            assertThat(endpoints).isNotNull();
            await(AgentEvent.LocalsListed.class::isInstance);

            Attachment attachment = attach(container, "10.32.0.5/12");
            AgentEvent appeared = await(AgentEvent.LocalSeen.class::isInstance);
            node.namespace.call(() -> node.attacher().detach(TestNode.request(container, "10.32.0.5/12")));
            AgentEvent gone = await(AgentEvent.LocalUnseen.class::isInstance);

            assertThat(appeared).isEqualTo(new AgentEvent.LocalSeen(attachment.mac()));
            assertThat(gone).isEqualTo(new AgentEvent.LocalUnseen(attachment.mac()));
        }
    }

    @Test
    void containersThatComeAndGoRaiseNoAlarm() throws Exception {
        long container = node.container();
        try (LocalEndpointWatch endpoints = watch()) {
            assertThat(endpoints).isNotNull();
            await(AgentEvent.LocalsListed.class::isInstance);

            attach(container, "10.32.0.5/12");
            node.namespace.call(() -> node.attacher().detach(TestNode.request(container, "10.32.0.5/12")));
            await(AgentEvent.LocalUnseen.class::isInstance);

            assertThat(alarms.availablePermits()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "link set weave down",
                "link set vethwe-bridge down",
                "link set vethwe-bridge nomaster",
                "link del vethwe-datapath",
                "address flush dev weave"
            })
    void changesThatDisconnectContainersRaiseAnAlarm(String change) throws Exception {
        node.route.addresses().add(new InterfaceAddress(node.link("weave").index(), new IpPrefix(ip("10.32.0.1"), 12)));
        try (LocalEndpointWatch endpoints = watch()) {
            assertThat(endpoints).isNotNull();
            await(AgentEvent.LocalsListed.class::isInstance);

            Process ip = node.namespace.call(() -> new ProcessBuilder(("ip " + change).split(" ")).start());

            assertThat(ip.waitFor()).isZero();
            assertThat(alarms.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
        }
    }

    @Test
    void containersThatExistAtTheStartAreInTheSnapshot() throws Exception {
        Attachment attachment = attach(node.container(), "10.32.0.5/12");
        node.route.addresses().add(new InterfaceAddress(node.link("weave").index(), new IpPrefix(ip("10.32.0.1"), 12)));

        try (LocalEndpointWatch endpoints = watch()) {
            assertThat(endpoints).isNotNull();
            AgentEvent.LocalsListed snapshot =
                    (AgentEvent.LocalsListed) await(AgentEvent.LocalsListed.class::isInstance);

            assertThat(snapshot.macs()).contains(attachment.mac());
            assertThat(snapshot.bridge()).isEqualTo(TestNode.BRIDGE_MAC);
            assertThat(snapshot.addresses()).contains(ip("10.32.0.1"));
        }
    }

    @Test
    void anAddressOfTheBridgeIsReported() throws Exception {
        try (LocalEndpointWatch endpoints = watch()) {
            assertThat(endpoints).isNotNull();
            await(AgentEvent.LocalsListed.class::isInstance);

            node.route
                    .addresses()
                    .add(new InterfaceAddress(node.link("weave").index(), new IpPrefix(ip("10.32.0.1"), 12)));

            AgentEvent change = await(c -> c instanceof AgentEvent.BridgeAddressed a
                    && a.addresses().stream().anyMatch(java.net.Inet4Address.class::isInstance));
            assertThat(((AgentEvent.BridgeAddressed) change).addresses()).contains(ip("10.32.0.1"));
        }
    }

    @Test
    void aRemoteMacThatShowsUpHereHasMoved() throws Exception {
        node.neighbours().converge(List.of(new BridgeEndpoint(REMOTE, Set.of(ip("10.32.0.99")))));
        long container = node.container();
        try (LocalEndpointWatch endpoints = watch()) {
            assertThat(endpoints).isNotNull();
            await(AgentEvent.LocalsListed.class::isInstance);

            attach(container, "10.32.0.99/12");

            assertThat(await(AgentEvent.LocalSeen.class::isInstance)).isEqualTo(new AgentEvent.LocalSeen(REMOTE));
        }
    }

    @Test
    void theBridgeAnswersForRemoteAddresses() throws Exception {
        long container = node.container();
        attach(container, "10.32.0.5/12");
        node.neighbours().converge(List.of(new BridgeEndpoint(REMOTE, Set.of(ip("10.32.0.99")))));

        try (NetworkNamespace inside = NetworkNamespace.ofProcess(container);
                RouteNetlink route = RouteNetlink.open(inside.kernel());
                DatagramSocket socket = inside.call(DatagramSocket::new)) {
            socket.send(new DatagramPacket(new byte[1], 1, ip("10.32.0.99"), 9));

            // Only the bridge can answer, as the router port leads nowhere.
            long deadline = System.nanoTime() + 30_000_000_000L;
            boolean answered = false;
            while (!answered && System.nanoTime() < deadline) {
                answered = route
                        .neighbours()
                        .of(route.links().get("ethwe").orElseThrow().index())
                        .stream()
                        .anyMatch(n -> n.mac().filter(REMOTE::equals).isPresent());
            }
            assertThat(answered).isTrue();
        }
    }

    @Test
    void anEarlierRunsNeighboursAreTakenOver() throws Exception {
        BridgeEndpoint kept = new BridgeEndpoint(REMOTE, Set.of(ip("10.32.0.99")));
        BridgeEndpoint stale = new BridgeEndpoint(MacAddress.parse("0a:58:0a:20:00:64"), Set.of(ip("10.32.0.100")));
        node.neighbours().converge(List.of(kept, stale));

        int steps = node.neighbours().converge(List.of(kept));

        assertThat(steps).isEqualTo(2);
        assertThat(node.route.neighbours().of(node.link("weave").index()))
                .filteredOn(n -> n.protocol() == BridgeNeighbours.PROTOCOL)
                .extracting(Neighbour::address)
                .containsExactly(ip("10.32.0.99"));
        assertThat(node.neighbours().converge(List.of(kept))).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ip neighbour delete 10.32.0.99 dev weave",
                "ip neighbour replace 10.32.0.99 lladdr 02:00:00:00:00:77 dev weave",
                "ip neighbour flush dev weave nud all",
                "ip link set weave down; ip link set weave up",
                "ip link set weave address 02:00:00:00:00:78",
                "bridge fdb delete 0a:58:0a:20:00:63 dev vethwe-bridge master",
                "bridge fdb add 02:00:00:00:00:77 dev vethwe-bridge master static",
                "ip link set vethwe-bridge nomaster; ip link set vethwe-bridge master weave"
            })
    void notificationsShowWhatAnotherProgramHasChanged(String command) throws Exception {
        BridgeNeighbours neighbours = node.neighbours();
        try (LocalEndpointWatch endpoints = watch(neighbours)) {
            assertThat(endpoints).isNotNull();
            await(AgentEvent.LocalsListed.class::isInstance);
            neighbours.converge(List.of(new BridgeEndpoint(REMOTE, Set.of(ip("10.32.0.99"))), endpoint(1)));
            awaitNotifications("192.0.2.1");
            assertThat(neighbours.isIntact()).as("by a dump").isTrue();
            neighbours.change(List.of(endpoint(2)), List.of(endpoint(1)));
            awaitNotifications("192.0.2.2");
            assertThat(neighbours.isIntact()).as("after the agent's changes").isTrue();

            shell(command);
            awaitNotifications("192.0.2.3");

            assertThat(neighbours.isIntact()).isFalse();
        }
    }

    @Test
    void tablesAreReadOnlyIfNotificationsWereMissed() throws Exception {
        BridgeNeighbours neighbours = node.neighbours();
        neighbours.notifications().onSubscribed();
        neighbours.converge(List.of(new BridgeEndpoint(REMOTE, Set.of(ip("10.32.0.99")))));
        assertThat(neighbours.isIntact()).isTrue();
        shell("ip neighbour delete 10.32.0.99 dev weave");
        assertThat(neighbours.isIntact()).isTrue();

        neighbours.notifications().onMissed();

        assertThat(neighbours.isIntact()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAFloodOfOtherProgramsChangesCausesADump(boolean areOwn) throws Exception {
        BridgeNeighbours neighbours = node.neighbours();
        neighbours.notifications().onSubscribed();
        neighbours.converge(List.of(new BridgeEndpoint(REMOTE, Set.of(ip("10.32.0.99")))));
        assertThat(neighbours.isIntact()).isTrue();
        shell("ip neighbour delete 10.32.0.99 dev weave"); // Only a dump can find this.
        List<BridgeEndpoint> many = IntStream.range(0, BridgeNotifications.MAX_FOREIGN_CHANGES + 10)
                .mapToObj(number -> new BridgeEndpoint(MacAddress.of(0x0200_0001_0000L + number), Set.of()))
                .toList();

        LinkIndex port = node.link(DeviceNames.ROUTER_PORT).index();
        if (areOwn) {
            neighbours.change(many, List.of());
        } else {
            node.route.fdb().putAll(Lists.transform(many, each -> FdbEntry.stat(port, each.mac())));
        }
        // The other program's entries are reported as deleted, which agrees with the agent's table.
        node.route.fdb().ofPort(node.link("weave").index(), port).stream()
                .filter(entry -> !entry.mac().equals(REMOTE))
                .forEach(entry -> neighbours.notifications().onEntry(entry, areOwn));

        assertThat(neighbours.isIntact()).isEqualTo(areOwn);
    }

    @Test
    void changedRemoteIsReportedForItsDeviceOnly() throws Exception {
        KernelFeature.VXLAN.require();
        BridgeNeighbours neighbours = node.neighbours();
        try (LocalEndpointWatch endpoints = watch(neighbours)) {
            assertThat(endpoints).isNotNull();
            await(AgentEvent.LocalsListed.class::isInstance);
            shell("for n in 1 2; do ip link add tunnel$n master weave type vxlan id $n dstport 6784; done");
            awaitNotifications("192.0.2.1");
            var _ = neighbours.notifications().takeRemotesChanged();

            shell("bridge fdb append 00:00:00:00:00:00 dev tunnel1 dst 192.0.2.9");
            awaitNotifications("192.0.2.2");

            assertThat(neighbours.notifications().takeRemotesChanged())
                    .accepts(node.link("tunnel1").index())
                    .rejects(node.link("tunnel2").index());
        }
    }

    /** Notifications arrive in order, so the earlier ones have been handled when a new address is reported. */
    private void awaitNotifications(String address) throws Exception {
        InetAddress marker = ip(address);
        shell("ip address add " + address + "/32 dev weave");
        await(event -> event instanceof AgentEvent.BridgeAddressed bridge
                && bridge.addresses().contains(marker));
    }

    private void shell(String command) throws Exception {
        Process process = node.namespace.call(() -> new ProcessBuilder("sh", "-ec", command).start());
        assertThat(process.waitFor()).as(command).isZero();
    }

    @Test
    void foreignEntriesStay() throws Exception {
        MacAddress mac = MacAddress.parse("02:00:00:00:00:77");
        node.route.neighbours().put(Neighbour.permanent(node.link("weave").index(), ip("10.32.0.77"), mac, 4));

        node.neighbours().converge(List.of());

        assertThat(node.route.neighbours().of(node.link("weave").index()))
                .extracting(Neighbour::address)
                .contains(ip("10.32.0.77"));
    }

    @Test
    void tenThousandEndpointsBecomeNeighboursAndForwardingEntries() throws Exception {
        List<BridgeEndpoint> endpoints =
                IntStream.range(0, 10_000).mapToObj(i -> endpoint(i)).toList();
        BridgeNeighbours neighbours = node.neighbours();

        int steps = neighbours.converge(endpoints);
        boolean changed = neighbours.change(List.of(endpoint(10_001)), List.of(endpoint(5)));

        assertThat(steps).isEqualTo(20_000);
        assertThat(changed).isTrue();
        assertThat(node.route.fdb().of(node.link("weave").index()).stream()
                        .filter(FdbEntry::isStatic)
                        .filter(e -> e.vlan().isEmpty()))
                .hasSize(10_000);
    }

    private static BridgeEndpoint endpoint(int i) {
        try {
            return new BridgeEndpoint(MacAddress.of(0x0a58_0a21_0000L + i), Set.of(InetAddress.getByAddress(new byte[] {
                10, 33, (byte) (i >> 8), (byte) i
            })));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
