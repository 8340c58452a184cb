package io.fastdp.flows.naming;

import io.fastdp.base.log.OpenProblems;
import io.fastdp.base.retry.Backoff;
import io.fastdp.base.retry.SupervisedLoop;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.flows.count.Interval;
import io.fastdp.flows.history.FlowEnd;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets the holder of each local lease, by asking the container platform. It asks as soon as a container is attached,
 * because a job's pod may be gone in seconds. It has a thread of its own, so that an outage of the API server or of
 * Docker does not delay the reading of the counters. Thread-safe.
 */
public final class LeaseNamer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseNamer.class);

    /** Docker lists a container only some time after it has attached it. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(30));

    /** How often running containers are looked up again. The labels of a running pod rarely change. */
    private static final Duration REFRESH = Duration.ofHours(1);

    private final LocalLeases leases;
    private final SupervisedLoop loop;
    private final Map<String, Attachment> containers = new HashMap<>();
    private long newestLease;

    /** Asks the container platform, and may block. The result is empty if the container is gone; a failure is retried. */
    public interface Directory {
        Optional<FlowEnd> find(Attachment container) throws IOException;
    }

    public LeaseNamer(LocalLeases leases, OpenProblems problems) {
        this.leases = leases;
        loop = new SupervisedLoop("flow-names", "The flow history does not name new containers", problems);
    }

    /** Schedules the lookup of new containers. Call this after {@link LocalLeases#update} with the same list. */
    public synchronized void update(List<Attachment> attached) {
        attached.forEach(each -> containers.put(LocalLeases.keyOf(each), each));
        List<Lease> all = leases.all();
        containers.keySet().retainAll(all.stream().map(Lease::container).collect(Collectors.toSet()));
        long newest = all.stream().mapToLong(Lease::id).max().orElse(0);
        if (newest > newestLease) {
            newestLease = newest;
            loop.wake();
        }
    }

    public void start(Directory directory) {
        loop.start(() -> run(directory), error -> {});
    }

    private void run(Directory directory) throws InterruptedException {
        Duration delay = Duration.ZERO;
        long refreshAt = 0;
        while (loop.nextRound()) {
            boolean refreshes = Interval.now() >= refreshAt;
            refreshAt = refreshes ? Interval.now() + REFRESH.toMillis() : refreshAt;
            boolean hasFailed = false;
            for (Attachment each : containersOf(lease -> lease.holder().isEmpty() || (refreshes && lease.isOpen()))) {
                try {
                    leases.name(LocalLeases.keyOf(each), directory.find(each));
                } catch (IOException e) {
                    LOG.debug("Unable to name the container behind {}; retrying: {}", each.hostLink(), e.getMessage());
                    hasFailed = true;
                }
            }
            delay = BACKOFF.next(delay);
            if (loop.awaitChange(hasFailed ? delay : REFRESH)) {
                delay = Duration.ZERO;
            }
        }
    }

    private synchronized List<Attachment> containersOf(Predicate<Lease> wanted) {
        return leases.all().stream()
                .filter(wanted)
                .flatMap(each -> Stream.ofNullable(containers.get(each.container())))
                .distinct()
                .toList();
    }

    /** The local pod that has each address, or had it last. */
    public synchronized Map<InetAddress, PodRef> pods() {
        Map<InetAddress, PodRef> pods = new HashMap<>();
        leases.all()
                .forEach(each -> Optional.ofNullable(containers.get(each.container()))
                        .flatMap(Attachment::pod)
                        .ifPresent(pod -> pods.put(each.address(), pod)));
        return pods;
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
