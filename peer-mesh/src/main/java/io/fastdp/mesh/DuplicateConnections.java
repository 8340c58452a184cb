package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerUid;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes one of two connections to the same peer name. Both ends make the same choice. Confined to the mesh loop. */
final class DuplicateConnections {
    private static final Logger log = LoggerFactory.getLogger(DuplicateConnections.class);

    private final PeerId self;
    private final ConnectionManager.DialOutcomes outcomes;
    private final PeerNameConflicts nameConflicts = new PeerNameConflicts();

    DuplicateConnections(PeerId self, ConnectionManager.DialOutcomes outcomes) {
        this.self = self;
        this.outcomes = outcomes;
    }

    /** Decides between two connections to one peer; returns false if the new one was closed. */
    boolean keepsNew(MeshLink link, MeshLink existing) {
        PeerUid connected = existing.theirs().peer().uid();
        PeerUid incoming = link.theirs().peer().uid();
        if (!connected.equals(incoming)) {
            return keepsOtherProcess(
                    link, existing, nameConflicts.classify(link.remote().name(), connected, incoming));
        }
        if (link.replaces(existing)) {
            existing.connection().close(CloseReason.DUPLICATE, "replaced by a connection with the new password");
            return true;
        }
        String text = "Multiple connections to " + link.remote() + " added to " + self;
        int order = link.isTunnelled() == existing.isTunnelled()
                ? Long.compareUnsigned(link.connectionUid(), existing.connectionUid())
                : Boolean.compare(existing.isTunnelled(), link.isTunnelled());
        if (order <= 0) {
            existing.connection().close(CloseReason.DUPLICATE, text);
        }
        if (order >= 0) {
            link.connection().close(CloseReason.DUPLICATE, text);
        }
        return order < 0;
    }

    private boolean keepsOtherProcess(MeshLink link, MeshLink existing, PeerNameConflicts.Verdict verdict) {
        switch (verdict) {
            case RESTARTED -> {
                // The process at the other end of the old connection is gone; its reset has not reached us yet.
                existing.connection().close(CloseReason.REMOTE_CLOSED, "peer " + link.remote() + " has restarted");
                InetSocketAddress before = existing.connection().remoteAddress();
                if (!before.getAddress()
                        .equals(link.connection().remoteAddress().getAddress())) {
                    outcomes.moved(before);
                }
            }
            case FIRST_IS_BACK -> {
                String text = explain(link, existing);
                log.error("{}", text);
                existing.connection().close(CloseReason.ERROR, ConnectionFailure.NAME_COLLISION, text);
                // Otherwise its address would not be dialled again, and the operator would not see the conflict.
                outcomes.moved(existing.connection().remoteAddress());
            }
            case SECOND_AGAIN ->
                link.connection().close(CloseReason.ERROR, ConnectionFailure.NAME_COLLISION, explain(existing, link));
        }
        return verdict != PeerNameConflicts.Verdict.SECOND_AGAIN;
    }

    private static String explain(MeshLink first, MeshLink second) {
        return PeerNameConflicts.explain(
                first.remote(),
                Addresses.text(first.connection().remoteAddress()),
                second.remote(),
                Addresses.text(second.connection().remoteAddress()));
    }
}
