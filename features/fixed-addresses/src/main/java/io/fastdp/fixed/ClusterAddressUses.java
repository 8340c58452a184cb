package io.fastdp.fixed;

import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.base.text.Abridged;
import io.fastdp.fixed.gossip.Announcement;
import io.fastdp.fixed.gossip.Holder;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.PeerSummary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Combines the nodes' announcements with the topology and the ring. Not thread-safe. */
final class ClusterAddressUses {
    /** The time in which a new agent's announcement should arrive. */
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(20);

    private static final int MAX_NAMED = 10;

    private final Cidr range;
    private final Map<PeerName, Duration> silentSince = new HashMap<>();

    /**
     * What the nodes have announced.
     *
     * @param nodes the nicknames of the reachable nodes that have a fixed range
     * @param isComplete whether no reachable node's announcement is still expected
     */
    record View(FixedStatus status, Map<PeerName, String> nodes, boolean isComplete) {}

    ClusterAddressUses(Cidr range) {
        this.range = range;
    }

    /**
     * An unreachable node counts for as long as it owns a part of the ring, because its containers may still run.
     *
     * @param owners the nicknames of the ring's owners
     */
    View update(
            Map<PeerName, Announcement> announced,
            List<PeerSummary> reachable,
            Map<PeerName, String> owners,
            Duration now) {
        Map<PeerName, String> nodes = new HashMap<>(owners);
        Map<PeerName, String> present = new HashMap<>();
        Set<PeerName> silent = new HashSet<>();
        Set<String> others = new TreeSet<>();
        boolean isComplete = true;
        for (PeerSummary peer : reachable) {
            Announcement theirs = announced.get(peer.name());
            nodes.put(peer.name(), peer.nickName());
            if (theirs != null && theirs.run() == peer.uid().value()) {
                present.put(peer.name(), LogMessageFormatter.singleLine(peer.nickName()));
                if (!theirs.range().equals(range)) {
                    others.add(peer.nickName() + " has " + theirs.range());
                }
            } else if (isOverdue(peer.name(), silent, now)) {
                others.add(peer.nickName() + " has none");
                nodes.remove(peer.name());
            } else {
                isComplete = false;
            }
        }
        silentSince.keySet().retainAll(silent);
        List<Holder> holders = new ArrayList<>();
        nodes.forEach((name, nickName) -> Optional.ofNullable(announced.get(name)).stream()
                .flatMap(each -> each.uses().stream())
                .filter(each -> range.contains(each.address()))
                .forEach(each -> holders.add(
                        new Holder(each, LogMessageFormatter.singleLine(nickName), present.containsKey(name)))));
        holders.sort(
                Comparator.comparingLong((Holder each) -> Ipv4.toLong(each.use().address()))
                        .thenComparing(Holder::node));
        Optional<String> mismatch = others.isEmpty()
                ? Optional.empty()
                : Optional.of("this node has the fixed range " + range + ", but "
                        + LogMessageFormatter.singleLine(Abridged.join(others, MAX_NAMED)));
        return new View(new FixedStatus(range, List.copyOf(holders), mismatch), Map.copyOf(present), isComplete);
    }

    private boolean isOverdue(PeerName peer, Set<PeerName> silent, Duration now) {
        silent.add(peer);
        return now.minus(silentSince.computeIfAbsent(peer, first -> now)).compareTo(GRACE_PERIOD) >= 0;
    }
}
