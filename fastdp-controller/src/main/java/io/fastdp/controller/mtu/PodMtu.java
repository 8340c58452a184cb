package io.fastdp.controller.mtu;

import com.google.common.collect.ComparisonChain;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourConnection.Carrier;
import io.fastdp.controller.forwarding.path.PathMtuDiscovery;
import io.fastdp.mesh.peer.PeerName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The MTU for container interfaces, with the reason for that value. Immutable.
 *
 * @param mtu octets, never below the minimum that every host must accept
 * @param why which peer limits it and how, for people
 * @param blackHole whether the limit is a hop that drops larger packets without an ICMP error
 */
public record PodMtu(int mtu, String why, boolean blackHole) {
    /** The MTU of Weave Net's containers: 1460, the smallest underlay it expects, less 50 for VXLAN and 34 for ESP. */
    public static final int WEAVE_NET = 1376;

    /** The packet size that every host must accept, by RFC 791. Sleeve fragments what its path does not carry. */
    private static final int SMALLEST = 576;

    /** Sleeve's value while it does not know the path. */
    private static final int UNKNOWN = 65535;

    public PodMtu {
        mtu = Math.max(mtu, SMALLEST);
    }

    /** An MTU that no black hole limits. */
    public PodMtu(int mtu, String why) {
        this(mtu, why, false);
    }

    /**
     * The MTU that follows from this node's own paths.
     *
     * @param weavePeers peers that run Weave Net and have no connection to this node
     * @return empty if no path to any peer is known
     */
    static Optional<PodMtu> of(ForwardingState state, Set<PeerName> weavePeers) {
        List<Limit> limits = new ArrayList<>();
        for (NeighbourConnection neighbour : state.links().connections().values()) {
            limit(state, neighbour).ifPresent(limits::add);
        }
        weavePeers.stream()
                .filter(peer -> !isWithoutFastdp(state, peer))
                .forEach(peer -> limits.add(ofWeavePeer(peer, peer.toString())));
        return limits.stream().min(Comparator.naturalOrder()).map(Limit::explain);
    }

    /** What one peer allows. Paths are compared every second, so only the smallest limit has its reason formatted. */
    private record Limit(int mtu, PeerName peer, boolean weaveNet, boolean blackHole, Supplier<String> why)
            implements Comparable<Limit> {
        @Override
        public int compareTo(Limit other) {
            return ComparisonChain.start()
                    .compare(mtu, other.mtu)
                    .compareTrueFirst(weaveNet, other.weaveNet)
                    .compare(peer, other.peer)
                    .result();
        }

        PodMtu explain() {
            return new PodMtu(mtu, why.get(), blackHole);
        }
    }

    /** The smallest MTU that peers in the mesh announce for their own paths; empty if none does. */
    static Optional<PodMtu> ofOthers(ForwardingState state, EndpointClaims claims) {
        return state.live().peers().keySet().stream()
                .<Limit>mapMulti((peer, limits) -> claims.mtu(peer)
                        .ifPresent(
                                mtu -> limits.accept(new Limit(mtu, peer, false, false, () -> announced(state, peer)))))
                .min(Comparator.naturalOrder())
                .map(Limit::explain);
    }

    private static String announced(ForwardingState state, PeerName peer) {
        return state.links().to(peer).map(n -> n.peer().displayName()).orElse(peer.toString())
                + " sets the limit; its status says why";
    }

    /** Such a peer's containers accept frames of any size, since sleeve fragments them. */
    private static boolean isWithoutFastdp(ForwardingState state, PeerName peer) {
        return state.links()
                .to(peer)
                .flatMap(NeighbourConnection::excluded)
                .filter(reason -> reason.kind() == FallbackReason.Kind.NOT_OFFERED)
                .isPresent();
    }

    private static Optional<Limit> limit(ForwardingState state, NeighbourConnection neighbour) {
        PeerName peer = neighbour.peer().name();
        if (runsWeaveNet(neighbour) && !state.endpoints().announcing().contains(peer)) {
            return Optional.of(ofWeavePeer(peer, neighbour.peer().displayName()));
        }
        PathMtuDiscovery size = neighbour.size();
        if (neighbour.excluded().isEmpty() && neighbour.established() && size.verified() > 0) {
            return Optional.of(new Limit(
                    size.verified(), peer, false, size.verified() < size.fits(), () -> fast(neighbour, size)));
        }
        // Sleeve also carries larger frames, in fragments; that is acceptable for a while, so only a permanent limit
        // counts.
        boolean onlySleeve = neighbour.excluded().isPresent() && neighbour.carrier() == Carrier.SLEEVE;
        int mtu = neighbour.sleeve().mtu();
        return onlySleeve && mtu > 0 && mtu < UNKNOWN
                ? Optional.of(new Limit(
                        mtu,
                        peer,
                        false,
                        false,
                        () -> "path to " + neighbour.peer().displayName() + " over sleeve"))
                : Optional.empty();
    }

    private static String fast(NeighbourConnection neighbour, PathMtuDiscovery size) {
        String inside = neighbour.isInWireGuard() ? " in WireGuard" : neighbour.encryptsVxlan() ? " in ESP" : "";
        String path = "path to " + neighbour.peer().displayName() + " over VXLAN" + inside;
        return size.verified() < size.fits() ? path + "; black hole, route MTU is " + size.fits() : path;
    }

    private static Limit ofWeavePeer(PeerName peer, String label) {
        return new Limit(WEAVE_NET, peer, true, false, () -> label + " runs Weave Net, whose containers use this MTU");
    }

    /** Weave Net acknowledges heartbeats, but does not report how many it has received. */
    private static boolean runsWeaveNet(NeighbourConnection neighbour) {
        return neighbour.established() && !runsFastdp(neighbour);
    }

    private static boolean runsFastdp(NeighbourConnection neighbour) {
        return neighbour.runsFastdp() || neighbour.heartbeats().answered();
    }

    /** Whether a peer that is silent on fastdp's gossip channels runs fastdp, as its connection shows. */
    static boolean runsFastdp(ForwardingState state, PeerName peer) {
        return state.links().to(peer).filter(PodMtu::runsFastdp).isPresent();
    }
}
