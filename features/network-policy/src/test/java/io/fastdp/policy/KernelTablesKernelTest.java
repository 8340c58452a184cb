package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.TestNamespace;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.policy.VectorCasesTest.Case;
import io.fastdp.policy.VectorCasesTest.Scene;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Rule;
import io.fastdp.policy.table.RuleEncoder;
import io.fastdp.policy.table.Table;
import io.fastdp.policy.table.TableDiff;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Runs in a network namespace of its own. */
public class KernelTablesKernelTest {
    private NetworkNamespace namespace;
    private KernelTables kernel;

    @BeforeEach
    void open() throws IOException {
        KernelAccess.requireRoot();
        namespace = NetworkNamespace.create();
        kernel = KernelTables.open(namespace.kernel());
    }

    @AfterEach
    void close() {
        if (kernel != null) {
            kernel.close();
            namespace.close();
        }
    }

    private static Scene scene(String world) {
        return new Scene(VectorCasesTest.VECTORS.get("worlds").get(world));
    }

    private static List<Table> tables(Scene scene) {
        return scene.nodes.states().get(0).compile().tables();
    }

    private static void attachAll(Scene scene) {
        int link = 1;
        for (String pod : scene.world.pods()) {
            if (scene.world.isPod(pod) && scene.world.node(pod).equals("n1")) {
                int slash = pod.indexOf('/');
                NamespacedName name = new NamespacedName(pod.substring(0, slash), pod.substring(slash + 1));
                scene.nodes
                        .states()
                        .get(0)
                        .attach(new AttachedContainer(
                                link++,
                                Optional.of(name),
                                "",
                                scene.world.addresses(pod).stream()
                                        .map(Nodes::address)
                                        .toList()));
            }
        }
    }

    /** Writes the tables of all cases one after the other. */
    @Test
    @Tag("slow")
    void kernelAcceptsTheTablesOfAllCases() throws IOException {
        for (Case given : (Iterable<Case>) VectorCasesTest.cases()::iterator) {
            Scene scene = scene(given.json().get("world").asString());
            attachAll(scene);
            for (JsonNode step : given.json().get("steps")) {
                step.get("ops").forEach(op -> scene.world.apply(VectorCasesTest.map(op)));
                List<Table> wanted = tables(scene);

                kernel.write(wanted);

                assertThat(kernel.repair()).as(given + ": the kernel differs").isFalse();
            }
        }
    }

    @Test
    void nextAgentReusesExistingTables() throws IOException {
        Scene scene = scene("grid");
        kernel.write(tables(scene));
        try (NftNetlink nft = NftNetlink.open(namespace.kernel());
                KernelTables next = KernelTables.open(namespace.kernel())) {
            int generation = nft.generation();

            assertThat(next.repair()).isFalse();
            next.write(tables(scene));

            assertThat(nft.generation()).isEqualTo(generation);
        }
    }

    @Test
    void noPacketIsLostWhenAHookGoesAndItsTargetIsRewritten() throws IOException {
        Rule accept = Rule.of(NftVerdict.ACCEPT);
        Chain hook = Chain.at(
                NftHook.INPUT, HookPriority.POLICY_TO_NODE, "input", List.of(Rule.of(NftVerdict.goTo("check"))));
        Table hooked =
                Table.of(PolicyState.FILTER, List.of(), List.of(), List.of(hook, Chain.of("check", List.of(accept))));
        Table unhooked =
                Table.of(PolicyState.FILTER, List.of(), List.of(), List.of(Chain.of("check", List.of(accept, accept))));
        try (TestNamespace host = TestNamespace.create();
                KernelTables tables = KernelTables.open(host.kernel())) {
            host.repeatWithoutLoss(50, () -> {
                tables.write(List.of(hooked));
                tables.write(List.of(unhooked));
            });

            assertThat(tables.chains()).containsExactly("check");
        }
    }

