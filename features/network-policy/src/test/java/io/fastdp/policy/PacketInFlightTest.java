package io.fastdp.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.PackedKeys;
import io.fastdp.policy.table.PacketFilter;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import io.fastdp.policy.table.TableDiff;
import io.fastdp.policy.testing.RandomObjects;
import io.fastdp.policy.testing.SimulatedCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Packets that are inside the tables while a change is committed (ADR 40). */
class PacketInFlightTest {
    private static final List<String> NAMESPACES = List.of("a", "b");
    private static final List<NftHook> HOOKS = List.of(NftHook.FORWARD, NftHook.OUTPUT);
    private static final int LOCAL_PODS = 4;
    private static final int REMOTE_PODS = 4;
    private static final int STEPS = 150;
    private static final int FLOWS = 40;
    private static final int UDP = 17;

    private final Random random = new Random();
    private final RandomObjects objects = new RandomObjects(random, "10.1.0.", "fd00::");
    private final PolicyState state = new PolicyState(CompilerSettings.of("here"));
    private final SimulatedCluster world = new SimulatedCluster(Map.of(), event -> event.applyTo(state));

    private boolean hasClusterPolicies;

    @BeforeEach
    void addPods() {
        for (Kind kind : Kind.values()) {
            state.listed(kind);
        }
        NAMESPACES.forEach(name -> world.putNamespace(RandomObjects.object("name", name, "labels", Map.of())));
        for (int i = 0; i < LOCAL_PODS + REMOTE_PODS; i++) {
            addPod(NAMESPACES.get(i % 2), "pod" + i, i < LOCAL_PODS ? "here" : "there", "10.1.0." + i, "fd00::" + i);
        }
    }

