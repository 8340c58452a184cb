package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Sets;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.sleeve.forwarder.SleevePlan.Hop;
import io.fastdp.sleeve.forwarder.SleevePlan.Reach;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The lookup tables in which sleeve (the user-space UDP overlay) finds the next hop for a frame. They hold the content
 * of a {@link SleevePlan}, indexed by MAC address, by peer name and by short id (the 12-bit number of a peer in VXLAN
 * headers). Lookups allocate nothing. Immutable.
 */
record ForwardingTable(SleevePlan plan, MacTable places, LongTable<Reach> peers, LongTable<Hop> shortIds) {
    private static final long NO_CONNECTION = 0;

    static ForwardingTable of(SleevePlan plan) {
        MacTable.Editor places = MacTable.EMPTY.edit();
        plan.endpoints().forEach((mac, hop) -> places.set(mac.toLong(), hop));
        return of(plan, places);
    }

    private static ForwardingTable of(SleevePlan plan, MacTable.Editor places) {
        Hop here = new Hop(plan.self(), NO_CONNECTION);
        plan.local().forEach(mac -> places.set(mac.toLong(), here));
        return new ForwardingTable(plan, places.finish(), peers(plan), shortIds(plan));
    }

    /** The table with other routes for some remote MAC addresses; an empty one removes the address. */
    ForwardingTable amend(Map<MacAddress, Optional<Hop>> endpoints) {
        MacTable.Editor next = places.edit();
        endpoints.forEach((mac, hop) -> {
            if (!plan.local().contains(mac)) {
                next.set(mac.toLong(), hop.orElse(null));
            }
        });
        return new ForwardingTable(plan, next.finish(), peers, shortIds);
    }

    /** The same together with a newer plan, whose own endpoints are ignored. */
    ForwardingTable amend(SleevePlan paths, Map<MacAddress, Optional<Hop>> endpoints) {
        MacTable.Editor next = places.edit();
        Sets.difference(plan.local(), paths.local()).forEach(mac -> next.set(mac.toLong(), null));
        endpoints.forEach((mac, hop) -> next.set(mac.toLong(), hop.orElse(null)));
        return of(paths, next);
    }

    private static LongTable<Reach> peers(SleevePlan plan) {
        LongTable<Reach> peers = new LongTable<>(plan.peers().size());
        plan.peers().forEach((name, reach) -> peers.put(name.value(), reach));
        return peers;
    }

    private static LongTable<Hop> shortIds(SleevePlan plan) {
        LongTable<Hop> hops = new LongTable<>(plan.shortIds().size());
        plan.shortIds()
                .forEach((id, name) ->
                        hops.put(id.value(), towards(name, plan.peers().get(name))));
        return hops;
    }

    private static Hop towards(PeerName peer, @Nullable Reach reach) {
        return new Hop(peer, reach == null ? NO_CONNECTION : reach.connection().orElse(NO_CONNECTION));
    }

    PeerName self() {
        return plan.self();
    }

    /**
     * The location of a MAC address, {@link #isHere} if on this node; null if unknown, or if the kernel forwards there.
     */
    @Nullable
    Hop place(long mac) {
        return places.get(mac);
    }

    boolean isHere(Hop place) {
        return place.destination().value() == plan.self().value();
    }

    /** Whether a local container has the address. */
    boolean isLocal(long mac) {
        Hop place = place(mac);
        return place != null && isHere(place);
    }

    /** The path to another peer; null if it is not in the mesh. */
    @Nullable
    Reach reach(long peer) {
        return peers.get(peer);
    }

    /** Whether the datapath puts {@link TunnelTags} into frames. */
    boolean hasTunnels() {
        return !plan.shortIds().isEmpty();
    }

    /** The path to the peer with a short id, {@link #isHere} if that is this node; null if no peer has it. */
    @Nullable
    Hop owner(int shortId) {
        return shortIds.get(shortId);
    }

    ImmutableList<Hop> ownBroadcast() {
        return plan.ownBroadcast();
    }
}
