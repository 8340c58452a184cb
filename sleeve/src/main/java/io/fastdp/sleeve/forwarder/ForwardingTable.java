package io.fastdp.sleeve.forwarder;

import com.google.common.collect.ImmutableList;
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
final class ForwardingTable {
    private static final long NO_CONNECTION = 0;

    private final SleevePlan plan;
    private final LongTable<Hop> places;
    private final LongTable<Reach> peers;
    private final LongTable<Hop> shortIds;

    /** Whether {@link #places} differs from the plan's endpoints. */
    private final boolean amended;

    private ForwardingTable(
            SleevePlan plan, LongTable<Hop> places, LongTable<Reach> peers, LongTable<Hop> shortIds, boolean amended) {
        this.amended = amended;
        this.plan = plan;
        this.places = places;
        this.peers = peers;
        this.shortIds = shortIds;
    }

    static ForwardingTable of(SleevePlan plan) {
        return new ForwardingTable(plan, places(plan), peers(plan), shortIds(plan), false);
    }

    /** The table of a newer plan; unchanged parts are shared. */
    ForwardingTable next(SleevePlan next) {
        if (!amended && next.equals(plan)) {
            return this;
        }
        boolean samePlaces = !amended
                && next.local().equals(plan.local())
                && next.endpoints().equals(plan.endpoints());
        boolean samePeers = next.peers().equals(plan.peers());
        return new ForwardingTable(
                next, samePlaces ? places : places(next), samePeers ? peers : peers(next), shortIds(next), false);
    }

    /** The table with other routes for some remote MAC addresses; an empty one removes the address. */
    ForwardingTable amend(Map<MacAddress, Optional<Hop>> endpoints) {
        LongTable<Hop> next = places.copy(endpoints.size());
        endpoints.forEach((mac, hop) -> {
            if (!plan.local().contains(mac)) {
                hop.ifPresentOrElse(it -> next.put(mac.toLong(), it), () -> next.remove(mac.toLong()));
            }
        });
        return new ForwardingTable(plan, next, peers, shortIds, true);
    }

    private static LongTable<Hop> places(SleevePlan plan) {
        LongTable<Hop> places =
                new LongTable<>(plan.endpoints().size() + plan.local().size());
        plan.endpoints().forEach((mac, hop) -> places.put(mac.toLong(), hop));
        Hop here = new Hop(plan.self(), NO_CONNECTION);
        plan.local().forEach(mac -> places.put(mac.toLong(), here));
        return places;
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
