package io.fastdp.diagnostics.report;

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
public record MulticastReport(Optional<String> error, Optional<FloodReason> flood, List<FloodedPeer> floodedPeers) {

    /** A node that is sent all groups. Its nickname is blank if unknown. */
    public record FloodedPeer(String name, String nickName, FloodReason reason) {}
}