    private void addPod(String namespace, String name, String node, String... addresses) {
        world.addPod(Map.of(
                "ns",
                namespace,
                "name",
                name,
                "labels",
                Map.of(),
                "ips",
                List.of(addresses),
                "node",
                node,
                "phase",
                "Running"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("slow")
    void orderedRulesKeepTheirVerdictAtEveryMomentOfAChange(int seed) {
        hasClusterPolicies = true;
        state.network(List.of(FilterChains.range("10.1.0.0/24")));
        verdictThatAChangeKeepsHoldsAtEveryMomentOfIt(seed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void verdictThatAChangeKeepsHoldsAtEveryMomentOfIt(int seed) {
        random.setSeed(seed);
        int refused = 0;

        for (int step = 0; step < STEPS; step++) {
            List<Table> before = state.compile().tables();
            change();
            List<Table> after = state.compile().tables();
            List<List<Table>> states = statesBetween(before, after);
            for (int i = 0; i < FLOWS; i++) {
                AttemptedConnection flow = flow();
                NftHook hook = objects.pick(HOOKS);
                boolean allowed = passes(new PacketFilter(before), hook, flow);
                if (allowed == passes(new PacketFilter(after), hook, flow)) {
                    assertThroughout(states, hook, flow, allowed, "seed " + seed + ", step " + step);
                    refused += allowed ? 0 : 1;
                }
            }
        }

        assertThat(refused).isBetween(STEPS, STEPS * (FLOWS - 1));
    }

    /** The node's only isolated pod comes and goes, and with it the base chains for egress. */
    @ParameterizedTest
    @EnumSource(names = {"FORWARD", "OUTPUT"})
    void addressStaysBlockedWhileItChangesBetweenUnknownAndIsolated(NftHook hook) {
        state.network(List.of(FilterChains.range("10.1.0.0/24")));
        state.own(List.of(FilterChains.range("10.1.0.128/25")));
        world.putNamespace(RandomObjects.object("name", "closed", "labels", Map.of()));
        world.putPolicy(Map.of(
                "metadata", Map.of("namespace", "closed", "name", "none"),
                "spec", Map.of("podSelector", Map.of(), "policyTypes", List.of("Egress"))));
        List<Table> without = state.compile().tables();
        addPod("closed", "late", "here", "10.1.0.200");
        List<Table> with = state.compile().tables();
        assertThat(without.get(0).chains()).doesNotContainKey("egress");
        assertThat(TableDiff.withEmptiedHooks(with, without)).isNotEqualTo(without);

        for (List<List<Table>> states : List.of(statesBetween(without, with), statesBetween(with, without))) {
            for (String source : List.of("10.1.0.200", "10.1.0.0")) {
                var flow = new AttemptedConnection(Nodes.address(source), Nodes.address("192.0.2.1"), UDP, 53);
                assertThroughout(states, hook, flow, source.equals("10.1.0.0"), "from " + source);
            }
        }
    }

    private void change() {
        switch (random.nextInt(hasClusterPolicies ? 8 : 6)) {
            case 6, 7 -> world.putPolicy(objects.clusterPolicy(random.nextInt(3)));
            case 0, 1 ->
                world.changePod(objects.pick(world.pods().stream().sorted().toList()), "labels", objects.labels());
            case 2 ->
                world.putNamespace(RandomObjects.object("name", objects.pick(NAMESPACES), "labels", objects.labels()));
            case 3 ->
                world.policies().stream()
                        .sorted()
                        .skip(random.nextInt(6))
                        .findFirst()
                        .ifPresent(world::deletePolicy);
            default -> world.putPolicy(objects.policy(objects.pick(NAMESPACES), "p" + random.nextInt(3)));
        }
    }

    /** Between a pod of this node and one of another, in either direction. */
    private AttemptedConnection flow() {
        String network = random.nextBoolean() ? "10.1.0." : "fd00::";
        String local = network + random.nextInt(LOCAL_PODS);
        String remote = network + (LOCAL_PODS + random.nextInt(REMOTE_PODS));
        boolean egress = random.nextBoolean();
        return new AttemptedConnection(
                Nodes.address(egress ? local : remote),
                Nodes.address(egress ? remote : local),
                random.nextBoolean() ? IpProtocols.TCP : UDP,
                objects.port());
    }

    /** The tables before a change, and after each of its commits. */
    private static List<List<Table>> statesBetween(List<Table> before, List<Table> after) {
        return Stream.of(before, TableDiff.staged(before, after), TableDiff.withEmptiedHooks(before, after), after)
                .distinct()
                .toList();
    }

    private static void assertThroughout(
            List<List<Table>> states, NftHook hook, AttemptedConnection flow, boolean allowed, String when) {
        for (int commit = 1; commit < states.size(); commit++) {
            PacketFilter filter;
            int lookups = 0;
            do {
                filter = new PacketFilter(states.get(commit - 1), states.get(commit), lookups);
                assertThat(passes(filter, hook, flow))
                        .as("%s: %s with commit %d after %d lookups", when, flow, commit, lookups)
                        .isEqualTo(allowed);
                lookups++;
            } while (filter.hasMetCommit());
        }
    }

    private static boolean passes(PacketFilter filter, NftHook hook, AttemptedConnection flow) {
        PacketFilter.Packet first = Nodes.packet(flow)
                .with(Field.CONNECTION_STATE, Nodes.NEW)
                .with(Field.TCP_FLAGS, 2)
                .with(Field.SOURCE_TYPE, 1);
        return filter.refusal(NftFamily.INET, hook, first).isEmpty();
    }

    /** What a packet can see of the tables when it is delayed across several commits, or on an older kernel. */
    enum Gap {
        EMPTY_CHAINS_OF_PODS,
        MISSED_ELEMENTS_OF_MAPS
    }

    @ParameterizedTest
    @EnumSource
    void packetOfAnIsolatedPodIsDroppedAtAGap(Gap gap) {
        for (String namespace : NAMESPACES) {
            world.putPolicy(Map.of(
                    "metadata", Map.of("namespace", namespace, "name", "all"),
                    "spec",
                            Map.of(
                                    "podSelector", Map.of(),
                                    "policyTypes", List.of("Ingress", "Egress"),
                                    "ingress", List.of(Map.of()),
                                    "egress", List.of(Map.of()))));
        }
        Table whole = state.compile().tables().get(0);
        Map<String, Chain> chains = new HashMap<>(whole.chains());
        Map<String, SetSpec> sets = new HashMap<>(whole.sets());
        if (gap == Gap.EMPTY_CHAINS_OF_PODS) {
            chains.keySet().removeIf(name -> name.contains("-of-"));
        } else {
            sets.replaceAll((name, set) ->
                    set.set().verdicts() ? set.with(PackedKeys.of(set.set().keyLength(), List.of())) : set);
        }
        Table seen = new Table(whole.name(), whole.counters(), sets, chains);

        random.setSeed(1);
        for (int i = 0; i < FLOWS; i++) {
            AttemptedConnection flow = flow();
            for (NftHook hook : HOOKS) {
                assertThat(passes(new PacketFilter(List.of(whole)), hook, flow))
                        .as("%s", flow)
                        .isTrue();
                assertThat(passes(new PacketFilter(List.of(seen)), hook, flow))
                        .as("%s", flow)
                        .isFalse();
            }
        }
    }
}
