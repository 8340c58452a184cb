package io.fastdp.guests;

import com.google.common.collect.EvictingQueue;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** Remembers the latest moves of guests in the whole network. A guest is a MAC address for which its node announces no IP address. Thread-safe. */
public final class GuestMoves {
    private static final int REMEMBERED = 16;

    private final PeerName self;
    private final Queue<Move> latest = EvictingQueue.create(REMEMBERED);
    private EndpointTable before = EndpointTable.EMPTY;

    /** A guest has changed its node. */
    public record Move(MacAddress mac, PeerName from, PeerName to, Instant time) {}

    public GuestMoves(PeerName self) {
        this.self = self;
    }

    /** Returns the moves since the last call. */
    public synchronized List<Move> update(EndpointTable now, Instant time) {
        List<Move> moves = new ArrayList<>();
        for (MacAddress mac : before.local().isEmpty() ? Set.<MacAddress>of() : now.changedSince(before, Set.of())) {
            Optional<PeerName> from = locate(before, mac).map(Endpoint::peer);
            Optional<PeerName> to =
                    locate(now, mac).filter(it -> it.addresses().isEmpty()).map(Endpoint::peer);
            if (from.isPresent() && to.isPresent() && !from.equals(to)) {
                moves.add(new Move(mac, from.get(), to.get(), time));
            }
        }
        before = now;
        latest.addAll(moves);
        return moves;
    }

    /** The remembered moves, with the newest one last. */
    public synchronized List<Move> latest() {
        return List.copyOf(latest);
    }

    private Optional<Endpoint> locate(EndpointTable table, MacAddress mac) {
        return Optional.ofNullable(table.local().get(mac))
                .map(it -> new Endpoint(mac, self, it.addresses()))
                .or(() -> Optional.ofNullable(table.remote().get(mac)));
    }
}
