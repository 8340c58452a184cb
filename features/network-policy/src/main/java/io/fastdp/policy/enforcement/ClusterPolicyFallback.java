package io.fastdp.policy.enforcement;

import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.watch.ClusterObject;
import io.fastdp.kubernetes.watch.ObjectName;
import io.fastdp.kubernetes.watch.WatchListener;
import io.fastdp.policy.ClusterPolicySources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Stands in for the first list of cluster policies while the API server forbids it. It reports the previous agent's policies
 * instead, so that their rules stay in force and NetworkPolicy does not wait for the permission. Confined to the watch
 * thread.
 */
final class ClusterPolicyFallback implements WatchListener {
    private final WatchListener listener;
    private final Consumer<Optional<String>> onRefusal;
    /** Whether the saved policies reproduce the rules in the kernel. If not, only a real list may replace those. */
    private final boolean isUsable;
    /** The saved policies about which the server has said nothing yet. */
    private final Map<ObjectName, ClusterObject> unconfirmed = new HashMap<>();
    /** Those of them that the listener has received. */
    private final Set<ObjectName> reported = new HashSet<>();

    private boolean isListed;

    /**
     * Reports nothing yet.
     *
     * @param saved the result of {@link InheritedRules#lastKnown}
     * @param onRefusal receives the text for the operator, or nothing when the refusal has ended
     */
    ClusterPolicyFallback(
            Optional<ClusterPolicySources> saved, WatchListener listener, Consumer<Optional<String>> onRefusal) {
        this.listener = listener;
        this.onRefusal = onRefusal;
        this.isUsable = saved.isPresent();
        for (String line : saved.orElse(ClusterPolicySources.NONE).lines()) {
            try {
                ClusterObject policy = ClusterObject.of(JsonField.parse(line));
                unconfirmed.put(policy.name(), policy);
            } catch (IOException e) {
                throw new UncheckedIOException("a saved cluster policy is not JSON, although its checksum is right", e);
            }
        }
    }

    @Override
    public void added(ClusterObject policy) {
        unconfirmed.remove(policy.name());
        reported.remove(policy.name());
        listener.added(policy);
    }

    @Override
    public void deleted(ObjectName name) {
        listener.deleted(name);
    }

    @Override
    public void skipped(ObjectName name, String why) {
        Optional.ofNullable(unconfirmed.get(name)).ifPresent(this::added);
        listener.skipped(name, why);
    }

    @Override
    public void listed() {
        reported.forEach(listener::deleted);
        reported.clear();
        unconfirmed.clear();
        isListed = true;
        listener.listed();
    }

    @Override
    public void disconnected(Instant since, String why) {
        listener.disconnected(since, why);
    }

    @Override
    public void forbidden(Instant since, String why) {
        listener.reconnected(); // the server answers, so new pods can rely on the other watches
        if (isListed || isUsable) {
            onRefusal.accept(Optional.of(
                    "ClusterNetworkPolicy objects cannot be read, so new and changed ones are not enforced: " + why));
            unconfirmed.values().stream()
                    .filter(policy -> reported.add(policy.name()))
                    .forEach(listener::added);
            listener.listed();
        } else {
            onRefusal.accept(Optional.of(
                    "ClusterNetworkPolicy objects cannot be read, and the previous agent did not save those in force,"
                            + " so no policy is updated until the permission is granted or their CRD is deleted: "
                            + why));
        }
    }

    @Override
    public void reconnected() {
        listener.reconnected();
        onRefusal.accept(Optional.empty());
    }
}
