package io.fastdp.netlink.nft;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Applies rules that change packets, sets and connections to packets of the running kernel, in a network namespace. */
class NftStatementsKernelTest {
    private static final TableName NAME = new TableName(NftFamily.INET, "own");
    private static final TableChanges TABLE = new TableChanges(NAME);
    private static final NftChain OUTPUT = NftChain.at(NftHook.OUTPUT, 0, false, "output");
    private static final NftSet PORTS = NftSet.of("ports", FieldType.PORT);

    private TestNamespace host;
    private NftNetlink nft;

    @BeforeEach
    void open() throws IOException {
        host = TestNamespace.create();
        nft = host.nftables();
        nft.commit(List.of(TABLE.addTable(), TABLE.addChain(OUTPUT), TABLE.addCounter("a"), TABLE.addCounter("b")));
    }

    @AfterEach
    void close() {
        if (nft != null) {
            nft.close();
            host.close();
        }
    }

    private void append(NftRule.Builder... rules) throws IOException {
        nft.commit(Arrays.stream(rules)
                .map(rule -> TABLE.appendRule(OUTPUT.name(), rule.goOn()))
                .toList());
    }

    private void send(int... ports) throws IOException {
        for (int port : ports) {
            host.send(TestNamespace.IPV4, 1000, port);
        }
    }

    private Map<String, Long> counted() throws IOException {
        return nft.counters(NAME).stream().collect(Collectors.toMap(NftCounter::name, NftCounter::packets));
    }

    @Test
    void onlyTheMaskedBitsOfTheMarkAreReplacedAndCompared() throws IOException {
        append(
                NftRule.builder().mark(0x11, true),
                NftRule.builder().markBits(0x3, 0x6),
                NftRule.builder()
                        .equal(PacketField.MARK, FieldValue.u32(0x12), true)
                        .masked(PacketField.MARK, FieldValue.u32(0x3), FieldValue.u32(0x2))
                        .count("a"),
                NftRule.builder()
                        .masked(PacketField.MARK, FieldValue.u32(0x3), FieldValue.u32(0x3))
                        .count("b"));

        send(53);

        assertThat(counted()).isEqualTo(Map.of("a", 1L, "b", 0L));
    }

    @Test
    void packetsFillAnExpiringSetUntilItIsFull() throws IOException {
        nft.commit(List.of(TABLE.addExpiringSet(PORTS, Duration.ofHours(1), 2)));
        append(NftRule.builder()
                .renew(PORTS.name(), PacketField.DESTINATION_PORT)
                .count("a"));

        send(1, 2, 3, 1);

        assertThat(nft.elements(NAME, PORTS))
                .containsOnly(NftElement.of(FieldValue.be16(1)), NftElement.of(FieldValue.be16(2)));
        assertThat(counted()).containsEntry("a", 3L);
        assertThat(host.run("nft", "list", "table", "inet", "own")).contains("timeout 1h", "expires ", "update @ports");
    }

    @Test
    void expiringSetKeepsItsElementsWhenItIsAddedAgain() throws IOException {
        nft.commit(List.of(TABLE.addExpiringSet(PORTS, Duration.ofHours(1), 2)));
        append(NftRule.builder().renew(PORTS.name(), PacketField.DESTINATION_PORT));
        send(1);

        nft.commit(List.of(TABLE.addExpiringSet(PORTS, Duration.ofHours(1), 2)));

        assertThat(nft.elements(NAME, PORTS)).hasSize(1);
    }

    @Test
    void mapSelectsTheCounterAndEndsTheRuleWithoutAnElement() throws IOException {
        nft.commit(List.of(
                TABLE.addCounterMap(PORTS),
                TABLE.addCounter("matched"),
                addCounters(Map.of(FieldValue.be16(1), "a", FieldValue.be16(2), "a", FieldValue.be16(3), "b"))));
        append(NftRule.builder()
                .countIn(PORTS.name(), PacketField.DESTINATION_PORT)
                .count("matched"));

        send(1, 2, 3, 4);
        nft.commit(List.of(TABLE.deleteElements(PORTS, List.of(NftElement.of(FieldValue.be16(3))))));
        send(3);

        assertThat(counted()).isEqualTo(Map.of("a", 2L, "b", 1L, "matched", 3L));
    }

