package io.fastdp.controller.attach;

import java.util.Optional;

/**
 * The Kubernetes pod that a container belongs to, as the container runtime names it. Immutable.
 *
 * @param namespace blank if only the uid is known
 * @param name blank if only the uid is known
 * @param uid blank if the runtime does not provide it
 */
public record PodRef(String namespace, String name, String uid) {
    /** A single token that identifies the pod: the uid if there is one, since names can be long. */
    public String note() {
        return uid.isEmpty() ? namespace + "/" + name : uid;
    }

    /**
     * Reads what {@link #note} wrote.
     *
     * @param name namespace and name, if they were saved beside a uid
     */
    static PodRef ofNote(String note, Optional<String> name) {
        String uid = note.contains("/") ? "" : note;
        String named = name.orElse(note);
        int slash = named.indexOf('/');
        return slash < 0
                ? new PodRef("", "", uid)
                : new PodRef(named.substring(0, slash), named.substring(slash + 1), uid);
    }

    /** Whether both refer to one pod, judged by the names if a uid is unknown. */
    public boolean isSame(PodRef other) {
        boolean hasUids = !uid.isEmpty() && !other.uid.isEmpty();
        return hasUids ? uid.equals(other.uid) : toString().equals(other.toString());
    }

    @Override
    public String toString() {
        return name.isEmpty() ? uid : namespace + "/" + name;
    }
}
