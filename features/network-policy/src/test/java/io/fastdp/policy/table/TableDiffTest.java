package io.fastdp.policy.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TableDiffTest {
    private static final TableName ID = new TableName(NftFamily.INET, "t");
    private static final RuleEncoder RULES = new RuleEncoder(true);

    private static Table table(List<SetSpec> sets, List<Chain> chains) {
        return Table.of(ID, List.of(), sets, chains);
    }

    private static SetSpec ports(String name, Integer... ports) {
        return SetSpec.of(name, List.of(ports).stream().map(FieldValue::be16).toList(), FieldType.PORT);
    }

    private static Chain accepting(String name, String set) {
        return Chain.of(name, List.of(Rule.of(NftVerdict.ACCEPT, Match.in(set, Field.DESTINATION_PORT))));
    }

    private static List<String> between(List<Table> have, List<Table> want) {
        return TableDiff.between(have, want, RULES).stream()
                .map(NftChange::toString)
                .toList();
    }

    @Test
    void equalTablesNeedNoChanges() {
        Table one = table(List.of(ports("a", 1)), List.of(accepting("c", "a")));
        Table same = table(List.of(ports("a", 1)), List.of(accepting("c", "a")));

        assertThat(between(List.of(one), List.of(same))).isEmpty();
    }

    @Test
    void onlyChangedElementsAreTouched() {
        List<SetSpec> more = List.of(ports("b", 1, 2, 3, 4, 5, 6, 7, 8));
        List<SetSpec> before = new ArrayList<>(more);
        before.add(ports("a", 1, 2, 3));
        List<SetSpec> after = new ArrayList<>(more);
        after.add(ports("a", 2, 3, 4));

        List<NftChange> changes =
                TableDiff.between(List.of(table(before, List.of())), List.of(table(after, List.of())), RULES);

        TableChanges make = new TableChanges(ID);
        NftSet set = ports("a").set();
        assertThat(changes)
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactly(
                        make.deleteElements(set, List.of(NftElement.of(FieldValue.be16(1)))),
                        make.addElements(set, List.of(NftElement.of(FieldValue.be16(4)))));
    }

    @Test
    void tableIsChangedInPlaceHoweverMuchDiffers() {
        Table before = table(List.of(ports("a", 1, 2, 3, 4)), List.of());
        Table after = table(List.of(ports("a", 5, 6, 7, 8)), List.of());

        assertThat(between(List.of(before), List.of(after)))
                .containsExactly(
                        "delete 4 elements of set a of table inet t", "add 4 elements of set a of table inet t");
    }

    @Test
    void stagingAddsOnlyPartsThatNoPacketReaches() {
        Table before = table(List.of(ports("a", 1)), List.of(accepting("old", "a"), accepting("both", "a")));
        Table after = table(
                List.of(ports("a", 2), ports("b", 3)),
                List.of(
                        accepting("new", "b"),
                        accepting("both", "b"),
                        Chain.at(NftHook.FORWARD, HookPriority.POLICY_INGRESS, "base", List.of())));

        assertThat(TableDiff.staged(List.of(before), List.of(after)))
                .containsExactly(table(
                        List.of(ports("a", 1), ports("b", 3)),
                        List.of(accepting("old", "a"), accepting("both", "a"), accepting("new", "b"))));
    }

    @Test
    void partOfAnotherKindReplacesTheTable() {
        Chain jumped = Chain.of("c", List.of());
        Chain entered = Chain.at(NftHook.FORWARD, HookPriority.POLICY_INGRESS, "c", List.of());

        assertThat(between(List.of(table(List.of(), List.of(jumped))), List.of(table(List.of(), List.of(entered)))))
                .contains("delete table inet t");
    }

    @Test
    void tableThatIsNotWantedIsDeleted() {
        assertThat(between(List.of(table(List.of(), List.of())), List.of())).containsExactly("delete table inet t");
    }

    /** The real kernel refuses steps that refer to missing parts, or delete parts in use. */
    @Test
    void anyTableBecomesAnyOther() throws IOException {
        KernelAccess.requireRoot();
        Random random = new Random(3);
        try (NetworkNamespace namespace = NetworkNamespace.create();
                NftNetlink nft = NftNetlink.open(namespace.kernel())) {
            List<Table> have = List.of();
            for (int i = 0; i < 500; i++) {
                Table want = random(random);

                List<Table> staged = TableDiff.staged(have, List.of(want));
                nft.commit(TableDiff.between(have, staged, RULES));
                nft.commit(TableDiff.between(staged, List.of(want), RULES));

                assertHolds(nft, want, "seed 3, round " + i);
                have = List.of(want);
            }
        }
    }

    private static void assertHolds(NftNetlink nft, Table want, String round) throws IOException {
        assertThat(nft.chains(ID))
                .as(round)
                .containsExactlyInAnyOrderElementsOf(
                        want.chains().values().stream().map(Chain::chain).toList());
        Map<String, List<NftRule>> rules = nft.rules(ID);
        want.chains()
                .forEach((name, chain) -> assertThat(rules.getOrDefault(name, List.of()))
                        .as(round)
                        .map(NftRule::comment)
                        .isEqualTo(
                                chain.rules().stream().map(RuleEncoder::comment).toList()));
        assertThat(nft.sets(ID))
                .as(round)
                .containsExactlyInAnyOrderElementsOf(
                        want.sets().values().stream().map(SetSpec::set).toList());
        for (SetSpec set : want.sets().values()) {
            List<NftElement> elements = nft.elements(ID, set.set());
            assertThat(elements)
                    .as(round)
                    .map(NftElement::first)
                    .isEqualTo(set.keys().toList());
            assertThat(elements.stream()
                            .flatMap(each -> each.verdict().stream())
                            .toList())
                    .as(round)
                    .isEqualTo(set.verdicts());
        }
    }

    private static Table random(Random random) {
        List<SetSpec> sets = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            if (random.nextInt(4) > 0) {
                Integer[] some = random.ints(random.nextInt(20), 0, 30)
                        .distinct()
                        .boxed()
                        .toArray(Integer[]::new);
                sets.add(ports("s" + i, some));
            }
        }
        List<Chain> chains = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            if (random.nextInt(4) > 0) {
                List<Rule> rules = new ArrayList<>();
                for (int rule = random.nextInt(4); rule > 0; rule--) {
                    rules.add(
                            chains.isEmpty() || sets.isEmpty() || random.nextBoolean()
                                    ? Rule.of(NftVerdict.DROP)
                                    : Rule.of(
                                            NftVerdict.jump(chains.get(random.nextInt(chains.size()))
                                                    .name()),
                                            Match.in(
                                                    sets.get(random.nextInt(sets.size()))
                                                            .name(),
                                                    Field.DESTINATION_PORT)));
                }
                chains.add(Chain.of("c" + i, rules));
            }
        }
        TreeMap<FieldValue, NftVerdict> verdicts = new TreeMap<>();
        for (Chain chain : chains) {
            verdicts.put(
                    FieldValue.be16(random.nextInt(5)),
                    random.nextBoolean() ? NftVerdict.DROP : NftVerdict.goTo(chain.name()));
        }
        sets.add(SetSpec.ofMap("map", verdicts, FieldType.PORT));
        return table(sets, chains);
    }
}
