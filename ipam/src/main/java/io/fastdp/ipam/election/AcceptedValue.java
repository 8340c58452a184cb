package io.fastdp.ipam.election;

import io.fastdp.mesh.peer.PeerName;
import java.util.List;

/**
 * A value accepted in the Paxos election that chooses the peers among which the IP allocation range is first divided.
 * Immutable.
 *
 * @param value the chosen peers, in any order and possibly with duplicates; empty if nothing has been accepted
 * @param origin the proposal that first carried the value
 */
public record AcceptedValue(List<PeerName> value, ProposalId origin) {
    /** Nothing accepted. */
    public static final AcceptedValue NONE = new AcceptedValue(List.of(), ProposalId.NONE);

    public AcceptedValue {
        value = List.copyOf(value);
    }

    /** The chosen peers, each once, ascending. */
    public List<PeerName> peers() {
        return value.stream().distinct().sorted().toList();
    }
}
