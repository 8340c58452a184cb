package io.fastdp.policy.blocked;

import io.fastdp.policy.ClusterMatch;
import java.util.Optional;

/** Explains why network policies dropped a packet. */
public interface DropExplainer {
    /** The endpoints and the reason, for the operator. */
    String text(DroppedPacket packet);

    /** The rule of a cluster policy that denies the packet, if one does. */
    default Optional<ClusterMatch> denial(DroppedPacket packet) {
        return Optional.empty();
    }
}
