package io.fastdp.kubernetes.watch;

import com.google.common.hash.Hashing;
import io.fastdp.base.collect.LinearProbingTable;
import io.fastdp.kubernetes.watch.ObjectSlots.Known;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which Kubernetes objects have been reported to a {@link WatchListener}, by name, uid and resource version.
 * When the watch has to list all objects again, this class reports only those that were added, changed or deleted
 * meanwhile. Not thread-safe.
 */
final class KnownObjects {
    private static final Logger LOG = LoggerFactory.getLogger(KnownObjects.class);

    private final WatchListener listener;
    private final LinearProbingTable<ObjectName, Known> known = new LinearProbingTable<>(ObjectSlots::new);
    private int list;

    /** An object's uid and version are only compared, so hashes of 64 bits stand for them. That saves 120 bytes per pod. */
    private static long hash(String text) {
        return Hashing.murmur3_128().hashUnencodedChars(text).asLong();
    }

    KnownObjects(WatchListener listener) {
        this.listener = listener;
    }

    /** Starts a full list, which {@link #endList} completes. */
    void beginList() {
        list++;
    }

    /** Reports known objects that were not in the list as deleted. */
    void endList() {
        List<ObjectName> missing = known.entries()
                .filter(each -> each.getValue().list() != list)
                .map(Map.Entry::getKey)
                .toList();
        missing.forEach(this::delete);
        notifyListener(WatchListener::listed);
    }

    /** Records an existing object, and reports it if it is new or changed. */
    void put(ClusterObject object) {
        Known before = known.get(object.name());
        if (before != null && before.uid() != hash(object.uid())) {
            delete(object.name());
            before = null;
        }
        known.put(object.name(), new Known(hash(object.uid()), hash(object.version()), list));
        if (before == null) {
            notifyListener(to -> to.added(object));
        } else if (before.version() != hash(object.version())) {
            notifyListener(to -> to.changed(object));
        }
    }

    /** Reports a deletion, unless it concerns an earlier object of that name. */
    void delete(ObjectName name, String uid) {
        Known before = known.get(name);
        if (before != null && before.uid() == hash(uid)) {
            delete(name);
        }
    }

    private void delete(ObjectName name) {
        known.remove(name);
        notifyListener(to -> to.deleted(name));
    }

    /**
     * Keeps an object that exists but cannot be parsed. A known one with the same name and another uid is reported as
     * deleted.
     */
    void keep(ClusterObject partial) {
        Known before = known.get(partial.name());
        if (before != null && !partial.uid().isEmpty() && before.uid() != hash(partial.uid())) {
            delete(partial.name());
        } else if (before != null) {
            known.put(partial.name(), new Known(before.uid(), before.version(), list));
        }
    }

    /** Whether exactly this state of the object is known. */
    boolean has(ClusterObject object) {
        Known present = known.get(object.name());
        return present != null && present.uid() == hash(object.uid()) && present.version() == hash(object.version());
    }

    /** Calls the listener. */
    void notifyListener(Consumer<WatchListener> call) {
        try {
            call.accept(listener);
        } catch (RuntimeException e) {
            // the fault is the listener's, and the other objects must still be reported
            LOG.error("A watch listener failed with an internal error", e);
        }
    }
}
