package io.fastdp.policy;

import static io.fastdp.policy.model.Trees.policy;
import static io.fastdp.policy.model.Trees.tree;
import static io.fastdp.policy.testing.StateFeeder.feed;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.policy.PolicyState.Desired;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.Chain;
import io.fastdp.policy.table.Field;
import io.fastdp.policy.table.PacketFilter;
import io.fastdp.policy.table.PacketFilter.Packet;
import io.fastdp.policy.table.Ranges.Range;
import io.fastdp.policy.table.RuleAction;
import io.fastdp.policy.table.RuleEncoder;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.TableDiff;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the policy compiler on one node, "here", with pods of the namespace "shop". */
class PolicyStateTest {
    private static final CompilerSettings SETTINGS = CompilerSettings.of("here");
    private static final InetAddress WEB = address("10.1.0.1");
    private static final InetAddress CLIENT = address("10.2.0.1");
    private static final InetAddress OTHER = address("10.2.0.2");

    private final PolicyState state = new PolicyState(SETTINGS);

    private static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    private static Map<String, Object> pod(String name, String uid, String node, String labels, InetAddress address) {
        return tree(
                "{'metadata': {'namespace': 'shop', 'name': '" + name + "', 'uid': '" + uid + "', 'labels': " + labels
                        + "}, 'spec': {'nodeName': '" + node + "'}, 'status': {'phase': 'Running', 'podIP': '"
                        + address.getHostAddress() + "'}}");
    }

    private void listAll() {
        for (Kind kind : Kind.values()) {
            state.listed(kind);
        }
    }

    private void addShop() {
        feed(state, Kind.NAMESPACE, tree("{'metadata': {'name': 'shop'}}"));
        feed(state, Kind.POD, pod("web", "1", "here", "{'app': 'web'}", WEB));
        feed(state, Kind.POD, pod("client", "2", "there", "{'app': 'client'}", CLIENT));
        listAll();
    }

    private static Packet syn(InetAddress source, InetAddress destination) {
        return Nodes.packet(new AttemptedConnection(source, destination, 6, 80))
                .with(Field.CONNECTION_STATE, Nodes.NEW)
                .with(Field.TCP_FLAGS, 2);
    }

    private static Optional<String> refusal(Desired desired, InetAddress source, InetAddress destination) {
        return new PacketFilter(desired.tables()).refusal(NftFamily.INET, NftHook.FORWARD, syn(source, destination));
    }

    private static final String FROM_CLIENTS = "{'podSelector': {'matchLabels': {'app': 'web'}},"
            + " 'ingress': [{'from': [{'podSelector': {'matchLabels': {'app': 'client'}}}]}]}";

    @Test
    void everythingIsClosedUntilAllKindsAreListed() {
        feed(state, Kind.POD, pod("web", "1", "here", "{}", WEB));
        state.listed(Kind.POD);

        assertThat(state.isComplete()).isFalse();
        assertThat(refusal(state.compile(), CLIENT, WEB)).contains("ingress of an unknown pod");

        listAll();

        assertThat(state.isComplete()).isTrue();
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();
    }

    @Test
    void podThatIsGoneLosesItsLabelsAheadOfTheWatchAndMayReturnAfterItsDeletion() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        NamespacedName name = new NamespacedName("shop", "client");
        Map<String, Object> client = pod("client", "2", "elsewhere", "{'app': 'client'}", CLIENT);
        state.podIsGone(name, "an earlier uid");
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();

        state.podIsGone(name, "2");
        feed(state, Kind.POD, client);
        assertThat(refusal(state.compile(), CLIENT, WEB)).isPresent();

