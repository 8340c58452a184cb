package io.fastdp.flows;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.state.BootId;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.flows.count.ConnectionCounters;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.count.Observation;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowEnd.Kind;
import io.fastdp.flows.history.FlowEvaluator;
import io.fastdp.flows.history.FlowHistory;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.Gap;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.RecordedFlow;
import io.fastdp.flows.history.Refusal;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.naming.Attribution;
import io.fastdp.flows.naming.Attribution.Named;
import io.fastdp.flows.naming.Lease;
import io.fastdp.flows.naming.LeaseNamer;
import io.fastdp.flows.naming.LocalLeases;
import io.fastdp.flows.naming.PolicyLookup;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.conntrack.ConntrackReader;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.explain.Port;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records this node's flow history. It reads the kernel's connection counters, attributes their addresses to workloads,
 * adds the results to the history, and saves the history in a file.
 *
 * <p>The kernel counts by address, and an address can pass from one container to another. So the counters are read
 * periodically, and also soon after a container has released an address.
 *
 * <p>Thread-safe. The recorder holds its lock while it waits for the kernel, and while it briefly waits for other
 * nodes.
 */
public final class FlowRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FlowRecorder.class);
    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final Duration SAVE_DELAY = Duration.ofMinutes(1);
    private static final Duration OPEN_CONNECTIONS_INTERVAL = Duration.ofHours(1);

    /** How long to wait for other nodes or for the policies. Leases that arrive later are used in the next round. */
    private static final Duration RESPONSE_WAIT = Duration.ofMillis(500);

    /**
     * Limits the time spent on reading the counters when addresses change often. Each read postpones the next one by
     * this multiple of its own duration. After a quiet period, a short burst of reads is allowed.
     */
    private static final int READ_COST_FACTOR = 30;

    /**
     * The delay between the release of an address and the read that it triggers. The times in another node's leases are
     * only known approximately, and the read must be clearly later than the release.
     */
    private static final Duration READ_DELAY = Duration.ofMillis(200);

    /**
     * How long a new container waits after the previous holder has released its address. By then, all nodes have
     * usually learnt of the release and read their counters. The allocator avoids such addresses, so
     * only a container with a chosen address or in a full range waits.
     */
    public static final Duration REUSE_DELAY = Duration.ofMillis(600);

    private final Node node;
    private final String bootId = BootId.read();
    private final FlowHistory history = new FlowHistory(Instant.now());
    private final LocalLeases leases = new LocalLeases();
    private final LeaseNamer namer;
    private final ConnectionCounters counters;
    private final Attribution attribution;
    private final DeferredWriter store;
    private final SupervisedLoop loop;
    private volatile PolicyLookup policies = new PolicyLookup(Optional.empty(), new FlowEvaluator(List.of()));
    private volatile Optional<String> failure = Optional.empty();
    private volatile Predicate<InetAddress> isService = address -> false;
    private volatile int rows;
    private final AtomicLong missed = new AtomicLong();
    private Optional<Instant> lastRead = Optional.empty();

    /**
     * The parts of the agent that the recorder uses.
     *
     * @param networks the containers' address ranges
     * @param bridgeAddress returns the bridge's address in an IP version, if it has one
     */
    public record Node(
            NetlinkKernel kernel,
            String bridge,
            List<IpPrefix> networks,
            Attribution.Addresses addresses,
            Function<IpVersion, Optional<InetAddress>> bridgeAddress,
            AttachedContainers attached,
            PeerRpc rpc,
            OpenProblems problems) {}

    /**
     * The header of the file's last part, which holds the leases and the counter baselines. That part is ignored after
     * a reboot, which resets the monotonic clock and the kernel's counters.
     *
     * @param time when the file was written, on the monotonic clock
     * @param leases the number of leases that follow
     */
    private record Checkpoint(String bootId, long time, int leases) implements JsonRecord {}

    /** Loads the file and begins to follow the containers. Call this before the mesh starts, and before any attachment. */
    public FlowRecorder(Node node, Path path) {
        this.node = node;
        StateFile file = StateFile.ownerOnly(path);
        namer = new LeaseNamer(leases, node.problems());
        counters = new ConnectionCounters(node.kernel(), node.bridge(), node.networks());
        attribution = new Attribution(
                node.addresses(),
                leases,
                (peer, request) -> FlowRpc.askForLeases(node.rpc(), peer, request),
                MonotonicTime::now);
        store = new DeferredWriter(
                file,
                "fastdp-flow-file",
                node.problems(),
                "a restart would lose the recent flow history",
                this::encode);
        loop = new SupervisedLoop("flows", "The flow history is not recorded", node.problems());
        boolean existed = Files.exists(path);
        Optional<Long> savedAt = file.read(this::restore);
        if (existed && (savedAt.isEmpty() || !Files.exists(path))) {
            history.add(Gap.DAMAGED, Tally.of(1, Instant.now(), Instant.now()));
        }
        onAttached(node.attached().lastPublished(), savedAt.orElse(0L));
        node.attached().follow(all -> onAttached(all, Interval.now()));
        node.rpc().register(LocalLeases.KIND, (requester, request) -> leases.changes(request, Interval.now()));
    }

    /** Restores the state from the file's content, and returns the monotonic time at which it was saved. */
    private long restore(byte[] content) throws IOException {
        try (DataInputStream in = NodeHistory.open(content)) {
            NodeHistory saved = NodeHistory.read(in);
            history.restore(saved);
            lastRead = Optional.of(saved.header().until());
            Checkpoint checkpoint = NodeHistory.readJson(in, Checkpoint.class);
            if (checkpoint.bootId().equals(bootId)) {
                for (int i = 0; i < checkpoint.leases(); i++) {
                    leases.restore(NodeHistory.readJson(in, Lease.class));
                }
                counters.read(in);
            }
            return checkpoint.time();
        }
    }

    private synchronized byte[][] encode() {
        long now = Interval.now();
        List<Lease> all = leases.all();
        return new byte[][] {
            copy(Gap.LOST).encode(out -> {
                NodeHistory.writeJson(new Checkpoint(bootId, now, all.size()), out);
                for (Lease each : all) {
                    NodeHistory.writeJson(each, out);
                }
                counters.write(out);
            })
        };
    }

    /** @param knownUntil the last time at which the previous list of containers is known to have been correct */
    private void onAttached(List<Attachment> all, long knownUntil) {
        if (leases.update(all, new Interval(knownUntil, Interval.now()))) {
            onAddressReleased();
        }
        namer.update(all);
    }

    /** Triggers a read of the counters, before the address's next holder adds connections to them. Does not block. */
    public void onAddressReleased() {
        loop.wake();
    }

    /**
     * Delays a new container whose address was just released, so that its connections are not attributed to the
     * previous holder. The result completes when the container may start.
     */
    public CompletionStage<?> admit(Attachment container) {
        long wait = leases.releasedAt(container.addresses()) + REUSE_DELAY.toMillis() - Interval.now();
        return wait <= 0
                ? CompletableFuture.completedFuture(true)
                : new CompletableFuture<Boolean>().completeOnTimeout(true, wait, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts the threads.
     *
     * @param directory looks up the workload of a container
     * @param enforced the network policies, which know the domain names of addresses outside the network
     * @param services whether an address belongs to a Kubernetes Service
     */
    public void start(
            LeaseNamer.Directory directory, Optional<PolicyControl> enforced, Predicate<InetAddress> services) {
        policies = new PolicyLookup(enforced, new FlowEvaluator(node.networks()));
        isService = services;
        namer.start(directory);
        loop.start(this::run, error -> failure = Optional.of(error));
    }

    private void run() throws IOException, InterruptedException {
        long nextUpdateAt = 0;
        long nextRenewalAt = 0;
        long nextReadAt = 0;
        while (loop.nextRound()) {
            long start = Interval.now();
            read();
            // The first read is not charged, because it creates the tables and so takes much longer than the others.
            nextReadAt = Math.max(nextReadAt, start - INTERVAL.toMillis())
                    + (nextUpdateAt == 0 ? 0 : (Interval.now() - start) * READ_COST_FACTOR);
            nextReadAt = Math.min(nextReadAt, start + INTERVAL.toMillis());
            if (start >= nextUpdateAt) {
                updateHistory();
                store.saveWithin(nextUpdateAt == 0 ? Duration.ZERO : SAVE_DELAY);
                nextUpdateAt = start + INTERVAL.toMillis();
            }
            if (start >= nextRenewalAt) {
                nextRenewalAt = start + OPEN_CONNECTIONS_INTERVAL.toMillis();
                renewOpenConnections();
            }
            loop.pause(Duration.ofMillis(nextReadAt - Interval.now()));
            if (loop.awaitChange(Duration.ofMillis(nextUpdateAt - Interval.now()))) {
                loop.pause(READ_DELAY);
            }
        }
    }

    private synchronized void read() throws IOException {
        ConnectionCounters.Coverage coverage = counters.poll(seen -> {
            if (seen.lacksSource()) {
                node.bridgeAddress()
                        .apply(IpVersion.of(seen.connection().source()))
                        .map(seen::fromHost)
                        .ifPresent(attribution::add);
            } else if (!isService.test(seen.connection().source())) {
                // With IPVS, a masqueraded UDP reply looks like a new connection from the Service.
                attribution.add(seen);
            }
        });
        Instant now = Instant.now();
        Instant before = lastRead.orElse(now);
        if (coverage.missed() > 0) {
            missed.addAndGet(coverage.missed());
            history.add(Gap.MISSED, Tally.of(coverage.missed(), before, now));
        }
        if (!coverage.isContinuous() && lastRead.isPresent()) {
            history.add(
                    Gap.INTERRUPTED,
                    Tally.of(Math.max(1, Duration.between(before, now).toSeconds()), before, now));
        }
        if (coverage.onlyTcp()) {
            history.add(Gap.ONLY_TCP, Tally.of(0, now, now));
        }
        lastRead = Optional.of(now);
        failure = Optional.empty();
    }

    /**
     * Keeps the rows of connections that are still open from expiring, because the kernel counts a connection only when
     * it begins. This never adds a row: a conntrack entry may belong to an earlier holder of the address.
     */
    private void renewOpenConnections() {
        Set<InetAddress> local = leases.all().stream().map(Lease::address).collect(Collectors.toSet());
        var _ = new ConntrackReader(node.kernel())
                .read(local)
                .thenAccept(open -> {
                    Interval now = new Interval(Interval.now(), Interval.now());
                    synchronized (this) {
                        open.keySet()
                                .forEach(each -> attribution.add(new Observation(each.flow(), false, 0, now, now)));
                    }
                })
                .exceptionally(error -> {
                    LOG.warn("The rows of long connections may expire: {}", Futures.message(error));
                    return null;
                });
    }

    /**
     * Moves the observations whose ends are known into the history, asking other nodes for their leases if necessary.
     */
    private synchronized void updateHistory() {
        add(attribution.takeAttributed(false));
        awaitBriefly(attribution.refresh());
        add(attribution.takeAttributed(loop.isStopped()));
        history.expire(Instant.now());
        rows = history.size();
    }

    private void add(List<Named> attributed) {
        List<Named> all = attributed.stream().filter(Named::isRecorded).toList();
        Map<AttemptedConnection, String> names =
                awaitBriefly(policies.domainNames(all, namer.pods())).orElse(Map.of());
        List<FlowRow> added = all.stream().map(each -> row(each, names)).toList();
        Map<FlowRow, Refusal> refusals = awaitBriefly(policies.refusals(added)).orElse(Map.of());
        added.forEach(row -> history.add(new FlowRow(
                row.flow(), row.isBlocked(), row.seenBy(), row.tally(), Optional.ofNullable(refusals.get(row)))));
    }

    private static FlowRow row(Named named, Map<AttemptedConnection, String> domainNames) {
        Observation seen = named.observation();
        AttemptedConnection connection = seen.connection();
        String name = domainNames.get(connection);
        FlowEnd destination =
                name == null ? named.destination() : FlowEnd.at(Kind.OUTSIDE, name, connection.destination());
        return new FlowRow(
                new RecordedFlow(named.source(), destination, new Port(connection.protocol(), connection.port())),
                seen.isBlocked(),
                named.seenBy(),
                Tally.of(
                        seen.count(),
                        Interval.toInstant(seen.all().start()),
                        Interval.toInstant(seen.last().end())));
    }

    private static <T> Optional<T> awaitBriefly(CompletionStage<T> result) {
        try {
            return Optional.ofNullable(
                    Uninterruptibles.getUninterruptibly(result.toCompletableFuture(), RESPONSE_WAIT));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** Reads the counters once more, and returns a copy of the history. */
    public synchronized NodeHistory current() {
        if (!loop.isStopped()) {
            catchUp();
        }
        return copy(Gap.UNNAMED);
    }

    private void catchUp() {
        try {
            read();
        } catch (IOException e) {
            LOG.debug("Unable to read the connection counters", e);
            failure = Optional.of(String.valueOf(e.getMessage()));
        }
        updateHistory();
    }

    /** @param pendingAs the gap as which the copy reports the connections that have not been attributed yet */
    private NodeHistory copy(Gap pendingAs) {
        Instant now = Instant.now();
        Map<String, Tally> gaps = history.gaps();
        long pending = attribution.pendingConnections();
        if (pending > 0) {
            gaps.merge(pendingAs.code(), Tally.of(pending, now, now), Tally::plus);
        }
        failure.ifPresent(any -> gaps.put(Gap.FAILING.code(), Tally.of(0, lastRead.orElse(now), now)));
        return new NodeHistory(
                new NodeHistory.Header(history.from(), lastRead.orElse(now), node.networks(), gaps),
                workloads(lease -> true),
                Set.copyOf(workloads(Lease::isOpen)),
                history.rows());
    }

    private List<FlowEnd> workloads(Predicate<Lease> wanted) {
        return leases.all().stream()
                .filter(wanted)
                .flatMap(each -> each.holder().stream())
                .filter(FlowEnd::isWorkload)
                .toList();
    }

    public FlowHistoryReport status() {
        return new FlowHistoryReport(rows, missed.get(), failure);
    }

    /** Saves the history. The kernel keeps counting, and the next agent reads those counts. */
    @Override
    public void close() {
        namer.close();
        loop.stopAndJoin(RESPONSE_WAIT);
        synchronized (this) {
            updateHistory();
            counters.close();
        }
        store.saveWithin(Duration.ZERO);
        store.close();
    }
}
