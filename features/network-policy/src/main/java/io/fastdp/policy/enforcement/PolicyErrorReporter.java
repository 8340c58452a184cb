package io.fastdp.policy.enforcement;

import com.google.common.base.Ascii;
import io.fastdp.kubernetes.api.ApiBackoff;
import io.fastdp.kubernetes.api.ApiException;
import io.fastdp.kubernetes.api.WarningEvent;
import io.fastdp.policy.PolicyState;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyError;
import io.fastdp.policy.table.ContentHash;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports errors in policies. Each error that affects a local pod is logged once and recorded once as a
 * Kubernetes event on the policy. Confined to one thread.
 */
final class PolicyErrorReporter {
    /** The maximum number of errors logged at once; further ones are only counted. */
    private static final int MAX_LINES = 20;
    /** The maximum number of queued events, since only one is sent per periodic check. */
    private static final int MAX_QUEUED = 100;
    /** How much of a policy's name goes into an event's name, which is limited to 253 characters. */
    private static final int MAX_NAME_LENGTH = 200;

    private static final int SHOWN_IN_STATUS = 3;
    private static final int TOO_MANY_REQUESTS = 429; // RFC 6585
    private static final int SERVER_ERROR = 500;

    private static final Logger LOG = LoggerFactory.getLogger(PolicyErrorReporter.class);

    private final String node;
    private final Events events;
    private final Executor background;
    private final Supplier<Duration> clock;
    private final ApiBackoff backoff = new ApiBackoff(Math::random);
    /** The earliest time at which the next event may be sent. */
    private Duration due;

    private boolean isPermissionReported;
    private final Queue<WarningEvent> waiting = new ArrayDeque<>();
    private final Set<PolicyError> reported = new HashSet<>();
    /** Why policies are not enforced on this node. The next field has the policies on which that was reported. */
    private Optional<String> obstacle = Optional.empty();

    private final Set<NamespacedName> reportedUnenforced = new HashSet<>();
    private List<PolicyError> all = List.of();
    private boolean isStale = true;
    private CompletableFuture<Optional<Postponed>> sending = CompletableFuture.completedFuture(Optional.empty());

    /** Creates Kubernetes events. */
    interface Events {
        /** Blocks. */
        void create(WarningEvent warning) throws ApiException;
    }

    /** @param background creates one event at a time */
    PolicyErrorReporter(String node, Events events, Executor background, Supplier<Duration> clock) {
        this.node = node;
        this.events = events;
        this.background = background;
        this.clock = clock;
        this.due = clock.get();
    }

    /** Returns a new list with the first errors and the number of the others, for the status. */
    List<String> summary() {
        List<String> lines = new ArrayList<>();
        all.stream().limit(SHOWN_IN_STATUS).forEach(error -> lines.add(error.toString()));
        if (all.size() > SHOWN_IN_STATUS) {
            lines.add((all.size() - SHOWN_IN_STATUS) + " more errors in network policies");
        }
        return lines;
    }

    /** Records that a policy has changed. */
    void changed() {
        isStale = true;
    }

    /**
     * Collects the errors of all policies, and reports the new ones.
     *
     * @param refused policies whose rules the kernel rejects, which are already logged
     * @param uids of all policies
     */
    void find(PolicyState state, Set<NamespacedName> refused, Map<NamespacedName, String> uids) {
        if (isStale) {
            isStale = false;
            all = state.problems();
            Set<PolicyError> present = new HashSet<>(all);
            reported.removeIf(problem -> !present.contains(problem) && !refused.contains(problem.policy()));
        }
        if (!all.isEmpty()) {
            Set<NamespacedName> inUse = state.inUse();
            List<PolicyError> fresh = all.stream()
                    .filter(problem -> inUse.contains(problem.policy()) && reported.add(problem))
                    .toList();
            fresh.stream().limit(MAX_LINES).forEach(problem -> LOG.warn("{}", problem));
            if (fresh.size() > MAX_LINES) {
                LOG.warn("There are {} more errors in network policies", fresh.size() - MAX_LINES);
            }
            fresh.forEach(problem -> queue(problem, uids));
        }
        for (NamespacedName policy : refused) {
            PolicyError problem = new PolicyError(
                    policy, "spec", "the kernel rejects its rules: pods that it isolates have no connections");
            if (reported.add(problem)) {
                queue(problem, uids);
            }
        }
    }

