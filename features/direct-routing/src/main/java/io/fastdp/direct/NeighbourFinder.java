package io.fastdp.direct;

import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.direct.path.DirectPaths.Neighbour;
import io.fastdp.direct.path.Segment;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Derives from the forwarding state which peers are connected, whether their connections are encrypted, and on which
 * segments they are. It caches the segments until {@link #forgetSegments} is called. Not thread-safe.
 */
final class NeighbourFinder {
    private final MeshOptions mesh;
    private final Predicate<VxlanPath> hostIpsec;
    private final Map<InetAddress, Optional<Segment>> segments = new HashMap<>();

    /** @param hostIpsec whether another program's IPsec policy covers a tunnel */
    NeighbourFinder(MeshOptions mesh, Predicate<VxlanPath> hostIpsec) {
        this.mesh = mesh;
        this.hostIpsec = hostIpsec;
    }

    /** Looks up this host's interface on the segment of an address. */
    interface Segments {
        Optional<Segment> segmentOf(InetAddress peer) throws IOException;
    }

    void forgetSegments() {
        segments.clear();
    }

    /** How often each peer's VXLAN tunnel has been found to lose packets. Peers without such a finding are left out. */
    static Map<PeerName, Integer> tunnelLosses(NeighbourPaths links) {
        Map<PeerName, Integer> losses = new HashMap<>();
        for (NeighbourConnection connection : links.connections().values()) {
            if (connection.size().lossySurveys() > 0) {
                losses.merge(connection.peer().name(), connection.size().lossySurveys(), Math::max);
            }
        }
        return losses;
    }

    Map<PeerName, Neighbour> find(NeighbourPaths links, Segments lookup) throws IOException {
        Map<PeerName, Neighbour> found = new HashMap<>();
        for (NeighbourConnection connection : links.connections().values()) {
            PeerName peer = connection.peer().name();
            if (connection.confirmed() || connection.carrier() != NeighbourConnection.Carrier.NONE) {
                InetAddress address = connection.link().remote();
                Optional<Segment> segment = segments.get(address);
                if (segment == null) {
                    segment = lookup.segmentOf(address);
                    segments.put(address, segment);
                }
                boolean encrypted = connection.isEncrypted() || mesh.encryptsTo(address);
                // While one connection replaces another, the newer one counts.
                found.merge(
                        peer,
                        new Neighbour(connection.connection(), encrypted, hostIpsec.test(connection.link()), segment),
                        (one, other) -> one.connection() > other.connection() ? one : other);
            }
        }
        return found;
    }
}
