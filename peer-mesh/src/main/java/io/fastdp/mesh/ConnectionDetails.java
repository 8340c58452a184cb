package io.fastdp.mesh;

import io.fastdp.mesh.peer.ConnectionFailure;
import java.util.Optional;

/**
 * The status of one mesh connection or connection attempt, as listed in {@link MeshStatus#connections}, together with a
 * code for the cause of its failure. Immutable.
 *
 * @param failure why the last attempt failed; empty for a live connection and during the first attempt
 */
public record ConnectionDetails(MeshStatus.ConnectionStatus status, Optional<ConnectionFailure> failure) {
    /** Separates the error from the time of the next attempt in the info text of a failed connection. */
    static final String RETRY = ", retry: ";

    /** The error of the last attempt, without the time of the next one; blank if there is none. */
    public String error() {
        int end = status.info().lastIndexOf(RETRY);
        return end < 0 ? status.info() : status.info().substring(0, end);
    }
}
