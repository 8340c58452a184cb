package io.fastdp.policy.enforcement;

import com.google.common.collect.ImmutableList;
import io.fastdp.base.text.Abridged;
import io.fastdp.policy.PolicyState.Kind;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Policy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks the state of the API server watches that policy enforcement needs: which initial lists have arrived, and which
 * watches are failing. Confined to one thread.
 */
final class WatchStatus {
    private static final int MAX_NAMED = 10;

    /** The status reports both kinds of policies as one list. */
    private enum Subject {
        NAMESPACE(Kind.NAMESPACE),
        POD(Kind.POD),
        POLICY(Kind.NETWORK_POLICY, Kind.CLUSTER_POLICY);

        private final ImmutableList<Kind> kinds;

        Subject(Kind... kinds) {
            this.kinds = ImmutableList.copyOf(kinds);
        }
    }

    private final Set<Kind> listed = EnumSet.noneOf(Kind.class);
    private final Map<Kind, String> failures = new EnumMap<>(Kind.class);
    private boolean hasNodesAnswer;
    private boolean hasNodes;
    private Optional<String> nodesOutage = Optional.empty();
    private Optional<String> clusterPolicyRefusal = Optional.empty();

    void listed(Kind kind) {
        listed.add(kind);
    }

    void failed(Kind kind, String why) {
        failures.put(kind, why);
    }

    void recovered(Kind kind) {
        failures.remove(kind);
    }

    /** Whether both kinds of policies have been listed. */
    boolean hasPolicies() {
        return listed.containsAll(Subject.POLICY.kinds);
    }

    void nodesListed() {
        hasNodesAnswer = true;
        hasNodes = true;
    }

    void nodesFailed(String why) {
        hasNodesAnswer = true;
        nodesOutage = Optional.of(why);
    }

    void nodesRecovered() {
        nodesOutage = Optional.empty();
    }

    /** @param areNeeded whether a rule depends on nodes, so that not even a failure ends the wait */
    boolean awaitsNodes(boolean areNeeded) {
        return areNeeded ? !hasNodes : !hasNodesAnswer;
    }

    /** @param reason the problem for the operator; empty if the API server does not refuse to list cluster policies */
    void clusterPoliciesForbidden(Optional<String> reason) {
        clusterPolicyRefusal = reason;
    }

    /**
     * Why the policies in force may differ from those of the cluster, as lines for the operator.
     *
     * @param inForce supplies the policies that have rules in the kernel
     */
    List<String> doubts(Supplier<Set<NamespacedName>> inForce) {
        List<String> doubts = new ArrayList<>();
        Stream.concat(outages().stream(), nodesOutage.stream())
                .forEach(why -> doubts.add("network policies may be stale: " + why));
        boolean concernsAll = !doubts.isEmpty() || !hasPolicies();
        clusterPolicyRefusal.ifPresent(doubts::add);
        if (!doubts.isEmpty()) {
            List<String> kept = inForce.get().stream()
                    .filter(policy -> concernsAll || policy.isClusterScoped())
                    .sorted()
                    .map(policy -> Policy.kindOf(policy) + " " + policy)
                    .toList();
            if (!kept.isEmpty()) {
                doubts.add("the rules of these policies stay in force, but cannot be refreshed: "
                        + Abridged.join(kept, MAX_NAMED));
            }
        }
        return doubts;
    }

    /** The reason for each failing watch. */
    Collection<String> outages() {
        return Stream.of(Subject.values())
                .flatMap(each -> outage(each).stream())
                .toList();
    }

    private Optional<String> outage(Subject subject) {
        return subject.kinds.stream()
                .map(failures::get)
                .filter(Objects::nonNull)
                .findFirst();
    }

    /** What enforcement is waiting for, as text for the operator. */
    String missing(boolean needsPods, boolean needsNodes, boolean awaitsDnsService) {
        List<String> kinds = new ArrayList<>();
        for (Subject each : Subject.values()) {
            if ((needsPods || each == Subject.POLICY) && !listed.containsAll(each.kinds)) {
                kinds.add(list(each.name().toLowerCase(Locale.ROOT), outage(each)));
            }
        }
        if (needsPods && awaitsNodes(needsNodes)) {
            kinds.add(list("node", nodesOutage));
        }
        if (awaitsDnsService) {
            kinds.add("DNS Service");
        }
        return kinds.isEmpty() ? "the host" : "the API server: " + String.join(", ", kinds);
    }

    private static String list(String kind, Optional<String> outage) {
        return kind + " list" + outage.map(why -> " (" + why + ")").orElse("");
    }
}
