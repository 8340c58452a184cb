package io.fastdp.netlink.nft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Applies rules to packets that the running kernel sends to itself. */
class NftRuleKernelTest {
    private static final int UDP = 17;
    private static final TableName NAME = new TableName(NftFamily.INET, "own");
    private static final TableChanges TABLE = new TableChanges(NAME);
    private static final NftChain OUTPUT = NftChain.at(NftHook.OUTPUT, 0, false, "output");
    private static final NftSet PORTS = NftSet.of("ports", FieldType.IPV4_ADDRESS, FieldType.PROTOCOL, FieldType.PORT);
    private static final NftSet VERDICTS = NftSet.of("verdicts", FieldType.PORT).toVerdicts();
    private static final FieldValue LOCAL = FieldValue.address(TestNamespace.IPV4);

    private TestNamespace host;
    private NftNetlink nft;

    @BeforeEach
    void open() throws IOException {
        host = TestNamespace.create();
        nft = host.nftables();
        nft.commit(List.of(TABLE.addTable(), TABLE.addChain(OUTPUT)));
    }

    @AfterEach
    void close() {
        if (nft != null) {
            nft.close();
            host.close();
        }
    }

    private Map<String, Long> counted() throws IOException {
        return nft.counters(NAME).stream()
                .filter(each -> each.packets() > 0)
                .collect(Collectors.toMap(NftCounter::name, NftCounter::packets));
    }

    /** Counts the packets that meet a condition, for each condition. */
    private void count(Map<String, UnaryOperator<NftRule.Builder>> conditions) throws IOException {
        List<NftChange> changes = new ArrayList<>();
        conditions.forEach((name, condition) -> {
            changes.add(TABLE.addCounter(name));
            changes.add(TABLE.appendRule(
                    OUTPUT.name(),
                    condition.apply(NftRule.builder()).count().count(name).goOn()));
        });
        nft.commit(changes);
    }

    @Test
    void conditionsMatchTheRightPackets() throws IOException {
        nft.commit(List.of(
                TABLE.addSet(PORTS),
                TABLE.addElements(
                        PORTS,
                        List.of(NftElement.of(FieldValue.joined(LOCAL, FieldValue.u8(UDP), FieldValue.be16(53)))))));
        PacketField[] key = {PacketField.IPV4_DESTINATION, PacketField.PROTOCOL, PacketField.DESTINATION_PORT};
        Map<String, UnaryOperator<NftRule.Builder>> conditions = new LinkedHashMap<>();
        conditions.put("all", rule -> rule);
        conditions.put("ipv4", rule -> rule.equal(PacketField.IP_VERSION, PacketField.IPV4, true));
        conditions.put("ipv6", rule -> rule.equal(PacketField.IP_VERSION, PacketField.IPV6, true));
        conditions.put(
                "from", rule -> rule.equal(PacketField.IPV6_SOURCE, FieldValue.address(TestNamespace.IPV6), true));
        conditions.put(
                "low",
                rule -> rule.between(PacketField.DESTINATION_PORT, FieldValue.be16(1), FieldValue.be16(53), true));
        conditions.put(
                "high",
                rule -> rule.between(PacketField.DESTINATION_PORT, FieldValue.be16(1), FieldValue.be16(53), false));
        conditions.put(
                "listed",
                rule -> rule.equal(PacketField.IP_VERSION, PacketField.IPV4, true)
                        .in(PORTS.name(), true, key));
        conditions.put(
                "unlisted",
                rule -> rule.equal(PacketField.IP_VERSION, PacketField.IPV4, true)
                        .in(PORTS.name(), false, key));
        conditions.put("lo", rule -> rule.equal(PacketField.OUTGOING_NAME, FieldValue.name("lo"), true));
        conditions.put("not lo", rule -> rule.equal(PacketField.OUTGOING_INDEX, FieldValue.u32(1), false));
        conditions.put("limited", rule -> rule.limit(1, 2));
        count(conditions);

        host.send(TestNamespace.IPV4, 1000, 53);
        host.send(TestNamespace.IPV4, 1000, 53);
        host.send(TestNamespace.IPV4, 1000, 54);
        host.send(TestNamespace.IPV6, 1000, 54);

        assertThat(counted()).containsEntry("limited", 2L).containsEntry("all", 4L);
        assertThat(counted())
                .containsOnlyKeys("all", "ipv4", "ipv6", "from", "low", "high", "listed", "unlisted", "lo", "limited");
        assertThat(counted())
                .containsEntry("ipv4", 3L)
                .containsEntry("ipv6", 1L)
                .containsEntry("from", 1L)
                .containsEntry("low", 2L)
                .containsEntry("high", 2L)
                .containsEntry("listed", 2L)
                .containsEntry("unlisted", 1L);
    }

