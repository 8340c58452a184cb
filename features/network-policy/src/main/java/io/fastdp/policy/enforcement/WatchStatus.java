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
    private boolean awaitsNodes = true;

    /** Records that a kind was listed; returns whether this was its first list. */
    boolean add(Kind kind) {
        return listed.add(kind);
    }

    boolean has(Kind kind) {
        return listed.contains(kind);
    }

    /** Stops waiting for the node list; returns whether it was still awaited. */
    boolean stopAwaitingNodes() {
        boolean was = awaitsNodes;
        awaitsNodes = false;
        return was;
    }

    boolean awaitsNodes() {
        return awaitsNodes;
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
    String missing(boolean needsPods) {
        List<String> kinds = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            boolean isWanted = needsPods || kind == Kind.POLICY;
            if (isWanted && !listed.contains(kind)) {
                kinds.add(kind.name().toLowerCase(Locale.ROOT) + " list"
                        + (away.containsKey(kind) ? " (" + away.get(kind) + ")" : ""));
            }
        }
        if (needsPods && awaitsNodes) {
            kinds.add("node list");
        }
        return kinds.isEmpty() ? "the host" : "the API server: " + String.join(", ", kinds);
    }
}
