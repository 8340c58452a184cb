package io.fastdp.policy.enforcement;

import static io.fastdp.policy.enforcement.Objects.allow;
import static io.fastdp.policy.enforcement.Objects.namespace;
import static io.fastdp.policy.enforcement.Objects.pod;
import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.firewall.table.PacketChannel;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.api.ApiServerConfig;
import io.fastdp.kubernetes.testing.FakeApiServer;
import io.fastdp.kubernetes.testing.FakeApiServer.Fault;
import io.fastdp.kubernetes.testing.JsonTrees;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.netlink.KernelAccess;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkTransport;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.netlink.log.PacketLog;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftElement;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.nft.NftVerdict;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.enforcement.ContainerBridgePort.PodId;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.NamespacedName;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs with a fake API server, and nftables in a network namespace without traffic. */
@Execution(ExecutionMode.CONCURRENT) // several tests wait for the agent's retry intervals
@Tag("slow")
class PolicyAgentKernelTest {
    private static final String NODE = "n1";
    private static final long LIMIT_NANOS = Duration.ofSeconds(60).toNanos();

    @TempDir
    private Path directory;

    private NetworkNamespace namespace;
    private FakeHost host;
    private FakeApiServer server;
    private ClusterWatch watch;
    private Optional<PolicyAgent> agent = Optional.empty();

    @BeforeEach
    void open() throws IOException {
        KernelAccess.requireRoot();
        namespace = NetworkNamespace.create();
        host = new FakeHost(namespace.kernel());
        server = new FakeApiServer(InetAddress.getLoopbackAddress(), 0);
        server.put("namespaces", namespace("shop"));
        server.put("pods", pod("web-0", NODE, "web", "10.32.0.2", "main"));
        server.put("pods", pod("db-0", NODE, "db", "10.32.0.3", "main"));
        server.put("networkpolicies", allow("db", "db", "web"));
    }

    private PolicyAgent start() {
        ApiServerClient api =
                new ApiServerClient(new ApiServerConfig(server.uri(), Path.of("/nonexistent")), Duration.ofSeconds(10));
        watch = new ClusterWatch(api);
        PolicyAgent started = PolicyAgent.start(NODE, PolicyOptions.DEFAULTS, host.asPolicyHost(), watch, api, saved());
        agent = Optional.of(started);
        return started;
    }

    private Path saved() {
        return directory.resolve("cluster-policies");
    }

    @AfterEach
    void close() {
        if (server != null) {
            end();
            server.close();
            namespace.close();
        }
    }

    private void end() {
        agent.ifPresent(PolicyAgent::close);
        agent = Optional.empty();
        if (watch != null) {
            watch.close();
        }
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + LIMIT_NANOS;
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("never").isLessThan(end);
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
    }

