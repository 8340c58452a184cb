package io.fastdp.policy.enforcement;

import io.fastdp.base.retry.RetryTimer;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.NameResolution;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.conntrack.ConntrackReader;
import io.fastdp.policy.conntrack.TrackedFlow;
import io.fastdp.policy.dns.AnswerListener;
import io.fastdp.policy.names.DnsAnswer;
import io.fastdp.policy.names.DnsAnswerCache;
import io.fastdp.policy.names.NameSets;
import io.fastdp.policy.table.SetSpec;
import java.io.Closeable;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the nftables sets of {@code domainNames} in step with the DNS answers that pods receive (ADR 68). It reads answers
 * only while a policy has such a rule. Confined to the thread of the policies; blocks on netlink.
 */
final class NameLearner implements Closeable {
    private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);
    /** How long the status reports that the table was full. */
    private static final Duration EVICTION_REPORT = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(NameLearner.class);

    private final PolicyState state;
    private final PolicyTables tables;
    private final NetlinkKernel kernel;
    private final Executor thread;
    private final Set<InetAddress> configured;
    private final Supplier<Duration> clock;
    private final RetryTimer retry = new RetryTimer(Duration.ofSeconds(1), Duration.ofMinutes(5));

    /** The addresses of the cluster's DNS Service; empty until the API server has answered. */
    private Optional<Set<InetAddress>> discovered = Optional.empty();

    /** The servers in the previous agent's tables, which count until the API server has answered. */
    private Set<InetAddress> inherited = Set.of();

    private String discoveryError = "";
    private Optional<AnswerListener> listener = Optional.empty();
    private String listenerError = "";
    private boolean isActive;
    private boolean hasAdopted;
    private boolean hasFailedUpdate;
    private Duration expiryDue;
    /** The expired addresses to which a pod still has a connection; empty unless they are being looked up. */
    private Optional<CompletableFuture<Set<InetAddress>>> inUse = Optional.empty();

    private Optional<Duration> lastEviction = Optional.empty();

    /**
     * Opens nothing yet.
     *
     * @param thread runs a task on the thread of the policies
     * @param configured the DNS servers that the operator has listed, if any
     */
    NameLearner(
            PolicyState state,
            PolicyTables tables,
            NetlinkKernel kernel,
            Executor thread,
            Set<InetAddress> configured,
            Supplier<Duration> clock) {
        this.state = state;
        this.tables = tables;
        this.kernel = kernel;
        this.thread = thread;
        this.configured = configured;
        this.clock = clock;
        this.expiryDue = clock.get();
    }

    /** Whether the cluster's DNS Service must be watched. */
    boolean needsDnsService() {
        return configured.isEmpty() && state.hasDomainNames();
    }

    /** Whether the first tables would lack the DNS servers that the previous agent's tables have. */
    boolean awaitsDnsService() {
        return !hasAdopted && needsDnsService() && discovered.isEmpty() && discoveryError.isEmpty();
    }

    void inherit(Set<InetAddress> servers) {
        inherited = servers;
    }

    void setDnsService(Set<InetAddress> addresses) {
        discovered = Optional.of(Set.copyOf(addresses));
        discoveryError = "";
    }

    /** Records why the Service cannot be read. Its last known addresses stay. */
    void dnsServiceFailed(String why) {
        discoveryError = why;
    }

    /** Prepares for the next write of the tables, so that no answer is copied before it can be read. */
    void prepare() throws NetlinkException {
        if (!hasAdopted && state.hasDomainNames()) {
            state.adoptNames(tables.sets(NameSets.PREFIX), clock.get().toNanos());
        }
        hasAdopted = true;
        hasFailedUpdate = false;
        reconcile();
    }

    private void reconcile() {
        isActive = state.hasDomainNames();
        if (!isActive) {
            close();
        } else if (!isHolding() && (listenerError.isEmpty() || retry.isDue(clock.get()))) {
            listen();
        }
        state.nameResolution(new NameResolution(servers(), !configured.isEmpty(), isHolding()));
    }

    /** The DNS servers whose answers count. */
    Set<InetAddress> servers() {
        return configured.isEmpty() ? discovered.orElse(inherited) : configured;
    }

    private boolean isHolding() {
        return listener.filter(AnswerListener::isHolding).isPresent();
    }

    private void listen() {
        retry.attempted(clock.get());
        String before = listenerError;
        try {
            if (listener.isEmpty()) {
                listener = Optional.of(AnswerListener.start(kernel, this::learnAndWait));
            }
            if (tables.probeQueues()) {
                listener.get().startHolding();
                listenerError = "";
                retry.succeeded();
            } else {
                listenerError = "this kernel has no NFQUEUE (CONFIG_NFT_QUEUE)";
            }
        } catch (NetlinkException e) {
            listenerError = String.valueOf(e.getMessage());
        }
        if (!listenerError.isEmpty() && !listenerError.equals(before)) {
            LOG.warn("Network policies: {}", listenerProblem());
        }
    }

    /** Runs on the listener's thread. */
    private void learnAndWait(List<DnsAnswer> answers) {
        CountDownLatch done = new CountDownLatch(1);
        thread.execute(() -> {
            try {
                learn(answers);
            } finally {
                done.countDown();
            }
        });
        try {
            done.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void learn(List<DnsAnswer> answers) {
        Duration now = clock.get();
        long evictions = state.learnt().evictions();
        answers.forEach(answer -> state.learn(answer, now.toNanos()));
        if (state.learnt().evictions() != evictions) {
            lastEviction = Optional.of(now);
        }
        commit();
    }

    private void commit() {
        List<SetSpec> changed = state.learnt().applyChanges();
        if (changed.isEmpty()) {
            return;
        }
        try {
            tables.update(changed);
        } catch (NetlinkException e) {
            LOG.debug("Cannot update the addresses of domain names, so all tables are written: {}", e.getMessage());
            hasFailedUpdate = true;
        }
    }

    /** Whether the kernel lacks addresses that the next write of the tables will add. */
    boolean hasFailedUpdate() {
        return hasFailedUpdate;
    }

    /** The periodic check: expires addresses, and retries what has failed. */
    void check() {
        Duration now = clock.get();
        if (inUse.isEmpty() && now.compareTo(expiryDue) >= 0) {
            expiryDue = now.plus(EXPIRY_INTERVAL);
            inUse = Optional.of(connectedTo(state.learnt().expired(now.toNanos())));
        }
        inUse.filter(CompletableFuture::isDone).ifPresent(lookup -> {
            inUse = Optional.empty();
            // What has expired since the lookup began was not looked up.
            state.learnt().expire(expiryDue.minus(EXPIRY_INTERVAL).toNanos(), lookup.join());
            commit();
        });
        if (isActive) {
            reconcile();
        }
    }

    /** If conntrack cannot be read completely, all addresses count as being in use. */
    private CompletableFuture<Set<InetAddress>> connectedTo(Set<InetAddress> addresses) {
        return addresses.isEmpty()
                ? CompletableFuture.completedFuture(addresses)
                : new ConntrackReader(kernel)
                        .read(addresses)
                        .thenApply(flows -> flows.size() >= ConntrackReader.MAX_FLOWS
                                ? addresses
                                : flows.keySet().stream()
                                        .map(TrackedFlow::flow)
                                        .map(AttemptedConnection::destination)
                                        .collect(Collectors.toSet()))
                        .exceptionally(failure -> addresses)
                        .toCompletableFuture();
    }

    /** What an operator should correct, one line each. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        if (!isActive) {
            return problems;
        }
        if (!listenerError.isEmpty()) {
            problems.add(listenerProblem());
        }
        if (servers().isEmpty() && (discovered.isPresent() || !discoveryError.isEmpty())) {
            problems.add("rules with domainNames do not know the cluster's DNS server: "
                    + (discoveryError.isEmpty()
                            ? "kube-system has no Service with the label k8s-app=kube-dns"
                            : discoveryError)
                    + "; --policy-dns-servers can name it instead");
        } else if (!discoveryError.isEmpty()) {
            problems.add("rules with domainNames keep the last known DNS servers, which cannot be refreshed: "
                    + discoveryError);
        }
        if (lastEviction
                .filter(at -> clock.get().minus(at).compareTo(EVICTION_REPORT) < 0)
                .isPresent()) {
            problems.add("rules with domainNames have reached their limit of " + DnsAnswerCache.MAX_LISTED
                    + " addresses, so the oldest ones"
                    + state.learnt().lastEvicted().map(pod -> " of pod " + pod).orElse("")
                    + " were forgotten early");
        }
        return problems;
    }

    private String listenerProblem() {
        return (listener.isEmpty()
                        ? "rules with domainNames allow no new addresses, because the agent cannot read DNS answers: "
                        : "the first connection to a new address of domainNames may need a retransmission: ")
                + listenerError;
    }

    PolicyStatus.Names counts() {
        return new PolicyStatus.Names(state.learnt().size(), state.learnt().evictions());
    }

    /** Stops reading answers. The addresses stay in the kernel. */
    @Override
    public void close() {
        listener.ifPresent(AnswerListener::close);
        listener = Optional.empty();
        listenerError = "";
    }
}
