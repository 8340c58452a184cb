package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.CloseReason;
import io.fastdp.mesh.peer.ConnectionFailure;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes one of two connections to the same peer name. Both ends make the same choice. Confined to the mesh loop.
 *
 * <p>It also distinguishes a restarted peer from a second machine with the same peer name, such as one with a cloned
 * disk. At first both look alike: a new process connects under a known name, and replaces the old process. If the old
 * process later connects again, it is still running, so there are two machines. The newer process is then refused.
 */
final class DuplicateConnections {
    /** Names remembered; the oldest are forgotten. */
    private static final int MAX_NAMES = 4096;

    private static final Logger log = LoggerFactory.getLogger(DuplicateConnections.class);

    private final PeerId self;
    private final Dialler dialler;

    /** By name, the last process that was replaced by another one. */
    private final SequencedMap<PeerName, PeerUid> replaced = new LinkedHashMap<>();

    /** By name, the process of the second machine. */
    private final SequencedMap<PeerName, PeerUid> refused = new LinkedHashMap<>();

    DuplicateConnections(PeerId self, Dialler dialler) {
        this.self = self;
        this.dialler = dialler;
    }

    /** Decides between two connections to one peer; returns false if the new one was closed. */
    boolean keepsNew(MeshLink link, MeshLink existing) {
        PeerUid connected = existing.theirs().peer().uid();
        PeerUid incoming = link.theirs().peer().uid();
        if (!connected.equals(incoming)) {
            return keepsOtherProcess(link, existing, connected, incoming);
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

    private boolean keepsOtherProcess(MeshLink link, MeshLink existing, PeerUid connected, PeerUid incoming) {
        PeerName name = link.remote().name();
        if (incoming.equals(refused.get(name))) {
            link.connection().close(CloseReason.ERROR, ConnectionFailure.NAME_COLLISION, explain(existing, link));
            return false;
        }
        InetSocketAddress before = existing.connection().remoteAddress();
        if (replaced.remove(name, incoming)) {
            // The first machine still runs, so the connected one is the second.
            remember(refused, name, connected);
            String text = explain(link, existing);
            log.error("{}", text);
            existing.connection().close(CloseReason.ERROR, ConnectionFailure.NAME_COLLISION, text);
            // Otherwise its address would not be dialled again, and the operator would not see the conflict.
            dialler.moved(before);
        } else {
            remember(replaced, name, connected);
            // The process at the other end of the old connection is gone; its reset has not reached us yet.
            existing.connection().close(CloseReason.REMOTE_CLOSED, "peer " + link.remote() + " has restarted");
            if (!before.getAddress().equals(link.connection().remoteAddress().getAddress())) {
                dialler.moved(before);
            }
        }
        return true;
    }

    private static void remember(SequencedMap<PeerName, PeerUid> processes, PeerName name, PeerUid process) {
        processes.put(name, process);
        if (processes.size() > MAX_NAMES) {
            processes.pollFirstEntry();
        }
    }

    /** The log line about two machines with one name. */
    private static String explain(MeshLink first, MeshLink second) {
        return "two machines have the peer name " + first.remote().name() + ": " + located(first) + " and "
                + located(second) + "; the second is refused: give it a machine id of its own, or another --name";
    }

    private static String located(MeshLink link) {
        return link.remote() + " at " + Addresses.text(link.connection().remoteAddress());
    }
}