    /** Reports a policy that was changed to an unreadable one, so that its last version stays in force. */
    void unreadable(NamespacedName policy, String why, Map<NamespacedName, String> uids) {
        queue(new PolicyError(policy, "spec", "the previous version stays in force, since " + why), uids);
    }

    /**
     * Adds an event to each policy that is not enforced on this node. Nodes with the same reason share one event.
     *
     * @param why empty if policies are enforced
     * @param used policies that isolate a pod of this node
     */
    void notInForce(Optional<String> why, Set<NamespacedName> used, Map<NamespacedName, String> uids) {
        if (!why.equals(obstacle)) {
            obstacle = why;
            reportedUnenforced.clear();
        }
        if (why.isPresent()) {
            for (NamespacedName policy : used) {
                if (reportedUnenforced.add(policy)) {
                    queue(new PolicyError(policy, "spec", why.get()), "not in force on node " + node + ": ", uids);
                }
            }
        }
    }

    private void queue(PolicyError problem, Map<NamespacedName, String> uids) {
        queue(problem, problem.field() + ": ", uids);
    }

    private void queue(PolicyError problem, String prefix, Map<NamespacedName, String> uids) {
        NamespacedName policy = problem.policy();
        String uid = uids.getOrDefault(policy, "");
        String name = Ascii.truncate(policy.name(), MAX_NAME_LENGTH, "");
        if (waiting.size() < MAX_QUEUED) {
            waiting.add(new WarningEvent(
                    name + "." + ContentHash.of(List.of(uid, problem.field(), problem.text())),
                    new WarningEvent.Subject(
                            policy.isClusterScoped()
                                    ? ClusterPolicy.GROUP + "/" + ClusterPolicy.VERSIONS.get(0)
                                    : "networking.k8s.io/v1",
                            Policy.kindOf(policy),
                            policy.namespace(),
                            policy.name(),
                            uid),
                    "NotEnforced",
                    prefix + problem.text(),
                    node));
        }
    }

    /** Sends the next queued event; to be called regularly. */
    void sendNextEvent() {
        if (!sending.isDone()) {
            return;
        }
        if (!sending.isCompletedExceptionally()) {
            sending.join().ifPresent(this::postpone);
        }
        sending = CompletableFuture.completedFuture(Optional.empty());
        if (waiting.isEmpty() || clock.get().compareTo(due) < 0) {
            return;
        }
        WarningEvent next = waiting.remove();
        try {
            sending = CompletableFuture.supplyAsync(() -> create(next), background);
        } catch (OutOfMemoryError e) {
            LOG.warn("Cannot start a thread to create event {}, will retry: {}", next.event(), e.getMessage());
            waiting.add(next);
        }
    }

    /** An event that could not be created, for a reason that has nothing to do with its policy. */
    private record Postponed(WarningEvent warning, ApiException reason) {}

    /** Creates an event; returns it if it should be retried. */
    private Optional<Postponed> create(WarningEvent warning) {
        try {
            events.create(warning);
            backoff.reset();
        } catch (ApiException e) {
            if (isPermissionMissing(e)
                    || e.status() == 0
                    || e.status() == TOO_MANY_REQUESTS
                    || e.status() >= SERVER_ERROR) {
                return Optional.of(new Postponed(warning, e));
            }
            // A conflict: another node has reported it. Forbidden: its namespace is being deleted, or its quota is used
            // up.
            LOG.debug("Cannot create event {}: {}", warning.event(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("Creating an event failed with an internal error", e);
        }
        return Optional.empty();
    }

    /** Whether the service account may not create events at all, in the words of every authorizer of the API server. */
    private static boolean isPermissionMissing(ApiException refusal) {
        return refusal.isForbidden() && String.valueOf(refusal.getMessage()).contains("cannot create resource");
    }

    /** Requeues the event at the end, and backs off before sending the next one. */
    private void postpone(Postponed event) {
        waiting.add(event.warning());
        due = clock.get().plus(backoff.after(event.reason()));
        if (isPermissionMissing(event.reason()) && !isPermissionReported) {
            isPermissionReported = true;
            LOG.warn(
                    "Cannot create events, so errors in network policies are only logged: {}",
                    event.reason().getMessage());
        }
    }

    /** The errors in all policies of the cluster. */
    List<PolicyError> all() {
        return all;
    }
}
