package io.fastdp.policy.enforcement;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.firewall.table.FamilyProbe;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.kubernetes.watch.ClusterWatch;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.route.LinkIndex;
import io.fastdp.policy.CompilerSettings;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.conntrack.ConntrackCleaner;
import io.fastdp.policy.conntrack.ConntrackReader;
import io.fastdp.policy.conntrack.ForbiddenConnectionTerminator;
import io.fastdp.policy.conntrack.TrackedFlow;
import io.fastdp.policy.model.NamespacedName;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point of network policy enforcement on a node: assembles its parts and runs them on the thread {@code
 * fastdp-network-policy}. When the agent exits, the nftables rules stay in force, and the next agent adopts them.
 */
public final class PolicyAgent implements PolicyControl {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final Logger LOG = LoggerFactory.getLogger(PolicyAgent.class);

    private final TaskQueue inbox;
    private final PolicyEnforcer enforcer;
    private final ConntrackReader connections;
    private final PodAdmissionQueue admissions = new PodAdmissionQueue(MonotonicTime::now);
    private final PolicyLoop loop;

    private PolicyAgent(
            TaskQueue inbox,
            PolicyEnforcer enforcer,
            PolicyHost host,
            PolicyTables tables,
            PolicyWatches watches,
            ClusterPolicyFile file) {
        this.inbox = inbox;
        this.enforcer = enforcer;
        this.connections = new ConntrackReader(host.kernel());
        this.loop = new PolicyLoop(inbox, enforcer, admissions, host, tables, watches, file);
    }

    /**
     * Starts the thread.
     *
     * @param node its name in Kubernetes
     * @param watch reports the cluster's objects; the caller closes it
     * @param api receives events about invalid policies
     * @param saved the file that keeps the cluster policies for the next agent
     */
    public static PolicyAgent start(
            String node, PolicyOptions options, PolicyHost host, ClusterWatch watch, ApiServerClient api, Path saved) {
        NetlinkKernel kernel = host.kernel();
        TaskQueue inbox = TaskQueue.open(kernel);
        PolicyTables tables = new RetryingPolicyTables(kernel, MonotonicTime::now);
        PolicyState state = new PolicyState(settings(node, options, kernel));
        ConntrackCleaner cleaner = ConntrackCleaner.of(kernel, host.network()::clearCache);
        PolicyEnforcer enforcer = new PolicyEnforcer(
                state,
                host.network(),
                tables,
                new TableWriter(state, tables, cleaner, MonotonicTime::now),
                new ForbiddenConnectionTerminator(cleaner, options.strict(), MonotonicTime::now),
                new NameLearner(state, tables, kernel, inbox::put, options.dnsServers(), MonotonicTime::now),
                new NpcHandover(host.firewall(), inbox::put),
                new PolicyErrorReporter(
                        node,
                        warning -> api.warn(warning, Instant.now()),
                        task -> Threads.start("fastdp-event", task),
                        MonotonicTime::now));
        InheritedRules inherited = InheritedRules.read(tables);
        enforcer.inherit(inherited);
        ClusterPolicyFile file = new ClusterPolicyFile(saved);
        PolicyWatches watches = new PolicyWatches(watch, inbox, enforcer);
        watches.watchPolicies(inherited.lastKnown(file.read()));
        PolicyAgent agent = new PolicyAgent(inbox, enforcer, host, tables, watches, file);
        agent.begin(host);
        return agent;
    }

    /** Without the nftables bridge family, pods can spoof source addresses and use multicast; the rest is enforced. */
    private static CompilerSettings settings(String node, PolicyOptions options, NetlinkKernel kernel) {
        boolean guards = true;
        try {
            FamilyProbe.run(kernel, NftFamily.BRIDGE);
        } catch (NetlinkException e) {
            LOG.warn(
                    "Pods can spoof source addresses, and network policies do not apply to multicast and broadcast,"
                            + " since this kernel has no nftables for bridges: {}",
                    e.getMessage());
            guards = false;
        }
        return new CompilerSettings(node, options.multicast(), guards, !options.strict());
    }

    private void begin(PolicyHost host) {
        var listed = host.containers()
                .subscribe(all -> inbox.put(() -> enforcer.containersChanged(all)))
                .thenRun(() -> inbox.put(enforcer::containersListed));
        var known = host.firewall()
                .knowsController()
                .exceptionally(failure -> true) // unknown, so pods must be watched to find it
                .thenAccept(is -> inbox.put(() -> enforcer.knowsController(is)));
        LOG.debug("Starting network policy enforcement: {}, {}", listed, known);
        Threads.start("fastdp-network-policy", loop);
    }

    @Override
    public PolicyStatus status() {
        return loop.status();
    }

    @Override
    public CompletionStage<Void> admit(LinkIndex port) {
        return withTimeout(
                answer -> inbox.put(() -> admissions.add(port.value(), answer)),
                () -> "network policies are not enforced for this pod yet: " + whyLate() + "; try again later");
    }

    @Override
    public void setFixedAddresses(Map<InetAddress, Set<String>> uids) {
        inbox.put(() -> enforcer.state().fixedAddresses(uids));
    }

    @Override
    public void forgetPod(NamespacedName name, String uid) {
        inbox.put(() -> enforcer.state().podIsGone(name, uid));
    }

    @Override
    public CompletionStage<Void> sync() {
        return withTimeout(
                answer -> inbox.put(() -> admissions.addBarrier(answer)),
                () -> "its network policies are not up to date: " + whyLate());
    }

    private String whyLate() {
        PolicyStatus now = status();
        return now.obstacle()
                .orElse(now.summary() + ", but this node is too busy to answer within " + TIMEOUT.toSeconds() + " s");
    }

    @Override
    public <T> CompletionStage<T> query(Function<PolicyEvaluator, T> query) {
        return withTimeout(
                answer -> inbox.put(() -> {
                    try {
                        answer.complete(query.apply(enforcer.evaluator()));
                    } catch (IOException | RuntimeException e) {
                        answer.completeExceptionally(e);
                    }
                }),
                () -> "no answer about network policies: " + status().summary());
    }

    @Override
    public CompletionStage<Map<TrackedFlow, Integer>> tracked(Set<InetAddress> ends) {
        return connections.read(ends);
    }

    /** Runs a request with a timeout, after which the stage fails with the given message. */
    private static <T> CompletionStage<T> withTimeout(
            Consumer<CompletableFuture<T>> request, Supplier<String> timeoutMessage) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        request.accept(answer);
        CompletableFuture.delayedExecutor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> answer.completeExceptionally(new TimeoutException(timeoutMessage.get())));
        return answer;
    }

    /**
     * Hands enforcement over to Weave Net's controller, which starts after this agent. The controller's chains drop
     * packets until it fills them. Waits for the handover, with a timeout.
     */
    public void handOver() {
        inbox.put(enforcer::handOver);
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (hasTables() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Whether policies are in force; true if the thread does not answer. */
    public boolean hasTables() {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        inbox.put(() -> answer.complete(enforcer.hasTables()));
        return answer.completeOnTimeout(true, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    @Override
    public void close() {
        inbox.close();
    }
}
