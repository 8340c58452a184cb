package io.fastdp.netlink.nft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.netlink.Errno;
import io.fastdp.netlink.TestNamespace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes tables of the running kernel, in a network namespace for each test. */
class NftCommitKernelTest {
    private static final int TCP = 6;
    private static final TableName NAME = new TableName(NftFamily.INET, "own");
    private static final TableChanges TABLE = new TableChanges(NAME);
    private static final NftSet PEERS = NftSet.of("peers", FieldType.IPV4_ADDRESS);
    private static final NftSet BLOCKS =
            NftSet.of("blocks", FieldType.IPV6_ADDRESS).ofRanges();
    private static final NftSet NAMED_PORTS =
            NftSet.of("named", FieldType.IPV4_ADDRESS, FieldType.PROTOCOL, FieldType.PORT);
    private static final NftSet PORTS =
            NftSet.of("ports", FieldType.PROTOCOL, FieldType.PORT).ofRanges();
    private static final NftSet PODS = NftSet.of("pods", FieldType.IPV4_ADDRESS).toVerdicts();

    private TestNamespace host;
    private NftNetlink nft;

    @BeforeEach
    void open() throws IOException {
        host = TestNamespace.create();
        nft = host.nftables();
        nft.commit(List.of(TABLE.addTable()));
    }

    @AfterEach
    void close() {
        if (nft != null) {
            nft.close();
            host.close();
        }
    }

    private static FieldValue address(String text) {
        return FieldValue.address(TestNamespace.address(text));
    }

    private static FieldValue port(int protocol, int port) {
        return FieldValue.joined(FieldValue.u8(protocol), FieldValue.be16(port));
    }