        // A static pod returns with the same uid.
        state.deleted(Kind.POD, name);
        feed(state, Kind.POD, client);
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();
    }

    @Test
    void fixedAddressLosesItsLabelsWhenItsNodeAnnouncesAnotherPod() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        state.fixedAddresses(Map.of(CLIENT, Set.of("2")));
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();

        state.fixedAddresses(Map.of(CLIENT, Set.of("3")));
        assertThat(refusal(state.compile(), CLIENT, WEB)).isPresent();

        feed(state, Kind.POD, pod("heir", "3", "elsewhere", "{'app': 'client'}", CLIENT));
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();
    }

    @Test
    void containerIsClosedUntilItsPodIsListed() {
        addShop();
        NamespacedName late = new NamespacedName("shop", "late");
        state.attach(new AttachedContainer(7, Optional.of(late), "3", List.of(OTHER)));
        assertThat(refusal(state.compile(), OTHER, CLIENT))
                .as("there is no policy that could isolate it")
                .isEmpty();

        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));

        assertThat(refusal(state.compile(), OTHER, CLIENT)).contains("egress of an unknown pod");
        assertThat(refusal(state.compile(), CLIENT, OTHER)).contains("ingress of an unknown pod");
        assertThat(state.evaluator()
                        .explain(new AttemptedConnection(CLIENT, OTHER, 6, 80))
                        .ingress()
                        .reason())
                .isEqualTo(ConnectionVerdict.Reason.UNKNOWN_POD);

        // The API server lists a pod's address long after its container got it.
        feed(
                state,
                Kind.POD,
                tree("{'metadata': {'namespace': 'shop', 'name': 'late', 'uid': '3'}, 'spec': {'nodeName': 'here'}}"));

        assertThat(refusal(state.compile(), OTHER, CLIENT)).isEmpty();
    }

    @Test
    void containerDoesNotGetTheLabelsOfAnEarlierPodWithTheSameName() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        NamespacedName client = new NamespacedName("shop", "client");
        state.attach(new AttachedContainer(7, Optional.of(client), "next", List.of(OTHER)));

        assertThat(refusal(state.compile(), OTHER, WEB)).isPresent();
    }

    @Test
    void floatingAddressHasItsHoldersPoliciesUnlessAnotherPodHasIt() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        InetAddress outside = address("192.0.2.1");
        state.attach(new AttachedContainer(
                7, Optional.of(new NamespacedName("shop", "web")), "1", List.of(WEB, OTHER), Set.of(OTHER)));
        assertThat(refusal(state.compile(), outside, OTHER)).isPresent();

        feed(state, Kind.POD, pod("other", "3", "there", "{'app': 'client'}", OTHER));

        assertThat(refusal(state.compile(), outside, OTHER)).isEmpty();
        assertThat(refusal(state.compile(), OTHER, WEB)).isEmpty();

        feed(state, Kind.POD, pod("other", "3", "there", "{'app': 'client'}", address("10.2.0.3")));

        assertThat(refusal(state.compile(), outside, OTHER)).isPresent();
    }

    @Test
    void containerWithoutPodIsNotIsolated() {
        addShop();
        state.own(List.of(Range.of(AddressParser.prefix("10.2.0.0/16").orElseThrow())));
        state.attach(new AttachedContainer(7, Optional.empty(), "", List.of(OTHER)));

        assertThat(refusal(state.compile(), OTHER, CLIENT)).isEmpty();
        assertThat(refusal(state.compile(), CLIENT, OTHER)).isEmpty();
    }

    @Test
    void freeAddressesOfTheNodeAreClosedButForPodsElsewhere() {
        addShop();
        state.own(List.of(Range.of(AddressParser.prefix("10.2.0.0/16").orElseThrow())));

        assertThat(refusal(state.compile(), OTHER, WEB)).contains("egress of an unknown pod");
        assertThat(refusal(state.compile(), WEB, OTHER)).contains("ingress of an unknown pod");
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();
    }

    @Test
    void freeAddressOfTheNodeMaySendMulticast() {
        addShop();
        state.own(List.of(FilterChains.range("10.2.0.0/16")));

        assertThat(refusal(state.compile(), OTHER, address("224.0.0.22"))).isEmpty();
    }

    private List<String> baseChains() {
        return state.compile().tables().get(0).chains().values().stream()
                .filter(chain -> chain.chain().base().isPresent())
                .map(Chain::name)
                .toList();
    }

    @Test
    void egressHasBaseChainsOnlyWhileAPolicySelectsALocalPod() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("client", "{'podSelector': {'matchLabels': {'app': 'client'}}}"));
        assertThat(baseChains()).containsExactlyInAnyOrder("ingress", "ingress-ipvs");

        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        assertThat(baseChains()).containsExactlyInAnyOrder("egress", "egress-ipvs", "ingress", "ingress-ipvs");

        state.deleted(Kind.NETWORK_POLICY, new NamespacedName("shop", "web"));
        assertThat(baseChains()).containsExactlyInAnyOrder("ingress", "ingress-ipvs");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheHostsOwnConnectionsCarryTheLabel(boolean hasIsolatedPod) {
        addShop();
        state.network(List.of(FilterChains.range("10.0.0.0/8")));
        feed(
                state,
                Kind.NETWORK_POLICY,
                policy("web", hasIsolatedPod ? FROM_CLIENTS : FROM_CLIENTS.replace("web", "db")));
        PacketFilter filter = new PacketFilter(state.compile().tables());

        Packet own = syn(address("10.1.0.254"), CLIENT).with(Field.SOURCE_TYPE, Field.OWN_ADDRESS);
        assertThat(filter.refusal(NftFamily.INET, NftHook.OUTPUT, own)).isEmpty();
        assertThat(own.isLabelled()).isTrue();
        for (NftHook hook : List.of(NftHook.FORWARD, NftHook.OUTPUT)) {
            // A SYN is established if conntrack still has an earlier connection between its ports.
            for (int connection : List.of(Nodes.NEW, Field.ESTABLISHED)) {
                Packet forged = syn(WEB, CLIENT)
                        .with(Field.CONNECTION_STATE, connection)
                        .with(Field.IPV4_SERVICE, RuleAction.LABEL);
                assertThat(filter.refusal(NftFamily.INET, hook, forged)).isEmpty();
                assertThat(forged.isLabelled())
                        .as("%s, state %d", hook, connection)
                        .isFalse();
            }
        }
    }

    @Test
    void addressOfTwoPodsBelongsToTheLatest() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();

        feed(state, Kind.POD, pod("heir", "3", "there", "{'app': 'heir'}", CLIENT));
        Desired both = state.compile();

        assertThat(refusal(both, CLIENT, WEB)).contains("ingress");
        assertThat(both.released()).containsExactly(CLIENT);

        state.deleted(Kind.POD, new NamespacedName("shop", "client"));

        assertThat(refusal(state.compile(), CLIENT, WEB)).contains("ingress");
    }

    @Test
    void lateUpdateOfATerminatingPodDoesNotReclaimItsAddress() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        feed(state, Kind.POD, pod("heir", "3", "there", "{'app': 'heir'}", CLIENT));
        feed(state, Kind.POD, pod("client", "2", "there", "{'app': 'client', 'more': 'x'}", CLIENT));

        assertThat(refusal(state.compile(), CLIENT, WEB)).contains("ingress");
    }

    @Test
    void podOfAnUnknownNamespaceIsNoPeer() {
        feed(state, Kind.POD, pod("web", "1", "here", "{'app': 'web'}", WEB));
        feed(state, Kind.POD, pod("client", "2", "there", "{'app': 'client'}", CLIENT));
        feed(
                state,
                Kind.NETWORK_POLICY,
                policy(
                        "web",
                        "{'ingress': [{'from': [{'namespaceSelector': {'matchExpressions':"
                                + " [{'key': 'closed', 'operator': 'DoesNotExist'}]}}]}]}"));
        listAll();

        assertThat(refusal(state.compile(), CLIENT, WEB)).isPresent();

        feed(state, Kind.NAMESPACE, tree("{'metadata': {'name': 'shop'}}"));

        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();
    }

    @Test
    void podsOfARefusedPolicyAreClosed() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));

        Desired without = state.compile(Set.of(new NamespacedName("shop", "web")));

        assertThat(refusal(without, CLIENT, WEB)).contains("ingress");
        assertThat(refusal(without, WEB, CLIENT)).isEmpty();
        assertThat(refusal(state.compile(), CLIENT, WEB)).isEmpty();
    }

    @Test
    void changeOfAPodOnAnotherNodeChangesOneElement() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        Desired before = state.compile();

        feed(state, Kind.POD, pod("more", "4", "there", "{'app': 'client'}", OTHER));
        Desired after = state.compile();

        List<NftElement> other = List.of(NftElement.of(FieldValue.address(OTHER)));
        List<NftChange> addsOtherToASet = after.tables().stream()
                .flatMap(table -> table.sets().values().stream()
                        .map(SetSpec::set)
                        .filter(set -> !set.ranges() && !set.verdicts())
                        .map(set -> new TableChanges(table.name()).addElements(set, other)))
                .toList();
        assertThat(TableDiff.between(before.tables(), after.tables(), new RuleEncoder(true)))
                .singleElement()
                .usingRecursiveComparison()
                .isIn(addsOtherToASet);
    }

    @Test
    void objectsWithoutEffectOnThisNodeChangeNothing() {
        addShop();
        Desired before = state.compile();

        feed(state, Kind.NETWORK_POLICY, policy("client", "{'podSelector': {'matchLabels': {'app': 'client'}}}"));
        feed(state, Kind.POD, pod("more", "4", "there", "{'app': 'client'}", OTHER));

        assertThat(TableDiff.between(before.tables(), state.compile().tables(), new RuleEncoder(true)))
                .isEmpty();
    }

    @Test
    void equalContentGetsEqualNamesInTheNextAgent() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        PolicyState next = new PolicyState(SETTINGS);
        feed(next, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        feed(next, Kind.POD, pod("client", "2", "there", "{'app': 'client'}", CLIENT));
        feed(next, Kind.POD, pod("web", "1", "here", "{'app': 'web'}", WEB));
        feed(next, Kind.NAMESPACE, tree("{'metadata': {'name': 'shop'}}"));
        for (Kind kind : Kind.values()) {
            next.listed(kind);
        }

        assertThat(next.compile().tables()).isEqualTo(state.compile().tables());
    }

    @Test
    void problemsOfPoliciesAreReported() {
        feed(state, Kind.NETWORK_POLICY, policy("web", "{'ingress': [{'ports': [{'protocol': 'ICMP'}]}]}"));

        assertThat(state.problems())
                .singleElement()
                .satisfies(problem -> assertThat(problem.policy()).isEqualTo(new NamespacedName("shop", "web")));
    }

    private void addLauncher(String uid, String node, String instance) {
        feed(
                state,
                Kind.POD,
                pod("vm-" + uid, uid, node, "{'app': 'client', 'kubevirt.io/created-by': '" + instance + "'}", OTHER));
    }

    @Test
    void launchersOfOneGuestAreOneHolder() {
        addShop();
        feed(state, Kind.NETWORK_POLICY, policy("web", FROM_CLIENTS));
        NamespacedName source = new NamespacedName("shop", "vm-3");
        addLauncher("3", "here", "one");
        state.attach(new AttachedContainer(7, Optional.of(source), "3", List.of(OTHER)));
        List<Runnable> steps = List.of(
                () -> state.fixedAddresses(Map.of(OTHER, Set.of("3", "4"))),
                () -> addLauncher("4", "there", "one"),
                () -> state.deleted(Kind.POD, source),
                () -> state.detach(7),
                () -> addLauncher("5", "elsewhere", "one"));

        for (Runnable step : steps) {
            step.run();
            Desired desired = state.compile();
            assertThat(desired.released()).isEmpty();
            assertThat(refusal(desired, OTHER, WEB)).isEmpty();
        }

        addLauncher("6", "there", "two");
        state.fixedAddresses(Map.of(OTHER, Set.of("6")));
        assertThat(state.compile().released()).containsExactly(OTHER);
    }
}
