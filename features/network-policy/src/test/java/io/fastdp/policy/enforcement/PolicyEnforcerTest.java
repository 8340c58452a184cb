package io.fastdp.policy.enforcement;

import static io.fastdp.policy.enforcement.Objects.allow;
import static io.fastdp.policy.enforcement.Objects.namespace;
import static io.fastdp.policy.enforcement.Objects.object;
import static io.fastdp.policy.enforcement.Objects.pod;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fastdp.base.json.JsonField;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.MulticastMode;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.conntrack.ConntrackCleaner;
import io.fastdp.policy.conntrack.ForbiddenConnectionTerminator;
import io.fastdp.policy.enforcement.ContainerBridgePort.PodId;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PolicyEnforcerTest {
    private static final String NODE = "n1";
    private static final Duration LONG = Duration.ofSeconds(3);

    private final FakeHost host = new FakeHost(protocol -> {
        throw new AssertionError("no kernel here");
    });
    private final Tables tables = new Tables();
    private PolicyOptions options = PolicyOptions.DEFAULTS;
    private boolean isTracking = true;
    private long now;
    private final List<AttemptedConnection> connections = new ArrayList<>();
    private PolicyEnforcer enforcer = enforcer();

    private final class Connections implements ConntrackCleaner {
        @Override
        public void end(Collection<InetAddress> released) {
            released.forEach(address -> host.note("connections of " + address.getHostAddress()));
        }

        @Override
        public int endAll(Predicate<AttemptedConnection> which) throws NetlinkException {
            if (!isTracking) {
                throw new NetlinkException("list tracked connections", Errno.EINVAL);
            }
            int before = connections.size();
            connections.removeIf(which);
            return before - connections.size();
        }
    }

    private final class Tables implements PolicyTables {
        List<Table> written = List.of();
        /** Chains that the kernel refuses. */
        Predicate<String> refused = chain -> false;

        Optional<String> missingFeature = Optional.empty();
        int attempts;

        @Override
        public Optional<String> missingFeature() {
            return missingFeature;
        }

        @Override
        public void write(List<Table> wanted) throws NetlinkException {
            attempts++;
            if (wanted.get(0).chains().keySet().stream().anyMatch(refused)) {
                throw refusal();
            }
            host.note("tables written");
            written = wanted;
        }

        @Override
        public void update(Collection<SetSpec> sets) {
            host.note("sets updated");
        }

        @Override
        public List<SetSpec> sets(String prefix) {
            return List.of();
        }

        @Override
        public List<String> chains() {
            return List.of();
        }

        @Override
        public boolean probeQueues() {
            return false;
        }

        @Override
        public boolean repair() {
            host.note("tables repaired");
            return true;
        }

        @Override
        public Map<String, Long> refusals() {
            return Map.of();
        }

        @Override
        public void delete() {
            host.note("tables deleted");
            written = List.of();
        }

        @Override
        public int portId() {
            return 7;
        }

        @Override
        public void close() {}

        /** The verdict for connections to an address; empty if the table has no entry for it. */
        Optional<NftVerdict> ingress(String address) {
            SetSpec map = written.get(0).sets().get("ingress-pods4");
            int place = map.keys().toList().indexOf(FieldValue.address(Cidr.parseAddress(address)));
            return place < 0 ? Optional.empty() : Optional.of(map.verdicts().get(place));
        }
    }

    private PolicyEnforcer enforcer() {
        PolicyState state = new PolicyState(new CompilerSettings(NODE, options.multicast(), true));
        return new PolicyEnforcer(
                state,
                host,
                tables,
                new TableWriter(state, tables, new Connections(), () -> Duration.ofNanos(now)),
                new ForbiddenConnectionTerminator(new Connections(), options.strict(), () -> Duration.ofNanos(now)),
                new NameLearner(
                        state,
                        tables,
                        host.asPolicyHost().kernel(),
                        Runnable::run,
                        Set.of(),
                        () -> Duration.ofNanos(now)),
                new NpcHandover(host, Runnable::run),
                new PolicyErrorReporter(
                        NODE,
                        warning -> host.note("event on " + warning.object().name()),
                        Runnable::run,
                        () -> Duration.ofNanos(now)));
    }

    private void listed(Kind... kinds) throws IOException {
        for (Kind kind : kinds) {
            enforcer.listed(kind);
        }
        sync();
    }

    private void sync() throws IOException {
        enforcer.sync();
        enforcer.check();
        enforcer.sync();
    }

    private void put(Kind kind, Map<String, Object> object) {
        PolicyWatches.parse(kind, ClusterObject.of(JsonField.root(object))).accept(enforcer);
    }

    /** A pod without policies, and one that only {@code web} reaches. */
    private void cluster() throws IOException {
        put(Kind.NETWORK_POLICY, allow("db", "db", "web"));
        listed(Kind.NETWORK_POLICY, Kind.CLUSTER_POLICY);
        put(Kind.NAMESPACE, namespace("shop"));
        put(Kind.POD, pod("web-0", NODE, "web", "10.32.0.2", "main"));
        put(Kind.POD, pod("db-0", NODE, "db", "10.32.0.3", "main"));
    }

    @BeforeEach
    void know() {
        enforcer.knowsController(false);
        enforcer.containersListed();
        enforcer.watches().nodesListed();
    }

    @Test
    void tablesStayAsTheyAreUntilAllIsListed() throws IOException {
        cluster();
        listed(Kind.NAMESPACE);
        assertThat(host.events).isEmpty();
        assertThat(status().obstacle())
                .hasValueSatisfying(why -> assertThat(why).contains("pod list"));

        listed(Kind.POD);

        assertThat(host.events)
                .containsExactly("tables written", "rules lead past other controllers", "leftovers removed");
        assertThat(tables.ingress("10.32.0.2")).contains(NftVerdict.ACCEPT);
        assertThat(tables.ingress("10.32.0.3"))
                .hasValueSatisfying(verdict -> assertThat(verdict).isNotEqualTo(NftVerdict.ACCEPT));
        assertThat(status().obstacle()).isEmpty();
        assertThat(status().summary()).isEqualTo("in force");
    }

    @Test
    void tablesStayAsTheyAreUntilNodesAreListed() throws IOException {
        enforcer = enforcer();
        enforcer.knowsController(false);
        enforcer.containersListed();
        cluster();
        listed(Kind.NAMESPACE, Kind.POD);
        assertThat(host.events).isEmpty();
        assertThat(status().summary()).isEqualTo("waiting for the API server: node list");

        enforcer.watches().nodesListed();
        sync();

        assertThat(host.events).startsWith("tables written");
    }

    @Test
    void inheritedRulesAboutNodesStayWhileNodesCannotBeListed() throws IOException {
        enforcer = enforcer();
        enforcer.inherit(new InheritedRules(List.of("ingress/shop/db/0a1b"), false, true, Set.of()));
        enforcer.containersListed();
        cluster();

        enforcer.watches().nodesFailed("503");
        listed(Kind.NAMESPACE, Kind.POD);

        assertThat(host.events).isEmpty();
        assertThat(status().problems()).anyMatch(line -> line.endsWith("refreshed: NetworkPolicy shop/db"));
    }

    private PolicyStatus status() {
        return enforcer.status().build("", 0, 0, Map.of(), Map.of(), Map.of());
    }

    @Test
    void clusterWithoutPoliciesCostsNothing() throws IOException {
        listed(Kind.NETWORK_POLICY, Kind.CLUSTER_POLICY);

        assertThat(enforcer.needsPods()).isFalse();
        assertThat(host.events).containsExactly("tables deleted", "rules lead past other controllers");
        assertThat(enforcer.mayStart(7, Duration.ZERO)).isTrue();

        put(Kind.NETWORK_POLICY, allow("db", "db", "web"));
        sync();

        assertThat(enforcer.needsPods()).isTrue();
        assertThat(enforcer.mayStart(7, Duration.ZERO)).isFalse();
    }

    /** Users may ask for the effect of a first policy. */
    @Test
    void questionsAreAnsweredWithoutAnyPolicies() throws IOException {
        listed(Kind.NETWORK_POLICY, Kind.CLUSTER_POLICY);

        assertThat(enforcer.evaluator().isComplete()).isFalse();
        assertThat(enforcer.needsSync()).isTrue();
        sync();
        assertThat(enforcer.needsPods()).isTrue();
        put(Kind.POD, pod("db-0", NODE, "db", "10.32.0.3", "main"));
        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(enforcer.evaluator().isComplete()).isTrue();
        assertThat(enforcer.evaluator().pods(any -> true)).hasSize(1);
        assertThat(host.events).doesNotContain("tables written");
        assertThat(status().summary()).isEqualTo("the cluster has none");
    }

    @Test
    void multicastsAreForbiddenAlsoWhereThereAreNoPolicies() throws IOException {
        options = new PolicyOptions(MulticastMode.FORBIDDEN, false, Set.of());
        enforcer = enforcer();
        know();

        listed(Kind.NETWORK_POLICY, Kind.CLUSTER_POLICY);
        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(tables.written).extracting(Table::name).contains(PolicyState.GUARD);
    }

    @Test
    void remainsOfAControllerAreRemovedWithoutAnyPolicies() throws IOException {
        enforcer.knowsController(true);
        listed(Kind.NETWORK_POLICY, Kind.CLUSTER_POLICY);
        assertThat(enforcer.needsPods()).isTrue();
        assertThat(host.events).isEmpty();

        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(host.events).endsWith("leftovers removed");
    }

    @Test
    void controllerThatRunsStaysInChargeUntilItsPodIsGone() throws IOException {
        cluster();
        put(Kind.POD, pod("weave-net-x", NODE, "net", "", "weave-npc"));
        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(host.events).containsExactly("rules lead to another controller", "tables deleted");
        assertThat(status().summary()).isEqualTo("enforced by weave-npc of pod shop/weave-net-x");
        assertThat(status().obstacle()).isEmpty();
        assertThat(enforcer.mayStart(7, Duration.ZERO)).isTrue();

        host.events.clear();
        enforcer.deleted(Kind.POD, new NamespacedName("shop", "weave-net-x"));
        sync();

        assertThat(host.events)
                .containsExactly("tables written", "rules lead past other controllers", "leftovers removed");
    }

    @Test
    void aControllerOfAnotherNodeIsIgnored() throws IOException {
        cluster();
        put(Kind.POD, pod("weave-net-x", "n2", "net", "", "weave-npc"));
        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(status().summary()).isEqualTo("in force");
    }

    @Test
    void newPodBeginsWhenItsPoliciesAreInForce() throws IOException {
        cluster();
        listed(Kind.POD, Kind.NAMESPACE);

        enforcer.containersChanged(
                List.of(FakeHost.container(7, "10.32.0.9", Optional.of(new PodId("shop", "db-1", "uid-db-1")))));
        assertThat(enforcer.mayStart(7, Duration.ZERO)).isFalse();
        sync();
        assertThat(enforcer.mayStart(7, Duration.ZERO)).as("unknown").isFalse();
        assertThat(enforcer.mayStart(7, LONG)).as("closed").isTrue();
        assertThat(tables.ingress("10.32.0.9")).contains(NftVerdict.goTo("refuse-unknown-ingress"));

        put(Kind.POD, pod("db-1", NODE, "db", "", "main"));
        sync();

        assertThat(enforcer.mayStart(7, Duration.ZERO)).isTrue();
        assertThat(tables.ingress("10.32.0.9")).isEqualTo(tables.ingress("10.32.0.3"));
    }

    /** After a restart the device's alias contains only the uid, or nothing if an earlier release attached it. */
    @Test
    void containersOfAnEarlierAgentAreTheirPods() throws IOException {
        cluster();
        enforcer.containersChanged(List.of(
                FakeHost.container(7, "10.32.0.9", Optional.of(new PodId("", "", "uid-db-1"))),
                FakeHost.container(8, "10.32.0.10", Optional.empty())));
        put(Kind.POD, pod("db-1", NODE, "db", "", "main"));

        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(tables.ingress("10.32.0.9")).isEqualTo(tables.ingress("10.32.0.3"));
        assertThat(tables.ingress("10.32.0.10")).as("attached by hand").contains(NftVerdict.ACCEPT);
    }

    /** The API server has a copy with another uid, which contains the node's uid of the pod. */
    @Test
    void staticPodBeginsAtOnceWithItsPolicies() throws IOException {
        cluster();
        listed(Kind.POD, Kind.NAMESPACE);
        put(
                Kind.POD,
                object("{'metadata':{'namespace':'shop','name':'db-n1','uid':'of-the-copy','labels':{'app':'db'},"
                        + "'annotations':{'kubernetes.io/config.mirror':'of-the-file'}},'spec':{'nodeName':'" + NODE
                        + "','containers':[{'name':'main'}]},'status':{'phase':'Pending'}}"));

        enforcer.containersChanged(
                List.of(FakeHost.container(7, "10.32.0.9", Optional.of(new PodId("shop", "db-n1", "of-the-file")))));
        sync();

        assertThat(enforcer.mayStart(7, Duration.ZERO)).isTrue();
        assertThat(tables.ingress("10.32.0.9")).isEqualTo(tables.ingress("10.32.0.3"));
    }

    @Test
    void connectionsEndWithThePodThatHadTheAddress() throws IOException {
        cluster();
        listed(Kind.POD, Kind.NAMESPACE);
        host.events.clear();

        enforcer.deleted(Kind.POD, new NamespacedName("shop", "db-0"));
        sync();

        assertThat(host.events).containsExactly("tables written", "connections of 10.32.0.3");
    }

    @Test
    void forbiddenConnectionsEndInStrictMode() throws IOException {
        options = new PolicyOptions(MulticastMode.BY_POLICY, true, Set.of());
        enforcer = enforcer();
        know();
        cluster();
        put(Kind.POD, pod("db-9", "n2", "db", "10.32.9.3", "main"));
        listed(Kind.POD, Kind.NAMESPACE);
        AttemptedConnection allowed = tcp("10.32.0.2", "10.32.0.3");
        AttemptedConnection byService = tcp("192.0.2.1", "10.32.9.3"); // its own node sees another address
        connections.addAll(List.of(allowed, tcp("10.32.0.9", "10.32.0.3"), byService, tcp("192.0.2.1", "192.0.2.2")));
        put(Kind.POD, pod("other-0", NODE, "other", "10.32.0.9", "main"));

        sync();

        assertThat(connections).hasSize(3).contains(allowed, byService);

        connections.add(tcp("10.32.0.9", "10.32.0.3"));
        enforcer.containersChanged(List.of());
        sync();
        assertThat(connections).as("after the periodic scan").hasSize(3);
    }

    @Test
    void policiesAreEnforcedWithoutConnectionTracking() throws IOException {
        options = new PolicyOptions(MulticastMode.BY_POLICY, true, Set.of());
        isTracking = false;
        enforcer = enforcer();
        know();
        cluster();

        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(status().summary()).isEqualTo("in force");
        assertThat(enforcer.needsSync()).isFalse();

        connections.add(tcp("10.32.0.9", "10.32.0.3"));
        isTracking = true;
        pass(Duration.ofMinutes(1));

        assertThat(connections).as("ended when the kernel lists them").isEmpty();
    }

    /** As the kernel refuses a batch when memory is short. */
    private static RefusedChangeException refusal() {
        NftChange change = new TableChanges(PolicyState.FILTER).addTable();
        return new RefusedChangeException(List.of(change), 0, new NetlinkException("change nftables", Errno.ENOMEM));
    }

    private void pass(Duration time) throws IOException {
        now += time.toNanos();
        sync();
    }

    @Test
    void policyThatTheKernelRefusedIsTriedAgain() throws IOException {
        tables.refused = chain -> chain.startsWith("ingress/shop/db/");
        cluster();
        put(Kind.NETWORK_POLICY, allow("web", "web", "db"));
        listed(Kind.POD, Kind.NAMESPACE);
        assertThat(tables.ingress("10.32.0.3")).contains(NftVerdict.goTo("refuse-ingress"));
        Optional<NftVerdict> web = tables.ingress("10.32.0.2");
        int attempts = tables.attempts;

        pass(Duration.ofMinutes(1));
        assertThat(tables.attempts).as("one more, without a search").isEqualTo(attempts + 1);
        pass(Duration.ofSeconds(1));
        assertThat(tables.attempts).as("not yet again").isEqualTo(attempts + 1);
        assertThat(tables.ingress("10.32.0.2")).isEqualTo(web);

        tables.refused = chain -> false;
        pass(Duration.ofMinutes(6));

        assertThat(tables.ingress("10.32.0.3"))
                .hasValueSatisfying(verdict -> assertThat(verdict).isNotEqualTo(NftVerdict.goTo("refuse-ingress")));
        assertThat(status().problems()).isEmpty();
    }

    @Test
    void noPolicyIsSoughtWhereTheKernelTakesNoTablesAtAll() throws IOException {
        tables.refused = chain -> true;
        put(Kind.NETWORK_POLICY, allow("db", "db", "web"));
        for (int i = 0; i < 100; i++) {
            put(Kind.NETWORK_POLICY, allow("p" + i, "web", "db"));
        }
        put(Kind.NAMESPACE, namespace("shop"));
        put(Kind.POD, pod("web-0", NODE, "web", "10.32.0.2", "main"));
        for (Kind kind : Kind.values()) {
            enforcer.listed(kind);
        }

        assertThatThrownBy(enforcer::sync).isInstanceOf(RefusedChangeException.class);

        assertThat(tables.attempts).isEqualTo(2);
    }

    @Test
    void addressesOfOtherNodesAreFollowed() throws IOException {
        cluster();
        listed(Kind.POD, Kind.NAMESPACE);
        InetAddress bridge = Cidr.parseAddress("10.48.0.1");
        enforcer.node("n2", Map.of(), List.of(), List.of(Cidr.parseAddress("192.0.2.2")));
        host.addBridge("10.48.0.1", "n2");
        host.events.clear();

        pass(Duration.ofSeconds(1));

        assertThat(host.events).contains("tables written");
        assertThat(enforcer.evaluator().nodeAt(bridge)).contains("n2");

        enforcer.node("n2", Map.of(), List.of(), List.of());
        pass(Duration.ofSeconds(1));

        assertThat(enforcer.evaluator().nodeAt(bridge)).isEmpty();
    }

    @Test
    void policiesThatTheKernelCannotEnforceAreReportedOnce() throws IOException {
        tables.missingFeature = Optional.of("no nftables");
        cluster();
        listed(Kind.POD, Kind.NAMESPACE);
        pass(Duration.ofMinutes(1));
        pass(Duration.ofMinutes(1));

        assertThat(host.events.stream().filter("event on db"::equals)).hasSize(1);
        assertThat(status().obstacle()).contains("network policies: no nftables");
        host.events.clear();

        tables.missingFeature = Optional.empty();
        pass(Duration.ofMinutes(1));

        assertThat(host.events).as("which it can by now").contains("tables written");
        assertThat(status().obstacle()).isEmpty();
    }

    private static AttemptedConnection tcp(String from, String to) {
        return new AttemptedConnection(Cidr.parseAddress(from), Cidr.parseAddress(to), 6, 5432);
    }

    @Test
    void anIsolatedPodCannotStartWithoutAPacketFilter() throws IOException {
        host.filterNothing("frames pass no filter");
        cluster();
        enforcer.containersChanged(List.of(
                FakeHost.container(7, "10.32.0.2", Optional.of(new PodId("shop", "web-0", "uid-web-0"))),
                FakeHost.container(8, "10.32.0.3", Optional.of(new PodId("shop", "db-0", "uid-db-0")))));
        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(enforcer.mayStart(7, Duration.ZERO)).isTrue();
        assertThatThrownBy(() -> enforcer.mayStart(8, Duration.ZERO))
                .hasMessageContainingAll("shop/db", "frames pass no filter");
        assertThat(status().obstacle()).contains("network policies: frames pass no filter");

        enforcer.deleted(Kind.NETWORK_POLICY, new NamespacedName("shop", "db"));
        sync();

        assertThat(enforcer.mayStart(8, Duration.ZERO)).isTrue();
        assertThat(status().obstacle()).isEmpty();
    }

    @Test
    void policyThatCannotBeReadClosesItsNamespace() throws IOException {
        cluster();
        listed(Kind.POD, Kind.NAMESPACE);

        enforcer.unreadable(Kind.NETWORK_POLICY, new NamespacedName("shop", "huge"), "it is too large");
        sync();

        assertThat(tables.ingress("10.32.0.2")).contains(NftVerdict.goTo("refuse-ingress"));
        assertThat(status().problems()).anyMatch(trouble -> trouble.contains("shop/huge"));
    }

    private void denyNodes() {
        put(
                Kind.CLUSTER_POLICY,
                object("{'metadata':{'name':'nodes'},'spec':{'tier':'Admin','priority':1,'subject':{'namespaces':{}},"
                        + "'egress':[{'action':'Deny','to':[{'nodes':{}}]}]}}"));
    }

    @Test
    void policyThatSelectsNodesWaitsForTheirList() throws IOException {
        enforcer = enforcer();
        denyNodes();
        enforcer.containersListed();
        enforcer.watches().nodesFailed("503");
        for (Kind kind : Kind.values()) {
            enforcer.listed(kind);
        }
        enforcer.sync();
        assertThat(tables.written).as("the previous agent's tables stay").isEmpty();

        enforcer.watches().nodesListed();
        enforcer.sync();

        assertThat(tables.written).isNotEmpty();
    }

    @Test
    void tablesStayAsTheyAreUntilBothKindsOfPoliciesAreListed() throws IOException {
        enforcer.watches().failed(Kind.CLUSTER_POLICY, "503");
        listed(Kind.NETWORK_POLICY);

        assertThat(host.events).isEmpty();
        assertThat(status().summary()).isEqualTo("waiting for the API server: policy list (503)");
    }

    @Test
    void clusterPolicyThatCannotBeReadIsReportedWithTheReason() throws IOException {
        cluster();
        enforcer.unreadable(Kind.CLUSTER_POLICY, NamespacedName.ofCluster("huge"), "it is too large");
        listed(Kind.POD, Kind.NAMESPACE);

        assertThat(status().summary()).isEqualTo("in force");
        assertThat(status().problems())
                .anyMatch(line ->
                        line.contains("ClusterNetworkPolicy huge, spec: cannot be read, since it is too large"));
    }

    @Test
    void onlyAnEventThatChangesSomethingNeedsASync() throws IOException {
        cluster();
        listed(Kind.POD, Kind.NAMESPACE);

        put(Kind.POD, pod("web-0", NODE, "web", "10.32.0.2", "main"));
        assertThat(enforcer.needsSync()).isFalse();

        enforcer.state().podIsGone(new NamespacedName("shop", "web-0"), "uid-web-0");
        assertThat(enforcer.needsSync()).isTrue();
    }
}
