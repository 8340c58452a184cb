package io.fastdp.diagnostics.report;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.json.JsonRecord.Capitalized;
import java.util.List;
import java.util.Optional;

/**
 * The internal state of each overlay, of which only the openvswitch datapath reports any. Immutable.
 *
 * @param fastdp empty if the node has no such datapath
 * @param sleeve always empty, as in Weave Net
 */
public record OverlayReport(
        Optional<Datapath> fastdp, @JsonInclude(ALWAYS) Optional<String> sleeve) implements JsonRecord {
    public static final OverlayReport NONE = new OverlayReport(Optional.empty(), Optional.empty());

    /** In the agent, the first access to either list reads it from the kernel, and may block meanwhile. */
    public record Datapath(List<Vport> vports, List<Flow> flows) implements Capitalized {}

    /** A port of the datapath. Its type is {@code internal}, {@code netdev} or {@code vxlan}. */
    public record Vport(@JsonProperty("ID") int number, String name, String typeName) implements Capitalized {}

    /**
     * A flow as the kernel has it, with the traffic that it has forwarded so far.
     *
     * @param keys each flow key as text, {@code InPortFlowKey{vport: 2}}
     * @param actions each action as text, {@code OutputAction{vport: 1}}
     * @param used kernel's time of last use in milliseconds since boot, 0 if never
     */
    public record Flow(
            @JsonProperty("FlowKeys") List<String> keys, List<String> actions, long packets, long bytes, long used)
            implements Capitalized {}
}
