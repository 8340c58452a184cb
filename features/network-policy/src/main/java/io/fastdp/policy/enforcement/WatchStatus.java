package io.fastdp.policy.enforcement;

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
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks the state of the API server watches that policy enforcement needs: which initial lists have arrived, and which
 * watches are failing. Confined to one thread.
 */
final class WatchStatus {
    private static final int MAX_NAMED = 10;

    private final Set<Kind> listed = EnumSet.noneOf(Kind.class);
    private final Map<Kind, String> away = new EnumMap<>(Kind.class);
    private boolean hasNodesAnswer;
    private boolean hasNodes;
    private String nodesOutage = "";
    private String clusterPolicyRefusal = "";

    /** Records that a kind was listed; returns whether this was its first list. */
    boolean add(Kind kind) {
        return listed.add(kind);
    }

    boolean has(Kind kind) {
        return listed.contains(kind);
    }

    /** Records that the nodes were listed; returns whether this was their first list. */
    boolean nodesListed() {
        boolean isFirst = !hasNodes;
        hasNodesAnswer = true;
        hasNodes = true;
        return isFirst;
    }

    /** @param reason why the watch of nodes fails; blank if it has recovered */
    void nodesAway(String reason) {
        hasNodesAnswer = true;
        nodesOutage = reason;
    }

    /** @param areNeeded whether a rule depends on nodes, so that not even a failure ends the wait */
    boolean awaitsNodes(boolean areNeeded) {
        return areNeeded ? !hasNodes : !hasNodesAnswer;
    }

    /** @param reason the problem for the operator; blank if the API server does not refuse to list cluster policies */
    void clusterPoliciesForbidden(String reason) {
        clusterPolicyRefusal = reason;
    }

    /**
     * Why the policies in force may differ from those of the cluster, as lines for the operator.
     *
     * @param inForce supplies the policies that have rules in the kernel
     */
    List<String> doubts(Supplier<Set<NamespacedName>> inForce) {
        List<String> doubts = new ArrayList<>();
        Stream.concat(outages().stream(), Stream.of(nodesOutage))
                .filter(why -> !why.isEmpty())
                .forEach(why -> doubts.add("network policies may be stale: " + why));
        boolean concernsAll = !doubts.isEmpty() || !has(Kind.POLICY);
        if (!clusterPolicyRefusal.isEmpty()) {
            doubts.add(clusterPolicyRefusal);
        }
        if (!doubts.isEmpty()) {
            List<String> kept = inForce.get().stream()
                    .filter(policy -> concernsAll || policy.isClusterScoped())
                    .sorted()
                    .map(policy -> Policy.kindOf(policy) + " " + policy)
                    .toList();
            if (!kept.isEmpty()) {
                doubts.add("the rules of these policies stay in force, but cannot be refreshed: "
                        + String.join(", ", kept.subList(0, Math.min(kept.size(), MAX_NAMED)))
                        + (kept.size() > MAX_NAMED ? " and " + (kept.size() - MAX_NAMED) + " more" : ""));
            }
        }
        return doubts;
    }

    /** @param reason why the watch fails; blank if it has recovered */
    void away(Kind kind, String reason) {
        if (reason.isEmpty()) {
            away.remove(kind);
        } else {
            away.put(kind, reason);
        }
    }

    /** The reason for each failing watch. */
    Collection<String> outages() {
        return away.values();
    }

    /** What enforcement is waiting for, as text for the operator. */
    String missing(boolean needsPods, boolean needsNodes, boolean awaitsDnsService) {
        List<String> kinds = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            boolean isWanted = needsPods || kind == Kind.POLICY;
            if (isWanted && !listed.contains(kind)) {
                kinds.add(kind.name().toLowerCase(Locale.ROOT) + " list"
                        + (away.containsKey(kind) ? " (" + away.get(kind) + ")" : ""));
            }
        }
        if (needsPods && awaitsNodes(needsNodes)) {
            kinds.add("node list" + (nodesOutage.isEmpty() ? "" : " (" + nodesOutage + ")"));
        }
        if (awaitsDnsService) {
            kinds.add("DNS Service");
        }
        return kinds.isEmpty() ? "the host" : "the API server: " + String.join(", ", kinds);
    }
}
