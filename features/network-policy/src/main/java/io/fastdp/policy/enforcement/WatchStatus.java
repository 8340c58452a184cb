package io.fastdp.policy.enforcement;

import io.fastdp.policy.PolicyState.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the state of the API server watches that policy enforcement needs: which initial lists have arrived, and which
 * watches are failing. Confined to one thread.
 */
final class WatchStatus {
    private final Set<Kind> listed = EnumSet.noneOf(Kind.class);
    private final Map<Kind, String> away = new EnumMap<>(Kind.class);
    private boolean hasNodesAnswer;
    private boolean hasNodes;
    private String clusterPolicyRefusal = "";

    /** Records that a kind was listed; returns whether this was its first list. */
    boolean add(Kind kind) {
        return listed.add(kind);
    }

    boolean has(Kind kind) {
        return listed.contains(kind);
    }

    /** Records that the node list has arrived, or keeps failing. Returns whether that is news. */
    boolean nodesAnswered(boolean isListed) {
        boolean isNews = !hasNodesAnswer || (isListed && !hasNodes);
        hasNodesAnswer = true;
        hasNodes |= isListed;
        return isNews;
    }

    /** @param areNeeded whether a policy selects nodes, so that not even a failure ends the wait */
    boolean awaitsNodes(boolean areNeeded) {
        return areNeeded ? !hasNodes : !hasNodesAnswer;
    }

    /** @param reason why the API server refuses to list cluster policies; blank if it does not */
    void clusterPoliciesForbidden(String reason) {
        clusterPolicyRefusal = reason;
    }

    /** Why the policies in force may differ from those of the cluster, as lines for the operator. */
    List<String> doubts() {
        List<String> doubts = new ArrayList<>();
        outages().forEach(why -> doubts.add("network policies may be stale: " + why));
        if (!clusterPolicyRefusal.isEmpty()) {
            doubts.add("ClusterNetworkPolicy objects cannot be read, so they may not be enforced: "
                    + clusterPolicyRefusal);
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
            kinds.add("node list");
        }
        if (awaitsDnsService) {
            kinds.add("DNS Service");
        }
        return kinds.isEmpty() ? "the host" : "the API server: " + String.join(", ", kinds);
    }
}