    private static List<NftElement> addresses(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> NftElement.of(FieldValue.of((byte) 10, (byte) (i >> 16), (byte) (i >> 8), (byte) i)))
                .toList();
    }

    @Test
    void setsAndTheirElementsAreReadAsTheyWereAdded() throws IOException {
        NftElement pod = NftElement.of(address("10.32.0.2"));
        NftElement named =
                NftElement.of(FieldValue.joined(address("10.32.0.2"), FieldValue.u8(TCP), FieldValue.be16(8080)));
        List<NftElement> blocks = List.of(
                NftElement.range(address("fd00::"), address("fd00::ffff")),
                NftElement.range(address("fd00::1:0"), address("fd00::1:ffff")),
                NftElement.range(address("ff00::"), address("ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff")));
        List<NftElement> ports = List.of(NftElement.range(port(TCP, 80), port(TCP, 90)));
        List<NftElement> verdicts = List.of(
                pod.to(NftVerdict.jump("allowed")),
                NftElement.of(address("10.32.0.3")).to(NftVerdict.DROP));

        nft.commit(List.of(
                TABLE.addSet(PEERS),
                TABLE.addSet(BLOCKS),
                TABLE.addSet(NAMED_PORTS),
                TABLE.addSet(PORTS),
                TABLE.addSet(PODS),
                TABLE.addChain(NftChain.of("allowed")),
                TABLE.addElements(PEERS, List.of(pod)),
                TABLE.addElements(BLOCKS, blocks),
                TABLE.addElements(NAMED_PORTS, List.of(named)),
                TABLE.addElements(PORTS, ports),
                TABLE.addElements(PODS, verdicts)));

        assertThat(nft.sets(NAME)).containsExactlyInAnyOrder(PEERS, BLOCKS, NAMED_PORTS, PORTS, PODS);
        assertThat(nft.elements(NAME, PEERS)).containsExactly(pod);
        assertThat(nft.elements(NAME, BLOCKS)).isEqualTo(blocks);
        assertThat(nft.elements(NAME, NAMED_PORTS)).containsExactly(named);
        assertThat(nft.elements(NAME, PORTS)).isEqualTo(ports);
        assertThat(nft.elements(NAME, PODS)).isEqualTo(verdicts);
        assertThat(host.run("nft", "list", "table", "inet", "own").replaceAll("\\s+", " "))
                .contains("elements = { 10.32.0.2 . tcp . 8080 }")
                .contains("elements = { fd00::/112, fd00::1:0/112, ff00::/8 }")
                .contains("elements = { tcp . 80-90 }")
                .contains("10.32.0.2 : jump allowed")
                .contains("10.32.0.3 : drop");
    }

    @Test
    void elementsAreDeletedOneByOneAndTogether() throws IOException {
        NftElement block = NftElement.range(address("fd00::"), address("fd00::ffff"));
        NftElement other = NftElement.range(address("fd01::"), address("fd01::ffff"));
        NftElement pod = NftElement.of(address("10.32.0.2")).to(NftVerdict.ACCEPT);
        nft.commit(List.of(
                TABLE.addSet(BLOCKS),
                TABLE.addSet(PODS),
                TABLE.addElements(BLOCKS, List.of(block, other)),
                TABLE.addElements(PODS, List.of(pod))));

        nft.commit(List.of(
                TABLE.deleteElements(BLOCKS, List.of(block)),
                TABLE.deleteElements(PODS, List.of(pod)),
                TABLE.addElements(PODS, List.of(pod.to(NftVerdict.DROP)))));
        assertThat(nft.elements(NAME, BLOCKS)).containsExactly(other);
        assertThat(nft.elements(NAME, PODS)).containsExactly(pod.to(NftVerdict.DROP));

        nft.commit(List.of(TABLE.flushSet(BLOCKS.name()), TABLE.deleteSet(PODS.name())));
        assertThat(nft.sets(NAME)).containsExactly(BLOCKS);
        assertThat(nft.elements(NAME, BLOCKS)).isEmpty();
    }

    @Test
    void chainsAndRulesAreReadWithTheWritersOwnIds() throws IOException {
        NftChain base = NftChain.at(NftHook.FORWARD, -10, true, "egress");
        NftChain policy = NftChain.of("policy");
        nft.commit(List.of(
                TABLE.addChain(base),
                TABLE.addChain(policy),
                TABLE.appendRule("policy", NftRule.builder().comment("id 1").accept()),
                TABLE.appendRule("policy", NftRule.builder().comment("für 2").drop()),
                TABLE.appendRule("egress", NftRule.builder().jump("policy"))));

        assertThat(nft.chains(NAME)).containsExactlyInAnyOrder(base, policy);
        assertThat(nft.rules(NAME)).containsOnlyKeys("egress", "policy");
        assertThat(nft.rules(NAME).get("policy")).extracting(NftRule::comment).containsExactly("id 1", "für 2");

        nft.commit(List.of(
                TABLE.flushChain("policy"),
                TABLE.appendRule("policy", NftRule.builder().comment("id 3").accept()),
                TABLE.flushChain("egress"),
                TABLE.addChain(NftChain.at(NftHook.FORWARD, -10, false, "egress"))));
        assertThat(nft.rules(NAME)).containsOnlyKeys("policy");
        assertThat(nft.rules(NAME).get("policy")).extracting(NftRule::comment).containsExactly("id 3");
        assertThat(nft.chains(NAME)).contains(NftChain.at(NftHook.FORWARD, -10, false, "egress"));

        nft.commit(List.of(TABLE.deleteChain("policy")));
        assertThat(nft.chains(NAME)).hasSize(1);
    }

    @Test
    void aRefusalNamesTheChangeAndNothingHappens() {
        List<NftChange> changes = new ArrayList<>();
        changes.add(TABLE.addSet(PEERS));
        changes.add(TABLE.addElements(PEERS, List.of()));
        changes.add(TABLE.addElements(PEERS, addresses(10_000)));
        changes.add(TABLE.appendRule("nowhere", NftRule.builder().drop()));
        changes.add(TABLE.addChain(NftChain.of("late")));

        assertThatThrownBy(() -> nft.commit(changes))
                .isInstanceOfSatisfying(RefusedChangeException.class, e -> {
                    assertThat(e.index()).isEqualTo(3);
                    assertThat(e.errno()).isEqualTo(Errno.ENOENT);
                })
                .hasMessageContaining("append rule to chain nowhere of table inet own (change 4 of 5)");
    }

    @Test
    void moreRefusalsThanTheSocketHoldsStillNameTheFirst() throws IOException {
        List<NftChange> changes = new ArrayList<>(List.of(TABLE.addChain(NftChain.of("one"))));
        IntStream.range(0, 20_000)
                .forEach(i -> changes.add(
                        TABLE.appendRule("nowhere", NftRule.builder().drop())));

        assertThatThrownBy(() -> nft.commit(changes))
                .isInstanceOfSatisfying(
                        RefusedChangeException.class, e -> assertThat(e.index()).isEqualTo(1));

        assertThat(nft.chains(NAME)).isEmpty();
        nft.commit(List.of(TABLE.addChain(NftChain.of("one"))));
        assertThat(nft.chains(NAME)).containsExactly(NftChain.of("one"));
    }

    @Test
    void commitForAnOldGenerationIsRefused() throws IOException {
        int known = nft.generation();
        known = nft.commit(List.of(TABLE.addChain(NftChain.of("one"))), known);
        known = nft.commit(List.of(TABLE.addTable()), known); // changes nothing, so the generation remains
        known = nft.commit(List.of(TABLE.addChain(NftChain.of("two"))), known);
        assertThat(known).isEqualTo(nft.generation());

        host.run("nft", "add", "table", "ip", "foreign");
        int before = known;
        assertThatThrownBy(() -> nft.commit(List.of(TABLE.deleteTable()), before))
                .isInstanceOf(ForeignChangeException.class);

        assertThat(nft.chains(NAME)).hasSize(2);
        nft.commit(List.of(TABLE.deleteTable()), nft.generation());
        assertThat(nft.chains(NAME)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aLargeTableGoesInOneTransaction() throws IOException {
        List<NftChange> changes = new ArrayList<>(List.of(TABLE.addSet(PEERS)));
        changes.add(TABLE.addElements(PEERS, addresses(100_000)));
        IntStream.range(0, 5_000).forEach(i -> changes.add(TABLE.addChain(NftChain.of("chain" + i))));
        IntStream.range(0, 5_000)
                .forEach(i -> changes.add(TABLE.appendRule(
                        "chain" + i,
                        NftRule.builder()
                                .in(PEERS.name(), true, PacketField.IPV4_SOURCE)
                                .accept())));

        nft.commit(changes);

        assertThat(nft.elements(NAME, PEERS)).hasSize(100_000);
        Map<String, List<NftRule>> rules = nft.rules(NAME);
        assertThat(rules).hasSize(5_000);
    }

    @Test
    void oneOfTwoEqualRulesIsDeletedByItsHandle() throws IOException {
        NftRule rule = NftRule.builder().incoming("weave", true).accept();
        nft.commit(List.of(TABLE.addChain(NftChain.of("c")), TABLE.appendRule("c", rule), TABLE.appendRule("c", rule)));
        List<PlacedRule> rules = new ArrayList<>();
        nft.eachRule(NAME, rules::add);

        nft.commit(List.of(TABLE.deleteRule("c", rules.get(0).handle())));

        List<PlacedRule> left = new ArrayList<>();
        nft.eachRule(NAME, left::add);
        assertThat(left)
                .extracting(PlacedRule::handle)
                .containsExactly(rules.get(1).handle());
        assertThat(left.get(0).rule().verdict()).contains(NftVerdict.ACCEPT);
    }
}