    @Test
    void mapTakesTheElementsOfALargeClusterInOneTransaction() throws IOException {
        Map<FieldValue, String> all = new HashMap<>();
        IntStream.rangeClosed(1, 50_000).forEach(port -> all.put(FieldValue.be16(port), "a"));

        nft.commit(List.of(TABLE.addCounterMap(PORTS), addCounters(all)));

        append(NftRule.builder().countIn(PORTS.name(), PacketField.DESTINATION_PORT));
        send(1, 25_000, 50_000, 50_001);
        assertThat(counted()).containsEntry("a", 3L);
    }

    @Test
    void untrackedPacketStartsNoConnection() throws IOException {
        NftChain raw = NftChain.at(NftHook.OUTPUT, -300, false, "raw");
        nft.commit(List.of(
                TABLE.addChain(raw),
                TABLE.appendRule(
                        raw.name(),
                        NftRule.builder()
                                .equal(PacketField.DESTINATION_PORT, FieldValue.be16(1), true)
                                .untracked()
                                .goOn())));
        append(NftRule.builder().isNew(true).count("a"));

        send(1, 1, 2);

        assertThat(counted()).containsEntry("a", 1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keptSourceIsNotTranslatedByALaterChain(boolean ipv6) throws IOException {
        InetAddress own = ipv6 ? TestNamespace.IPV6 : TestNamespace.IPV4;
        String other = ipv6 ? "fd00::9" : "127.0.0.9";
        String family = ipv6 ? "ip6" : "ip";
        host.run(
                "nft",
                "add chain inet own other { type nat hook postrouting priority 100; }; add rule inet own other snat "
                        + family + " to " + other);
        host.run(
                "nft",
                "add chain inet own sent { type filter hook postrouting priority 200; }; add rule inet own sent udp dport 1 "
                        + family + " saddr " + other + " counter name a; add rule inet own sent udp dport 2 " + family
                        + " saddr " + other + " counter name b");
        NftChain keep = NftChain.at(NftHook.POSTROUTING, NftChain.SOURCE_NAT - 1, false, "keep");
        nft.commit(List.of(
                TABLE.addNatChain(keep),
                TABLE.appendRule(
                        keep.name(),
                        NftRule.builder()
                                .equal(PacketField.DESTINATION_PORT, FieldValue.be16(1), true)
                                .keepSource(IpVersion.of(ipv6)))));

        host.send(own, 1000, 1);
        host.send(own, 1000, 2);

        assertThat(counted()).isEqualTo(Map.of("a", 0L, "b", 1L));
    }

    @Test
    void bridgeHandsAReaddressedFrameToTheHost() throws IOException {
        host.run(
                "sh",
                "-ec",
                "ip link add br0 address 02:00:00:00:00:01 up type bridge; ip link add eth0 up type veth peer name port;"
                        + " ip link set port master br0 up; ip addr add 192.0.2.1/24 dev eth0;"
                        + " ip neigh add 192.0.2.2 lladdr 02:00:00:00:00:02 dev eth0");
        TableChanges bridge = new TableChanges(new TableName(NftFamily.BRIDGE, "own"));
        NftChain ports = NftChain.at(NftHook.PREROUTING, -300, false, "ports");
        FieldValue ethernet = FieldValue.of(ByteBuffer.allocate(2)
                .order(ByteOrder.nativeOrder())
                .putShort((short) 1)
                .array());
        nft.commit(List.of(
                bridge.addTable(),
                bridge.addChain(ports),
                bridge.appendRule(
                        ports.name(),
                        NftRule.builder()
                                .equal(PacketField.INCOMING_TYPE, ethernet, true)
                                .equal(PacketField.DESTINATION_PORT, FieldValue.be16(1), true)
                                .toHost(MacAddress.parse("02:00:00:00:00:01"))
                                .accept())));
        host.run(
                "nft",
                "add table netdev seen; add chain netdev seen in { type filter hook ingress device br0 priority 0; };"
                        + " add rule netdev seen in ip daddr 192.0.2.2 meta pkttype host counter");

        try (DatagramChannel socket = host.udp(TestNamespace.address("192.0.2.1"), 1000)) {
            socket.send(ByteBuffer.allocate(4), new InetSocketAddress(TestNamespace.address("192.0.2.2"), 1));
            socket.send(ByteBuffer.allocate(4), new InetSocketAddress(TestNamespace.address("192.0.2.2"), 2));
        }

        assertThat(host.run("nft", "list", "table", "netdev", "seen")).contains("counter packets 1 ");
    }

    private static NftChange addCounters(Map<FieldValue, String> counters) {
        return TABLE.addElements(
                PORTS,
                counters.entrySet().stream()
                        .map(each -> NftElement.of(each.getKey()).toCounter(each.getValue()))
                        .toList());
    }
}
