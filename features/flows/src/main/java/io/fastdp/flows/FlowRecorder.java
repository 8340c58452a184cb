package io.fastdp.flows;

import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.state.BootId;
import io.fastdp.diagnostics.report.FlowHistoryReport;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.flows.count.ConnectionCounters;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.count.Observation;
import io.fastdp.flows.history.Flow;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.history.FlowEnd.Kind;
import io.fastdp.flows.history.FlowHistory;
import io.fastdp.flows.history.FlowRow;
import io.fastdp.flows.history.Gap;
import io.fastdp.flows.history.NodeHistory;
import io.fastdp.flows.history.Tally;
import io.fastdp.flows.naming.Attribution;
import io.fastdp.flows.naming.Attribution.Named;
import io.fastdp.flows.naming.Lease;
import io.fastdp.flows.naming.LeaseNamer;
import io.fastdp.flows.naming.LocalLeases;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.conntrack.ConntrackReader;
import io.fastdp.policy.enforcement.PolicyControl;
import io.fastdp.policy.explain.Port;
import io.fastdp.policy.model.NamespacedName;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the kernel's connection counters, has their addresses named, and keeps the result in the node's history and its
 * file. Thread-safe. Its lock is held while it waits for the kernel, and briefly for other nodes.
 */
public final class FlowRecorder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FlowRecorder.class);
    private static final Duration INTERVAL = Duration.ofSeconds(15);
    private static final Duration SAVE_DELAY = Duration.ofMinutes(1);
    private static final Duration OPEN_CONNECTIONS_INTERVAL = Duration.ofHours(1);

    /** A later response is used in the next round. */
    private static final Duration RESPONSE_WAIT = Duration.ofMillis(500);

    /** However often addresses change, reads take one part in this many of the time, apart from a burst. */
    private static final int DUTY_CYCLE = 30;

    /** A read must follow a release by more than the uncertainty of another node's times. */
    private static final Duration READ_DELAY = Duration.ofMillis(200);

    /** In this time, all nodes have usually learnt of a release and read their counters. */
    private static final Duration REUSE_DELAY = Duration.ofMillis(600);

    private final Node node;
    private final String bootId = BootId.read();
    private final FlowHistory history = new FlowHistory(Instant.now());
    private final LocalLeases leases = new LocalLeases();
    private final LeaseNamer namer;
    private final ConnectionCounters counters;
    private final Attribution attribution;
    private final DeferredWriter store;
    private final SupervisedLoop loop;
    private volatile Optional<PolicyControl> policies = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();
    private volatile Predicate<InetAddress> isService = address -> false;
    private volatile int rows;
    private final AtomicLong missed = new AtomicLong();
    private Optional<Instant> lastRead = Optional.empty();

    /**
     * The parts of the agent that the recorder uses.
     *
     * @param networks the containers' address ranges
     */
    public record Node(
            NetlinkKernel kernel,
            String bridge,
            List<IpPrefix> networks,
            Attribution.Addresses addresses,
            AttachedContainers attached,
            PeerRpc rpc,
            OpenProblems problems) {}

    /** Precedes the leases and counters in the file, which are valid until the host boots. */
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
                Interval::now);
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

    private void onAttached(List<Attachment> all, long knownUntil) {
        if (leases.update(all, new Interval(knownUntil, Interval.now()))) {
            onAddressReleased();
        }
        namer.update(all);
    }

    /** Has the counters read soon, before the address's next holder adds to them. Does not block. */
    public void onAddressReleased() {
        loop.wake();
    }

    /** Completes when a new container's connections can be distinguished from those of its address's previous holder. */
    public CompletionStage<?> admit(Attachment container) {
        long wait = leases.releasedAt(container.addresses()) + REUSE_DELAY.toMillis() - Interval.now();
        return wait <= 0
                ? CompletableFuture.completedFuture(true)
                : new CompletableFuture<Boolean>().completeOnTimeout(true, wait, TimeUnit.MILLISECONDS);
    }

    /** Starts the threads. The policies know the domain names of outside addresses. */
    public void start(
            LeaseNamer.Directory directory, Optional<PolicyControl> enforced, Predicate<InetAddress> services) {
        policies = enforced;
        isService = services;
        namer.start(directory);
        loop.start(this::run, error -> failure = Optional.of(error));
    }

    private void run() throws IOException, InterruptedException {
        long settleAt = 0;
        long scanAt = 0;
        long nextReadAt = 0;
        while (loop.nextRound()) {
            long start = Interval.now();
            read();
            // The first read creates the tables, which takes much longer.
            nextReadAt = Math.max(nextReadAt, start - INTERVAL.toMillis())
                    + (settleAt == 0 ? 0 : (Interval.now() - start) * DUTY_CYCLE);
            nextReadAt = Math.min(nextReadAt, start + INTERVAL.toMillis());
            if (start >= settleAt) {
                settle();
                store.saveWithin(settleAt == 0 ? Duration.ZERO : SAVE_DELAY);
                settleAt = start + INTERVAL.toMillis();
            }
            if (start >= scanAt) {
                scanAt = start + OPEN_CONNECTIONS_INTERVAL.toMillis();
                renewOpenConnections();
            }
            loop.pause(Duration.ofMillis(nextReadAt - Interval.now()));
            if (loop.awaitChange(Duration.ofMillis(settleAt - Interval.now()))) {
                loop.pause(READ_DELAY);
            }
        }
    }

    private synchronized void read() throws IOException {
        ConnectionCounters.Coverage coverage = counters.poll(seen -> {
            // With IPVS, a masqueraded UDP reply looks like a new connection from the Service.
            if (!isService.test(seen.connection().source())) {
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

    /** Keeps the rows of connections that last for weeks. It adds none, since an entry may be that of an earlier holder. */
    private void renewOpenConnections() {
        Set<InetAddress> local = leases.all().stream().map(Lease::address).collect(Collectors.toSet());
        var unused = new ConntrackReader(node.kernel())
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

    private synchronized void settle() {
        add(attribution.settle(false));
        awaitBriefly(attribution.refresh());
        add(attribution.settle(loop.isStopped()));
        history.expire(Instant.now());
        rows = history.size();
    }

    private void add(List<Named> all) {
        Map<AttemptedConnection, String> names = domainNames(all);
        for (Named each : all) {
            Observation seen = each.observation();
            AttemptedConnection connection = seen.connection();
            String name = names.get(connection);
            FlowEnd destination =
                    name == null ? each.destination() : FlowEnd.at(Kind.OUTSIDE, name, connection.destination());
            history.add(new FlowRow(
                    new Flow(each.source(), destination, new Port(connection.protocol(), connection.port())),
                    seen.isBlocked(),
                    each.seenBy(),
                    Tally.of(
                            seen.count(),
                            Interval.toInstant(seen.all().start()),
                            Interval.toInstant(seen.last().end()))));
        }
    }

    /** Without policies there are no names, and a query would start the watch of all pods. */
    private Map<AttemptedConnection, String> domainNames(List<Named> all) {
        List<AttemptedConnection> outgoing = all.stream()
                .filter(each -> each.destination().kind() == Kind.OUTSIDE)
                .map(each -> each.observation().connection())
                .toList();
        Map<InetAddress, PodRef> pods = namer.pods();
        return policies.filter(it -> !outgoing.isEmpty() && it.status().policies() > 0)
                .flatMap(it -> awaitBriefly(it.query(evaluator -> {
                    Map<AttemptedConnection, String> names = new HashMap<>();
                    outgoing.forEach(each -> Optional.ofNullable(pods.get(each.source()))
                            .flatMap(pod -> evaluator.domainNameOf(
                                    new NamespacedName(pod.namespace(), pod.name()), each.destination()))
                            .ifPresent(name -> names.put(each, name)));
                    return names;
                })))
                .orElse(Map.of());
    }

    private static <T> Optional<T> awaitBriefly(CompletionStage<T> result) {
        try {
            return Optional.ofNullable(
                    Uninterruptibles.getUninterruptibly(result.toCompletableFuture(), RESPONSE_WAIT));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** Returns the history up to this moment. */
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
        settle();
    }

    /** @param ofPending what the connections that have no names yet are to the reader */
    private NodeHistory copy(Gap ofPending) {
        Instant now = Instant.now();
        Map<String, Tally> gaps = history.gaps();
        long pending = attribution.pendingConnections();
        if (pending > 0) {
            gaps.merge(ofPending.code(), Tally.of(pending, now, now), Tally::plus);
        }
        failure.ifPresent(any -> gaps.put(Gap.FAILING.code(), Tally.of(0, lastRead.orElse(now), now)));
        return new NodeHistory(
                new NodeHistory.Header(history.from(), lastRead.orElse(now), node.networks(), gaps),
                leases.all().stream()
                        .flatMap(each -> each.holder().stream())
                        .filter(FlowEnd::isWorkload)
                        .toList(),
                history.rows());
    }

    public FlowHistoryReport status() {
        return new FlowHistoryReport(rows, missed.get(), failure);
    }

    /** Saves the history. The kernel goes on counting for the next agent. */
    @Override
    public void close() {
        namer.close();
        loop.stopAndJoin(RESPONSE_WAIT);
        synchronized (this) {
            settle();
            counters.close();
        }
        store.saveWithin(Duration.ZERO);
        store.close();
    }
}
