package io.fastdp.policy.blocked;

import io.fastdp.policy.ClusterMatch;
import java.util.Optional;
import java.util.function.Supplier;

/** Explains why network policies dropped a packet. */
public interface DropExplainer {
    /**
     * The result of one evaluation of the policies.
     *
     * @param text the endpoints and the reason, for the operator; built only for a packet that is logged
     * @param denial the rule of a cluster policy that denies the packet, if one does
     */
    record Explanation(Supplier<String> text, Optional<ClusterMatch> denial) {}

    Explanation explain(DroppedPacket packet);
}
