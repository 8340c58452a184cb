package io.fastdp.kubernetes.watch;

import java.time.Instant;

/**
 * Receives the Kubernetes objects of one resource type and their changes. All listeners are called on one shared
 * thread, so long work belongs on another. An exception is logged and affects only that call.
 */
public interface WatchListener {
    /** An object was created, or is reported for the first time. */
    void added(ClusterObject object);

    /** A known object has changed; its uid is the same. By default, it is added again. */
    default void changed(ClusterObject object) {
        added(object);
    }

    /** A known object was deleted. A new one with the same name is added after that. */
    void deleted(ObjectName name);

    /**
     * All existing objects have been reported. Called again each time that changes were lost and all objects were
     * listed again, after the differences.
     */
    void listed();

    /**
     * An object or a change could not be read. The last known state of the object remains.
     *
     * @param name either part is empty if parsing failed before it
     */
    default void skipped(ObjectName name, String why) {}

    /**
     * The watch is failing, so the known state may be outdated.
     *
     * @param since the start of the outage
     * @param why the reason, for the operator
     */
    default void disconnected(Instant since, String why) {}

    /**
     * The same, because the server refuses the agent's role. That may last until an operator grants a permission, and says
     * nothing about which objects exist.
     */
    default void forbidden(Instant since, String why) {
        disconnected(since, why);
    }

    /** The watch works again; missed changes have been reported or will follow. */
    default void reconnected() {}
}