    /** The kernel table's verdict for connections to an address. */
    private Optional<NftVerdict> ingress(String address) {
        try (NftNetlink nft = NftNetlink.open(namespace.kernel())) {
            for (NftSet set : nft.sets(PolicyState.FILTER)) {
                if (set.name().equals("ingress-pods4")) {
                    return nft.elements(PolicyState.FILTER, set).stream()
                            .filter(each -> each.first().equals(FieldValue.address(Cidr.parseAddress(address))))
                            .findFirst()
                            .flatMap(NftElement::verdict);
                }
            }
            return Optional.empty();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private boolean isOpen(String address) {
        return ingress(address).filter(NftVerdict.ACCEPT::equals).isPresent();
    }

    private boolean isIsolated(String address) {
        return ingress(address)
                .filter(verdict -> !verdict.equals(NftVerdict.ACCEPT))
                .isPresent();
    }

    @Test
    void policiesOfTheClusterComeIntoForceAndFollowItsChanges() {
        start();
        await(() -> isOpen("10.32.0.2") && isIsolated("10.32.0.3"));

        server.delete("networkpolicies", "shop", "db");
        await(() -> isOpen("10.32.0.3"));

        server.put("networkpolicies", allow("web", "web", "db"));
        await(() -> isIsolated("10.32.0.2"));
    }

    @Test
    void tablesOutliveTheAgentAndAServerThatIsAway() throws IOException {
        start();
        await(() -> isIsolated("10.32.0.3"));
        end();
        server.failing(request -> Optional.of(Fault.status(500)));
        try (NftNetlink nft = NftNetlink.open(namespace.kernel())) {
            PolicyAgent next = start();

            assertThat(next.admit(new LinkIndex(9)))
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .havingCause()
                    .isInstanceOf(TimeoutException.class)
                    .withMessageContaining("network policies are not enforced for this pod yet");
            assertThat(isIsolated("10.32.0.3")).isTrue();
            int generation = nft.generation();

            server.failing(request -> Optional.empty());
            await(() -> next.status().summary().equals("in force"));

            assertThat(nft.generation()).as("nothing was to be changed").isEqualTo(generation);
        }
    }

    @Test
    void savedClusterPoliciesStayInForceWithoutThePermissionUntilTheirDefinitionIsDeleted() {
        enforceClusterPolicyAndEnd("'action':'Deny','to':[{'networks':['0.0.0.0/0']}]");
        forbid("clusternetworkpolicies");
        server.put("networkpolicies", allow("web", "web", "db"));

        PolicyAgent next = start();

        await(() -> isIsolated("10.32.0.2") && next.status().isInForce());
        assertThat(inKernel().policies()).contains(NamespacedName.ofCluster("closed"));
        assertThat(next.status().problems()).anyMatch(line -> line.endsWith("refreshed: ClusterNetworkPolicy closed"));

        server.define(ClusterPolicy.GROUP, "clusternetworkpolicies");

        await(() -> !inKernel().hasClusterRules() && next.status().problems().isEmpty() && !Files.exists(saved()));
    }

    @Test
    void savedClusterPoliciesComeIntoForceAfterAReboot() throws IOException {
        enforceClusterPolicyAndEnd("'action':'Deny','to':[{'networks':['0.0.0.0/0']}]");
        try (KernelTables tables = KernelTables.open(namespace.kernel())) {
            tables.delete();
        }
        forbid("clusternetworkpolicies");

        PolicyAgent next = start();

        await(() -> next.status().isInForce());
        assertThat(inKernel().policies()).contains(NamespacedName.ofCluster("closed"));
    }

    /** As after a rollback to a release that does not update the file. */
    @Test
    void outdatedFileDoesNotReplaceTheRulesInForce() throws IOException {
        enforceClusterPolicyAndEnd("'action':'Deny','to':[{'networks':['192.0.2.0/24']}]");
        String outdated = Files.readString(saved());
        Files.delete(saved());
        enforceClusterPolicyAndEnd("'action':'Deny','to':[{'networks':['0.0.0.0/0']}]");
        Files.writeString(saved(), outdated);
        InheritedRules before = inKernel();
        forbid("clusternetworkpolicies");

        PolicyAgent next = start();

        await(() -> next.status().problems().stream()
                .anyMatch(line -> line.endsWith("refreshed: ClusterNetworkPolicy closed, NetworkPolicy shop/db")));
        assertThat(next.status().summary()).startsWith("waiting");
        assertThat(inKernel()).isEqualTo(before);
    }

    @Test
    void dnsServersStayWhileTheirServiceCannotBeRead() {
        server.put(
                "services",
                Objects.object(
                        "{'metadata':{'namespace':'kube-system','name':'dns'},'spec':{'clusterIPs':['10.96.0.10']}}"));
        enforceClusterPolicyAndEnd("'action':'Accept','to':[{'domainNames':['example.org']}]");
        forbid("services");

        PolicyAgent next = start();

        await(() -> next.status().isInForce());
        assertThat(inKernel().dnsServers()).containsExactly(Cidr.parseAddress("10.96.0.10"));
        assertThat(next.status().problems()).anyMatch(line -> line.contains("keep the last known DNS servers"));
    }

    private void enforceClusterPolicyAndEnd(String rule) {
        server.define(ClusterPolicy.GROUP, "clusternetworkpolicies", "v1alpha2");
        server.put(
                "clusternetworkpolicies",
                Objects.object("{'metadata':{'name':'closed'},'spec':{'tier':'Admin','priority':1,"
                        + "'subject':{'namespaces':{}},'egress':[{" + rule + "}]}}"));
        start();
        await(() -> Files.exists(saved()));
        end();
    }

    private void forbid(String resource) {
        server.failing(request -> Optional.of(Fault.status(403)).filter(fault -> request.contains(resource)));
    }

    private InheritedRules inKernel() {
        try (PolicyTables tables = new RetryingPolicyTables(namespace.kernel(), MonotonicTime::now)) {
            return InheritedRules.read(tables);
        }
    }

    @Test
    void errorInAPolicyBecomesAnEventOnIt() {
        server.put(
                "networkpolicies",
                Objects.object("{'metadata':{'namespace':'shop','name':'wrong'},'spec':{'podSelector':{},"
                        + "'ingress':[{'ports':[{'port':80,'endPort':70}]}]}}"));
        start();

        await(() -> !server.objects("events").isEmpty());

        Map<String, Object> event = server.objects("events").iterator().next();
        String uid = server.objects("networkpolicies").stream()
                .map(policy -> JsonTrees.object(policy, "metadata"))
                .filter(metadata -> JsonTrees.text(metadata, "name").equals("wrong"))
                .map(metadata -> JsonTrees.text(metadata, "uid"))
                .findFirst()
                .orElseThrow();
        assertThat(JsonTrees.object(event, "involvedObject"))
                .containsEntry("kind", "NetworkPolicy")
                .containsEntry("name", "wrong")
                .containsEntry("uid", uid);
        assertThat(JsonTrees.text(event, "message"))
                .contains("endPort", "below the port 80", "The rule allows nothing");
        assertThat(isIsolated("10.32.0.2")).as("the rest of it holds").isTrue();
    }

    @Test
    void policiesAreEnforcedWhileAnotherProgramReadsBlockedPackets() throws IOException {
        try (PacketLog other = PacketLog.open(namespace.kernel(), PacketChannel.BLOCKED_CONNECTIONS.number(), 64)) {
            PolicyAgent started = start();

            await(() -> isIsolated("10.32.0.3"));
            await(() -> started.status().counts().changes() > 0);

            assertThat(other.receive(Duration.ofSeconds(1))).isEmpty();
            assertThat(started.status().obstacle()).isEmpty();
            assertThat(started.status().counts().faults()).isZero();
        }
    }

    /** Otherwise the controller would exit repeatedly. */
    @Test
    void aNewControllerCanReadBlockedPackets() {
        start();
        await(() -> isIsolated("10.32.0.3"));
        await(() -> !canReadBlocked());

        server.put("pods", pod("weave-net-x", NODE, "net", "", "weave-npc"));

        await(this::canReadBlocked);
    }

    private boolean canReadBlocked() {
        try (PacketLog other = PacketLog.open(namespace.kernel(), PacketChannel.BLOCKED_CONNECTIONS.number(), 64)) {
            return other.lost() == 0;
        } catch (NetlinkException e) {
            return false;
        }
    }

    @Test
    void flushedTablesAreRestoredAtOnce() throws IOException {
        PolicyAgent started = start();
        await(() -> isIsolated("10.32.0.3"));
        try (NftNetlink nft = NftNetlink.open(namespace.kernel())) {
            nft.commit(List.of(new TableChanges(PolicyState.FILTER).deleteTable()));
        }

        await(() -> isIsolated("10.32.0.3"));

        await(() -> started.status().counts().repairs() == 1);
    }

    /** Takes ten seconds: only time lets the agent try again what a real kernel has refused. */
    @Test
    void policyThatTheKernelRefusedComesIntoForceLater() {
        AtomicBoolean refuses = new AtomicBoolean(true);
        host = new FakeHost(refusing(namespace.kernel(), "ingress/shop/db", refuses));
        server.put("networkpolicies", allow("web", "web", "db"));
        PolicyAgent started = start();
        await(() -> isIsolated("10.32.0.2") && !started.status().doubts().isEmpty());
        assertThat(ingress("10.32.0.3")).contains(NftVerdict.goTo("refuse-ingress"));

        refuses.set(false);

        await(() -> ingress("10.32.0.3")
                .filter(verdict -> !verdict.equals(NftVerdict.goTo("refuse-ingress")))
                .isPresent());
        await(() -> started.status().problems().isEmpty());
    }

    /** A real kernel that gets one chain with another name, and so refuses each batch whose rules lead to that chain. */
    private static NetlinkKernel refusing(NetlinkKernel kernel, String chain, AtomicBoolean refuses) {
        return protocol -> {
            NetlinkTransport real = kernel.open(protocol);
            return (NetlinkTransport) Proxy.newProxyInstance(
                    NetlinkTransport.class.getClassLoader(),
                    new Class<?>[] {NetlinkTransport.class},
                    (proxy, method, arguments) -> {
                        try {
                            return method.getName().equals("send") && refuses.get()
                                    ? method.invoke(real, renamed((ByteBuffer) arguments[0], chain))
                                    : method.invoke(real, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    });
        };
    }

    private static ByteBuffer renamed(ByteBuffer datagram, String chain) {
        byte[] octets = new byte[datagram.remaining()];
        datagram.duplicate().get(octets);
        int at = new String(octets, StandardCharsets.ISO_8859_1).indexOf(chain);
        if (at >= 0) {
            octets[at] = '-';
        }
        return ByteBuffer.wrap(octets).order(datagram.order());
    }

    @Test
    void newPodIsInTheTablesWhenItBegins() throws Exception {
        PolicyAgent started = start();
        await(() -> isIsolated("10.32.0.3"));
        server.put("pods", pod("db-1", NODE, "db", "", "main"));

        String uid = "";
        host.plug(FakeHost.container(9, "10.32.0.9", Optional.of(new PodId("shop", "db-1", uid))));
        started.admit(new LinkIndex(9)).toCompletableFuture().get(30, TimeUnit.SECONDS);

        assertThat(isIsolated("10.32.0.9")).isTrue();
    }

    @Test
    void questionsAreAnswered() throws Exception {
        PolicyAgent started = start();
        await(() -> isIsolated("10.32.0.3"));
        AttemptedConnection refused =
                new AttemptedConnection(Cidr.parseAddress("192.0.2.1"), Cidr.parseAddress("10.32.0.3"), 6, 80);

        assertThat(started.query(evaluator -> evaluator.explain(refused).allowed())
                        .toCompletableFuture()
                        .get(30, TimeUnit.SECONDS))
                .isFalse();
        assertThat(started.query(evaluator -> {
                    throw new IllegalStateException("a mistake");
                }))
                .failsWithin(Duration.ofSeconds(30));
        assertThat(started.status().obstacle()).isEmpty();
    }
}
