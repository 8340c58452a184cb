package io.fastdp.diagnostics.report;

import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.controller.device.SkipReason;
import java.util.List;
import java.util.Optional;

/**
 * The kind of a node's data path. Immutable.
 *
 * @param skipped why the node does not use a faster kind, one reason per kind, the fastest first; empty if there is an
 *     openvswitch datapath, or if the reasons are not known yet
 */
public record DataPathReport(
        @JsonCode(ifUnknown = "UNKNOWN") Type type, List<SkipReason> skipped) implements Capitalized {

    /** What forwards the overlay traffic. */
    public enum Type {
        OPENVSWITCH,
        VXLAN,
        SLEEVE,
        UNKNOWN
    }

    /** False while the agent is still choosing. */
    public boolean isChosen() {
        return type == Type.OPENVSWITCH || !skipped.isEmpty();
    }

    /** The type of a bridge without a datapath, and why it has none. */
    public Optional<String> fallbackDescription() {
        return skipped.isEmpty()
                ? Optional.empty()
                : Optional.of((type == Type.VXLAN ? "vxlan (" : "bridge (") + SkipReason.describe(skipped) + ")");
    }
}
