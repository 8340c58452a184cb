package io.fastdp.policy.enforcement;

import com.google.common.collect.Comparators;
import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.netlink.nft.NftEvent;
import io.fastdp.policy.blocked.BlockedPacketReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of network policy enforcement. It coalesces changes into one nftables update, and retries failed
 * updates with exponential backoff. A new container cannot start until its policies are enforced, so the loop handles
 * it at once. Runs until its task queue is closed.
 */
final class PolicyLoop implements Runnable {
    /** The polling interval for parts that send no notifications. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    private static final Duration COUNTER_INTERVAL = Duration.ofSeconds(5);
    private static final int MAX_TASKS_PER_TURN = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(PolicyLoop.class);

    private final TaskQueue inbox;
    private final PolicyEnforcer enforcer;
    private final PodAdmissionQueue admissions;
    private final DropCounters drops;
    private final BlockedPacketReader blocked;
    private final NpcMetricsPort port;
    private final PolicyWatches watches;
    private final ClusterPolicyFile file;

    private volatile PolicyStatus status = PolicyStatus.starting("waiting for the API server");
    private Duration checkDue = MonotonicTime.now();
    private Duration countDue = checkDue;
    private final SyncSchedule schedule = new SyncSchedule();
    private String fault = "";
    private long faults;

    PolicyLoop(
            TaskQueue inbox,
            PolicyEnforcer enforcer,
            PodAdmissionQueue admissions,
            PolicyHost host,
            PolicyTables tables,
            PolicyWatches watches,
            ClusterPolicyFile file) {
        this.inbox = inbox;
        this.enforcer = enforcer;
        this.admissions = admissions;
        this.drops = new DropCounters(tables);
        this.blocked = new BlockedPacketReader(host.kernel());
        this.port = new NpcMetricsPort(host.metrics(), MonotonicTime::now);
        this.watches = watches;
        this.file = file;
    }

    /** The state after the last turn. Thread-safe. */
    PolicyStatus status() {
        return status;
    }

    /** A step that may fail. */
    private interface Step {
        void take() throws IOException;
    }

    @Override
    public void run() {
        while (!inbox.isClosed()) {
            List<NftEvent> notifications = inbox.await(untilNext());
            attempt(() -> enforcer.onNftEvents(notifications));
            Optional<Runnable> task = inbox.next();
            for (int i = 1; task.isPresent(); i++) {
                attempt(task.get()::run);
                task = i < MAX_TASKS_PER_TURN ? inbox.next() : Optional.empty();
            }
            attempt(this::check);
            attempt(this::sync);
            attempt(() -> enforcer.clusterPolicies().ifPresent(file::save));
            attempt(() -> admissions.process(enforcer));
            attempt(() -> status = enforcer.status()
                    .build(fault, faults, admissions.count(), drops.total(), blocked.total(), blocked.denied()));
        }
        blocked.close();
        port.close();
        enforcer.close();
        file.close();
    }

    private Duration untilNext() {
        Duration now = MonotonicTime.now();
        Duration untilCheck = checkDue.minus(now);
        return Comparators.max(
                Duration.ZERO,
                Comparators.min(untilCheck, schedule.untilDue(now).orElse(untilCheck)));
    }

    private void check() throws IOException {
        Duration now = MonotonicTime.now();
        if (now.compareTo(checkDue) >= 0) {
            checkDue = now.plus(CHECK_INTERVAL);
            enforcer.check();
            blocked.poll(enforcer.isEnforcing(), enforcer.explainer());
            port.reconcile(enforcer.isEnforcing(), enforcer.isIdle(), enforcer.hadController());
        }
        if (now.compareTo(countDue) >= 0) {
            countDue = now.plus(COUNTER_INTERVAL);
            drops.poll();
        }
    }

    private void sync() throws IOException {
        if (!enforcer.needsSync()) {
            schedule.settled();
            return;
        }
        Duration now = MonotonicTime.now();
        schedule.changed(now);
        if (!schedule.isDue(now, !admissions.isEmpty())) {
            return;
        }
        schedule.attempted(now);
        enforcer.sync();
        if (enforcer.needsPods()) {
            watches.watchPods();
        }
        if (enforcer.needsDnsService()) {
            watches.watchDnsService();
        }
        schedule.succeeded();
        if (!fault.isEmpty()) {
            fault = "";
            LOG.info("Network policies are in force again");
        }
    }

    private void attempt(Step step) {
        try {
            step.take();
        } catch (IOException e) {
            failed(String.valueOf(e.getMessage()), Optional.empty());
        } catch (RuntimeException | StackOverflowError e) {
            // The last handler of this thread: if the thread ended, policies would never change again.
            failed("internal error: " + e, Optional.of(e));
        }
    }

    /** Logs a failure once, until it ends or changes. */
    private void failed(String why, Optional<Throwable> bug) {
        faults++;
        schedule.failed();
        enforcer.invalidate();
        if (!fault.equals(why)) {
            fault = why;
            if (bug.isPresent()) {
                LOG.error("Cannot update network policies, will retry", bug.get());
            } else {
                LOG.error("Cannot update network policies, will retry: {}", why);
            }
        }
    }
}