    @Test
    void changesByOtherProgramsAreUndone() throws IOException {
        Scene scene = scene("grid");
        List<Table> wanted = tables(scene);
        kernel.write(wanted);
        try (NftNetlink nft = NftNetlink.open(namespace.kernel())) {
            TableChanges filter = new TableChanges(PolicyState.FILTER);
            for (var foreign : List.of(
                    List.of(filter.deleteTable()),
                    List.of(filter.flushChain("egress-new")),
                    List.of(filter.addChain(NftChain.of("more"))),
                    List.of(filter.flushSet("ingress-pods4")),
                    List.of(
                            filter.flushChain("open"),
                            filter.appendRule("open", NftRule.builder().accept())))) {
                nft.commit(foreign);

                assertThat(kernel.repair()).as(foreign.toString()).isTrue();
                assertThat(kernel.repair()).as(foreign.toString()).isFalse();
            }
        }
    }

    @Test
    void changeOfAMissingTableCreatesItAgain() throws IOException {
        Scene scene = scene("grid");
        kernel.write(tables(scene));
        try (NftNetlink nft = NftNetlink.open(namespace.kernel())) {
            nft.commit(List.of(new TableChanges(PolicyState.FILTER).deleteTable()));
        }
        scene.world.deletePod("x/a");

        kernel.write(tables(scene));

        assertThat(kernel.repair()).isFalse();
    }

    @Test
    void refusedTablesChangeNothing() throws IOException {
        List<Table> good = tables(scene("grid"));
        kernel.write(good);
        Table filter = good.get(0);
        Chain lost = Chain.of("lost", List.of(Rule.of(NftVerdict.jump("missing"))));
        Table bad = Table.of(
                filter.name(),
                filter.counters(),
                filter.sets().values(),
                Stream.concat(filter.chains().values().stream(), Stream.of(lost))
                        .toList());

        assertThatThrownBy(() -> kernel.write(List.of(bad, good.get(1)))).isInstanceOf(RefusedChangeException.class);

        kernel.write(good);
        assertThat(kernel.repair()).isFalse();
    }

    @Test
    void refusedSwitchLeavesNoStagedParts() throws IOException {
        List<Table> good = tables(scene("grid"));
        kernel.write(good);
        Table filter = good.get(0);
        Map<String, Chain> chains = new HashMap<>(filter.chains());
        chains.put("staged", Chain.of("staged", List.of()));
        chains.put("open", Chain.of("open", List.of(Rule.of(NftVerdict.jump("missing")))));
        Table bad = new Table(filter.name(), filter.counters(), filter.sets(), chains);

        assertThatThrownBy(() -> kernel.write(List.of(bad, good.get(1)))).isInstanceOf(RefusedChangeException.class);

        assertThat(kernel.repair()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nextAgentCompletesOrUndoesAChangeThatWasOnlyStaged(boolean completes) throws IOException {
        Scene scene = scene("grid");
        List<Table> before = tables(scene);
        scene.world.putPolicy(Map.of(
                "metadata", Map.of("namespace", "x", "name", "new"),
                "spec",
                        Map.of(
                                "podSelector",
                                Map.of(),
                                "ingress",
                                List.of(Map.of("from", List.of(Map.of("podSelector", Map.of())))))));
        List<Table> after = tables(scene);
        kernel.write(before);
        List<NftChange> staging = TableDiff.between(before, TableDiff.staged(before, after), new RuleEncoder(true));
        assertThat(staging).isNotEmpty();
        try (NftNetlink nft = NftNetlink.open(namespace.kernel());
                KernelTables next = KernelTables.open(namespace.kernel())) {
            nft.commit(staging);

            next.write(completes ? after : before);

            assertThat(next.repair()).isFalse();
        }
    }

    @Test
    void refusedPacketsAreCounted() throws IOException {
        kernel.write(tables(scene("grid")));

        assertThat(kernel.refusals())
                .containsKeys("refuse-ingress", "refuse-egress", "refuse-stray", "refuse-source")
                .allSatisfy((name, packets) -> assertThat(packets).isZero());
    }

    @Test
    void deletedTablesAreGone() throws IOException {
        kernel.write(tables(scene("grid")));

        kernel.delete();

        try (NftNetlink nft = NftNetlink.open(namespace.kernel())) {
            assertThat(nft.chains(PolicyState.FILTER)).isEmpty();
            assertThat(nft.chains(PolicyState.GUARD)).isEmpty();
        }
    }
}
