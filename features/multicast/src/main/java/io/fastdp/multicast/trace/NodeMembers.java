package io.fastdp.multicast.trace;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One node's part in the trace of a multicast group: its containers that have joined the group, and whether the probe
 * reached them. Immutable.
 *
 * @param arrived whether the probe was seen on the node
 * @param omitted how many more members the node has, none of which fared worse than the listed ones
 * @param isolated how many subscribers are in another network than the sender; empty if none is
 * @param blocksSender present if the sender is on this node, and network policies keep it from sending
 */
record NodeMembers(
        boolean arrived,
        @JsonProperty(required = true) List<Member> members,
        int omitted,
        Optional<Integer> isolated,
        Optional<Boolean> blocksSender)
        implements JsonRecord {
    /** Keeps the responses of a large cluster small if every container has joined the group. */
    private static final int MAX_LISTED = 20;

    /**
     * A container that has joined the group, or the host itself.
     *
     * @param mac the MAC address of its fastdp interface
     * @param device the name of its fastdp interface
     * @param joinedOn the interface on which it has joined
     * @param delivered whether the probe was passed to its fastdp interface
     * @param listens false if the trace names a UDP port, and no socket in the container has that port
     * @param blocked present if network policies keep it from receiving
     */
    record Member(
            String name,
            String mac,
            String device,
            String joinedOn,
            boolean delivered,
            boolean listens,
            Optional<Boolean> blocked)
            implements JsonRecord {
        static Member of(String name, String mac, String device, String joinedOn, boolean listens) {
            return new Member(name, mac, device, joinedOn, false, listens, Optional.empty());
        }

        /** Whether it has joined on its fastdp interface. Otherwise its kernel drops the frames from fastdp. */
        boolean isSubscriber() {
            return joinedOn.equals(device);
        }

        Member asDelivered() {
            return new Member(name, mac, device, joinedOn, true, listens, blocked);
        }

        Member asBlocked() {
            return new Member(name, mac, device, joinedOn, delivered, listens, Optional.of(true));
        }

        boolean isMissed() {
            return isSubscriber() && !delivered;
        }
    }

    /** Lists the members with faults first, up to the limit. */
    static NodeMembers of(boolean arrived, List<Member> all) {
        List<Member> listed = all.stream()
                .sorted(Comparator.comparing((Member member) -> !member.isMissed())
                        .thenComparing(Member::isSubscriber))
                .limit(MAX_LISTED)
                .toList();
        return new NodeMembers(arrived, listed, all.size() - listed.size(), Optional.empty(), Optional.empty());
    }

    NodeMembers withIsolated(int count) {
        return new NodeMembers(arrived, members, omitted, Optional.of(count).filter(it -> it > 0), blocksSender);
    }

    NodeMembers withBlockedSender(boolean isBlocked) {
        return new NodeMembers(arrived, members, omitted, isolated, isBlocked ? Optional.of(true) : Optional.empty());
    }
}
