package io.fastdp.mesh;

import io.fastdp.mesh.MeshStatus.ConnectionState;
import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.ConnectionMaker;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.mesh.topology.Topology;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.RandomAccess;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Builds the {@link MeshStatus} for status pages. The mesh's event loop only publishes small immutable lists of the
 * connections and configured peers when they change. The thread that requests the status builds the rest.
 */
final class MeshStatusBuilder {
    private static final DateTimeFormatter RETRY_TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSSSSSSSS '+0000 UTC'", Locale.ROOT);

    private final MeshConfig config;
    private final MeshScheduler scheduler;
    private volatile Posted posted = new Posted(List.of(), List.of());
    private final Map<PeerName, InetAddress> lastAddresses = new ConcurrentHashMap<>();

    /** What was last posted about each connection, of which only the state changes. Confined to the loop. */
    private IdentityHashMap<MeshLink, ConnectionDetails> described = new IdentityHashMap<>();

    private record Posted(List<ConnectionDetails> connections, List<String> targets) {}

    MeshStatusBuilder(MeshConfig config, MeshScheduler scheduler) {
        this.config = config;
        this.scheduler = scheduler;
    }

    /** Publishes the lists; called on the loop. */
    void post(Iterable<MeshLink> links, Dialler dialler) {
        List<ConnectionDetails> connections = new ArrayList<>();
        if (lastAddresses.size() > Topology.MOST_PEERS) {
            lastAddresses.clear();
            described.clear();
        }
        IdentityHashMap<MeshLink, ConnectionDetails> before = described;
        described = new IdentityHashMap<>(before.size());
        for (MeshLink link : links) {
            ConnectionDetails details = before.get(link);
            if (details == null || details.status().state() != stateOf(link)) {
                details = new ConnectionDetails(live(link), Optional.empty());
                lastAddresses.put(
                        link.remote().name(), link.connection().remoteAddress().getAddress());
            }
            described.put(link, details);
            connections.add(details);
        }
        for (ConnectionMaker.Pending target : dialler.pending()) {
            connections.add(new ConnectionDetails(waiting(target), dialler.failure(target.address())));
        }
        posted = new Posted(List.copyOf(connections), dialler.directPeers());
    }

    /** Callable on any thread. */
    List<ConnectionDetails> connections() {
        return posted.connections();
    }

    /** Callable on any thread. */
    Map<PeerName, InetAddress> lastAddresses() {
        return Map.copyOf(lastAddresses);
    }

    private static ConnectionState stateOf(MeshLink link) {
        return link.state() == MeshLink.State.ESTABLISHED ? ConnectionState.ESTABLISHED : ConnectionState.PENDING;
    }

    private static MeshStatus.ConnectionStatus live(MeshLink link) {
        return new MeshStatus.ConnectionStatus(
                Addresses.text(link.connection().remoteAddress()),
                link.connection().outbound(),
                stateOf(link),
                "",
                Optional.of(link.remote()),
                OptionalLong.of(link.connectionUid()));
    }

    private MeshStatus.ConnectionStatus waiting(ConnectionMaker.Pending target) {
        ConnectionState state;
        String info = target.error();
        if (info.isEmpty()) {
            state = ConnectionState.CONNECTING;
        } else if (target.attempting()) {
            state = ConnectionState.RETRYING;
        } else {
            state = ConnectionState.FAILED;
            info += ConnectionDetails.RETRY
                    + target.retryAt().map(this::retryTime).orElse("never");
        }
        return new MeshStatus.ConnectionStatus(
                Addresses.text(target.address()), true, state, info, Optional.empty(), OptionalLong.empty());
    }

    /** Formats a time as Go does, with the monotonic clock reading. */
    private String retryTime(Duration uptime) {
        Instant at = scheduler.now().plus(uptime.minus(scheduler.uptime()));
        return RETRY_TIME.format(at.atOffset(ZoneOffset.UTC))
                + String.format(Locale.ROOT, " m=+%d.%09d", uptime.toSeconds(), uptime.toNanosPart());
    }

    /** Builds the status; callable on any thread. */
    MeshStatus read(MeshView view, int port, MeshStatus.Counters counters) {
        Posted now = posted;
        MeshStatus.Settings settings = new MeshStatus.Settings(
                config.identity().id(),
                port,
                config.versions().lowest(),
                config.versions().highest(),
                config.security().password().isPresent(),
                config.discovery(),
                config.security().trustedSubnets().stream()
                        .map(Subnet::toString)
                        .toList());
        return new MeshStatus(
                settings,
                now.targets(),
                now.connections().stream().map(ConnectionDetails::status).toList(),
                peers(view.topology()),
                unicastRoutes(view),
                broadcastRoutes(view),
                counters);
    }

    private static List<MeshStatus.PeerStatus> peers(Topology topology) {
        return topology.peers().stream()
                .map(peer -> new MeshStatus.PeerStatus(peer.summary(), new Links(peer, topology)))
                .toList();
    }

    /** A lazy list of a peer's connections: 500 peers have 250 000, and most pages show none. Immutable. */
    static final class Links extends AbstractList<MeshStatus.PeerLink> implements RandomAccess {
        private final PeerDescription peer;
        private final Topology topology;

        private Links(PeerDescription peer, Topology topology) {
            this.peer = peer;
            this.topology = topology;
        }

        int establishedCount() {
            return peer.establishedCount();
        }

        @Override
        public MeshStatus.PeerLink get(int index) {
            ConnectionSummary connection = peer.connections().get(index).plain();
            return new MeshStatus.PeerLink(
                    idOf(connection.remote(), topology),
                    connection.address(),
                    connection.outbound(),
                    connection.established());
        }

        @Override
        public int size() {
            return peer.connections().size();
        }
    }

    private static PeerId idOf(PeerName name, Topology topology) {
        return topology.peer(name)
                .map(PeerDescription::summary)
                .map(PeerSummary::id)
                .orElseGet(() -> new PeerId(name, ""));
    }

    private static List<MeshStatus.UnicastRoute> unicastRoutes(MeshView view) {
        return view.routes().unicastTable().entrySet().stream()
                .map(route -> new MeshStatus.UnicastRoute(route.getKey(), route.getValue()))
                .toList();
    }

    private static List<MeshStatus.BroadcastRoute> broadcastRoutes(MeshView view) {
        return view.routes().unicastTable().keySet().stream()
                .map(source ->
                        new MeshStatus.BroadcastRoute(source, view.routes().broadcast(source)))
                .toList();
    }
}
