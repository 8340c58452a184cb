package io.fastdp.mesh;

import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.connection.PeerConnection;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.wire.Password;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The passwords that this peer accepts, and the one that each connection uses. Only the mesh loop changes them. */
final class MeshPasswords {
    private final Map<PeerName, Password> used = new ConcurrentHashMap<>();
    private List<Password> accepted;

    MeshPasswords(Optional<Password> initial) {
        accepted = initial.stream().toList();
    }

    boolean accepts(List<Password> oldestFirst) {
        return accepted.equals(oldestFirst);
    }

    void accept(List<Password> oldestFirst) {
        accepted = oldestFirst;
    }

    List<Password> newestFirst() {
        return accepted.reversed();
    }

    Optional<Password> oldest() {
        return accepted.stream().findFirst();
    }

    boolean isOutdated(PeerConnection connection) {
        return accepted.size() > 1 && connection.password().equals(oldest());
    }

    /** Closes a connection whose password is no longer accepted, and returns whether it did. */
    boolean closeIfRemoved(PeerConnection connection) {
        boolean isRemoved =
                connection.password().filter(it -> !accepted.contains(it)).isPresent();
        if (isRemoved) {
            connection.close(CloseReason.ERROR, ConnectionFailure.PASSWORD, "its password was removed from this host");
        }
        return isRemoved;
    }

    void added(MeshLink link) {
        link.connection().password().ifPresent(it -> used.put(link.remote().name(), it));
    }

    void removed(MeshLink link) {
        used.remove(link.remote().name());
    }

    Map<PeerName, Password> used() {
        return Collections.unmodifiableMap(used);
    }
}
