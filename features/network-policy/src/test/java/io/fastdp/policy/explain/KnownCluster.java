package io.fastdp.policy.explain;

import static io.fastdp.policy.testing.StateFeeder.feed;

import io.fastdp.base.json.Json;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.conntrack.TrackedFlow;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.enforcement.PolicyStatus;
import io.fastdp.policy.model.AddressParser;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.names.DnsAnswer;
import io.fastdp.policy.table.Ranges.Range;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A fake {@link PolicyControl} for node {@code n1} of a cluster with two nodes: {@code shop/web-0} and {@code
 * shop/db-0} run on it, {@code shop/db-1} on {@code n2}. Pods of app {@code db} have a port {@code sql}, which only
 * those of app {@code web} reach. The test adds connections. Supports one query at a time.
 */
public final class KnownCluster implements PolicyControl {
    private static final int TCP = 6;

    private final PolicyState state = new PolicyState(CompilerSettings.of("n1"));
    private final Map<TrackedFlow, Integer> tracked = new HashMap<>();
    private PolicyStatus status = status(PolicyStatus.IN_FORCE, Optional.empty(), List.of());

    public KnownCluster() {
        state.network(List.of(Range.of(IpPrefix.parse("10.32.0.0/12"))));
        state.node("n1", Map.of(), List.of(address("10.0.0.1")));
        state.node("n2", Map.of(), List.of(address("10.0.0.2")));
        feed(state, Kind.NAMESPACE, tree("{'metadata':{'name':'shop'}}"));
        feed(state, Kind.NAMESPACE, tree("{'metadata':{'name':'test'}}"));
        pod("shop", "web-0", "n1", "10.32.0.2");
        pod("shop", "db-0", "n1", "10.32.0.3");
        pod("shop", "db-1", "n2", "10.40.0.3");
        policy(
                "db",
                "{'podSelector':{'matchLabels':{'app':'db'}},'ingress':[{'from':[{'podSelector':{'matchLabels':{'app':"
                        + "'web'}}}],'ports':[{'port':'sql'}]}]}");
        for (Kind kind : Kind.values()) {
            state.listed(kind);
        }
    }

    static Map<String, Object> tree(String json) {
        try {
            return Json.read(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static InetAddress address(String text) {
        return AddressParser.address(text).orElseThrow();
    }

    /** Adds a pod whose label {@code app} is the first part of its name. */
    void pod(String namespace, String name, String node, String address) {
        feed(
                state,
                Kind.POD,
                tree("{'metadata':{'namespace':'" + namespace + "','name':'" + name + "','uid':'" + name
                        + "','labels':{'app':'" + name.replaceAll("-.*", "") + "'}},'spec':{'nodeName':'" + node
                        + "','containers':[{'ports':[{'name':'sql','containerPort':5432}]}]},'status':{'phase':"
                        + "'Running','podIPs':[" + (address.isEmpty() ? "" : "{'ip':'" + address + "'}") + "]}}"));
    }

    /** Adds a pod in the namespace {@code shop} with the address of its node. */
    void podOfHost(String name, String node, String address) {
        feed(
                state,
                Kind.POD,
                tree("{'metadata':{'namespace':'shop','name':'" + name + "'},'spec':{'hostNetwork':true,'nodeName':'"
                        + node + "'},'status':{'phase':'Running','podIP':'" + address + "'}}"));
    }

    /** Adds a policy in the namespace {@code shop}. */
    void policy(String name, String spec) {
        feed(state, Kind.NETWORK_POLICY, policyTree(name, spec));
    }

    /** Adds a policy of either kind. */
    void put(Map<String, Object> policy) {
        feed(state, Kind.CLUSTER_POLICY, policy);
        state.compile();
    }

    /** Lets a pod receive a DNS answer. */
    void answer(String client, String name, String address) {
        state.learn(new DnsAnswer(address(client), List.of(name), List.of(address(address)), Duration.ZERO), 0);
    }

    static Map<String, Object> policyTree(String name, String spec) {
        return tree("{'metadata':{'namespace':'shop','name':'" + name + "'},'spec':" + spec + "}");
    }

    /** Adds TCP connections. */
    KnownCluster connected(String source, String destination, int port, int count) {
        tracked.put(
                new TrackedFlow(
                        new AttemptedConnection(address(source), address(destination), TCP, port), Optional.empty()),
                count);
        return this;
    }

    /** Adds a connection from outside, for which this node translates the source to its own address. */
    void connectedThrough(String source, String destination, int port) {
        tracked.put(
                new TrackedFlow(
                        new AttemptedConnection(address(source), address(destination), TCP, port),
                        Optional.of(address("10.0.0.1"))),
                1);
    }

    void status(String summary, String obstacle) {
        status = status(summary, Optional.of(obstacle), List.of());
    }

    /** All connections that the test has added. */
    List<Map.Entry<TrackedFlow, Integer>> tracked() {
        return List.copyOf(tracked.entrySet());
    }

    void doubt(String doubt) {
        status = status(PolicyStatus.IN_FORCE, Optional.empty(), List.of(doubt));
    }

    private static PolicyStatus status(String summary, Optional<String> obstacle, List<String> doubts) {
        return new PolicyStatus(summary, obstacle, doubts, doubts, 1, 1, 0, 0, PolicyStatus.Counts.NONE);
    }

    @Override
    public PolicyStatus status() {
        return status;
    }

    @Override
    public CompletionStage<Void> admit(LinkIndex port) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public <T> CompletionStage<T> query(Function<PolicyEvaluator, T> question) {
        try {
            return CompletableFuture.completedFuture(question.apply(state.evaluator()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletionStage<Map<TrackedFlow, Integer>> tracked(Set<InetAddress> ends) {
        Map<TrackedFlow, Integer> found = new HashMap<>(tracked);
        found.keySet()
                .removeIf(each -> !ends.contains(each.flow().source())
                        && !ends.contains(each.flow().destination()));
        return CompletableFuture.completedFuture(found);
    }

    @Override
    public void setFixedAddresses(Map<InetAddress, Set<String>> uids) {}

    @Override
    public void forgetPod(NamespacedName name, String uid) {}

    @Override
    public CompletionStage<Void> sync() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {}
}
