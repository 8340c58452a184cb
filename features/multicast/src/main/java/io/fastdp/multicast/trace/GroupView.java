package io.fastdp.multicast.trace;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.common.base.Enums;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.multicast.MulticastStatus;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What one agent knows about a multicast group, and to which neighbours it sends no copy of the group's frames. Nodes
 * are identified by their peer names. Immutable.
 *
 * @param isAllowed false if the agent drops the multicast of its pods, {@code --allow-mcast=false}
 * @param isSnooping whether it runs with {@code --multicast-snooping}
 * @param kernelError why its kernel does not filter, so that VXLAN paths carry all groups
 * @param withheld the neighbours that its filter sends no copy
 * @param announced what the other nodes have announced; empty without snooping
 */
public record GroupView(
        @JsonProperty("allowed") boolean isAllowed,
        @JsonProperty("snooping") boolean isSnooping,
        Optional<String> kernelError,
        @JsonProperty(required = true) Set<String> withheld,
        Map<String, Announcement> announced)
        implements JsonRecord {

    /**
     * What a node has announced about the group.
     *
     * @param subscribers how many of its containers have joined the group
     * @param alias another group with the same MAC address that it has joined
     * @param flood why it is sent all groups
     */
    public record Announcement(int subscribers, Optional<String> alias, Optional<FloodReason> flood)
            implements JsonRecord {
        /** The reason is text here, because a newer agent may know more reasons. */
        record Members(int subscribers, Optional<String> alias, Optional<String> flood) implements JsonRecord {}

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        private static Announcement of(JsonField field) {
            Members sent = field.as(Members.class);
            return new Announcement(
                    sent.subscribers,
                    sent.alias,
                    sent.flood.map(
                            name -> Enums.getIfPresent(FloodReason.class, name).or(FloodReason.NOT_ANNOUNCED)));
        }

        @JsonValue
        Members members() {
            return new Members(subscribers, alias, flood.map(FloodReason::name));
        }

        /** Whether the node is to receive the group's frames. */
        public boolean wantsCopy() {
            return subscribers > 0 || alias.isPresent() || flood.isPresent();
        }
    }

    /** Extracts a group from the state of multicast snooping, which is empty if snooping is off. */
    public static GroupView of(InetAddress group, boolean isAllowed, Optional<MulticastStatus> snooping) {
        if (snooping.isEmpty()) {
            return new GroupView(isAllowed, false, Optional.empty(), Set.of(), Map.of());
        }
        MulticastStatus status = snooping.get();
        MacAddress mac = Group.macOf(group);
        Map<String, Announcement> announced = new HashMap<>();
        status.peers().forEach((peer, wanted) -> announced.put(peer.toString(), announcement(group, wanted)));
        return new GroupView(
                isAllowed,
                true,
                status.kernelError(),
                status.filter().wanted().keySet().stream()
                        .filter(neighbour -> !status.filter().sends(neighbour, mac))
                        .map(PeerName::toString)
                        .collect(Collectors.toUnmodifiableSet()),
                announced);
    }

    private static Announcement announcement(InetAddress group, Subscription wanted) {
        MacAddress mac = Group.macOf(group);
        return new Announcement(
                Group.of(group).map(wanted.groups()::get).orElse(0),
                wanted.groups().keySet().stream()
                        .filter(other ->
                                other.mac().equals(mac) && !other.address().equals(group))
                        .findFirst()
                        .map(Group::toString),
                wanted.flood());
    }

    /** Returns what a node has announced. A node that has announced nothing is sent all groups. */
    public Announcement announcementOf(String peer) {
        return announced.getOrDefault(
                peer, new Announcement(0, Optional.empty(), Optional.of(FloodReason.NOT_ANNOUNCED)));
    }
}
