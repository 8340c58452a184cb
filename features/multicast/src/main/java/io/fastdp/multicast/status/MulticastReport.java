package io.fastdp.multicast.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.diagnostics.report.Section;
import io.fastdp.multicast.group.FloodReason;
import java.util.List;
import java.util.Optional;

/**
 * The section of an agent's status report that describes multicast snooping, which sends a group's frames only towards
 * its subscribers. Only an agent with {@code --multicast-snooping} reports it. Immutable.
 *
 * @param error why the kernel does not filter
 * @param flood why this node asks for all groups; empty also if this version does not know the code
 * @param floodedPeers the other nodes that are sent all groups, for a reason that this version knows
 */
public record MulticastReport(
        Optional<String> error,
        @JsonProperty("Flooded") @JsonCode Optional<FloodReason> flood,
        @JsonUnwrapped @JsonLenient Counts counts,
        @JsonProperty(required = true) List<FloodedPeer> floodedPeers)
        implements Capitalized {
    public static final Section<MulticastReport> SECTION = new Section<>("Multicast", MulticastReport.class);

    /** The groups and subscribers on this node, the copies of multicast frames so far, and the other nodes. */
    public record Counts(
            int groups,
            int subscribers,
            long sentPackets,
            long sentBytes,
            long suppressedPackets,
            long suppressedBytes,
            int peers)
            implements Capitalized {}

    /** A node that is sent all groups. Its nickname is blank if unknown. */
    public record FloodedPeer(
            String name, String nickName, @JsonCode FloodReason reason) implements Capitalized {}
}
