package io.fastdp.mesh.connection;

import java.util.Optional;

/**
 * The mesh's interface to the data plane, which carries container traffic between two connected peers. It is
 * implemented outside the mesh. The mesh calls it on its event loop, so it must not block. See docs/develop/protocol.md.
 */
public interface Overlay {
    /**
     * The value of the {@code Overlays} feature that this peer announces: names in order of preference, separated by
     * single spaces, for example {@code fastdp sleeve}. Empty: the feature is not sent.
     */
    Optional<String> feature();

    /**
     * Prepares the overlay of a connection whose remote is known and that is about to be added. Passive: nothing is
     * sent before {@link OverlayConnection#confirm}. The link may be used from then on.
     *
     * @throws OverlayRefusedException closes the connection, its message is the logged reason
     */
    OverlayConnection prepare(OverlaySetup setup) throws OverlayRefusedException;
}