    @Test
    void connectionsHaveAStateAndADirection() throws IOException {
        Map<String, UnaryOperator<NftRule.Builder>> conditions = new LinkedHashMap<>();
        conditions.put("new", rule -> rule.isNew(true));
        conditions.put("established", rule -> rule.established(true));
        conditions.put("invalid", rule -> rule.hasAnyBit(PacketField.CONNECTION_STATE, FieldValue.u32(1)));
        conditions.put("reply", rule -> rule.equal(PacketField.CONNECTION_DIRECTION, FieldValue.u8(1), true));
        conditions.put("answered", rule -> rule.anyBit(PacketField.CONNECTION_STATUS, FieldValue.u32(2), true));
        conditions.put("own", rule -> rule.equal(PacketField.DESTINATION_TYPE, FieldValue.u32(2), true));
        conditions.put("foreign", rule -> rule.equal(PacketField.SOURCE_TYPE, FieldValue.u32(2), false));
        count(conditions);

        try (DatagramChannel client = host.udp(TestNamespace.IPV4, 1000);
                DatagramChannel server = host.udp(TestNamespace.IPV4, 53)) {
            client.send(ByteBuffer.allocate(4), server.getLocalAddress());
            server.send(ByteBuffer.allocate(4), client.getLocalAddress());
        }

        assertThat(counted())
                .containsOnly(
                        Map.entry("new", 1L),
                        Map.entry("established", 1L),
                        Map.entry("reply", 1L),
                        Map.entry("answered", 1L),
                        Map.entry("own", 2L));
    }

    @Test
    void bitsOfTheMarkAreSetAndTested() throws IOException {
        FieldValue bit = FieldValue.u32(0x100);
        nft.commit(List.of(
                TABLE.appendRule("output", NftRule.builder().mark(0x101, true).goOn()),
                TABLE.appendRule("output", NftRule.builder().mark(1, false).goOn())));
        Map<String, UnaryOperator<NftRule.Builder>> conditions = new LinkedHashMap<>();
        conditions.put("set", rule -> rule.anyBit(PacketField.MARK, bit, true));
        conditions.put("clear", rule -> rule.anyBit(PacketField.MARK, bit, false));
        conditions.put("whole", rule -> rule.equal(PacketField.MARK, bit, true));
        count(conditions);

        host.send(TestNamespace.IPV4, 1000, 53);

        assertThat(counted()).containsOnlyKeys("set", "whole");
    }

    @Test
    void aMapDecidesAndWithoutAnElementTheNextRule() throws IOException {
        nft.commit(List.of(
                TABLE.addSet(VERDICTS),
                TABLE.addChain(NftChain.of("gone")),
                TABLE.addCounter("gone"),
                TABLE.addCounter("behind"),
                TABLE.appendRule("gone", NftRule.builder().count("gone").goOn()),
                TABLE.addElements(
                        VERDICTS,
                        List.of(
                                NftElement.of(FieldValue.be16(1)).to(NftVerdict.DROP),
                                NftElement.of(FieldValue.be16(2)).to(NftVerdict.ACCEPT),
                                NftElement.of(FieldValue.be16(3)).to(NftVerdict.jump("gone")),
                                NftElement.of(FieldValue.be16(4)).to(NftVerdict.goTo("gone")))),
                TABLE.appendRule(
                        "output", NftRule.builder().verdictFrom(VERDICTS.name(), PacketField.DESTINATION_PORT)),
                TABLE.appendRule("output", NftRule.builder().count("behind").drop())));

        assertThatThrownBy(() -> host.send(TestNamespace.IPV4, 1000, 1)).hasMessageContaining("not permitted");
        assertThat(counted()).isEmpty();
        host.send(TestNamespace.IPV4, 1000, 2);
        assertThat(counted()).isEmpty();
        assertThatThrownBy(() -> host.send(TestNamespace.IPV4, 1000, 3)).hasMessageContaining("not permitted");
        assertThat(counted()).containsOnly(Map.entry("gone", 1L), Map.entry("behind", 1L));
        host.send(TestNamespace.IPV4, 1000, 4);
        assertThat(counted()).containsOnly(Map.entry("gone", 2L), Map.entry("behind", 1L));
        assertThatThrownBy(() -> host.send(TestNamespace.IPV4, 1000, 5)).hasMessageContaining("not permitted");
        assertThat(counted()).containsEntry("behind", 2L);
    }

    @Test
    void tablesForBridgesRefuseRouteLookups() throws IOException {
        TableChanges bridge = new TableChanges(new TableName(NftFamily.BRIDGE, "own"));
        NftChain ports = NftChain.at(NftHook.PREROUTING, -300, false, "ports");
        NftSet pairs = NftSet.of("pairs", FieldType.INTERFACE_NAME, FieldType.IPV4_ADDRESS);
        nft.commit(List.of(
                bridge.addTable(),
                bridge.addSet(pairs),
                bridge.addElements(
                        pairs, List.of(NftElement.of(FieldValue.joined(FieldValue.name("vethwepl1"), LOCAL)))),
                bridge.addChain(ports),
                bridge.appendRule(
                        "ports",
                        NftRule.builder()
                                .equal(PacketField.ETHER_TYPE, FieldValue.be16(0x0806), true)
                                .in(pairs.name(), false, PacketField.INCOMING_NAME, PacketField.network(14, 4))
                                .drop())));

        assertThat(host.run("nft", "list", "table", "bridge", "own"))
                .contains("elements = { \"vethwepl1\" . 127.0.0.1 }")
                .contains("iifname . arp saddr ip != @pairs drop");
        assertThatThrownBy(() -> nft.commit(List.of(bridge.appendRule(
                        "ports",
                        NftRule.builder()
                                .equal(PacketField.SOURCE_TYPE, FieldValue.u32(2), true)
                                .drop()))))
                .isInstanceOfSatisfying(
                        RefusedChangeException.class, e -> assertThat(e.errno()).isNotEqualTo(Errno.EPERM));
    }
}
