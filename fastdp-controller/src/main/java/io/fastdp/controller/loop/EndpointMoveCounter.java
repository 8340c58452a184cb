package io.fastdp.controller.loop;

import io.fastdp.controller.endpoints.RemoteEndpoints;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Counts MAC addresses that moved from one peer to another. The agent loop feeds it; any thread may read it. */
public final class EndpointMoveCounter implements Consumer<ForwardingState> {
    private final AtomicLong moves = new AtomicLong();
    private RemoteEndpoints before = RemoteEndpoints.NONE;

    @Override
    public void accept(ForwardingState state) {
        RemoteEndpoints now = state.endpoints().remote();
        for (MacAddress mac : now.changedSince(before)) {
            Optional<PeerName> was = before.peerOf(mac);
            Optional<PeerName> is = now.peerOf(mac);
            if (was.isPresent() && is.isPresent() && !was.equals(is)) {
                moves.incrementAndGet();
            }
        }
        before = now;
    }

    public long moves() {
        return moves.get();
    }
}
