package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.ConnectionMaker;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.MeshTransport;
import io.fastdp.mesh.gossip.GossipChannel;
import io.fastdp.mesh.gossip.UnicastGossiper;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.Topology;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets peers behind one NAT router find each other. The topology shows only the router's address for both, so each
 * sends the other its own address, and the receiver dials it. Confined to the mesh loop, except for {@link #view}.
 */
final class LanDiscovery {
    private static final String CHANNEL = "fastdp-lan";
    private static final int VERSION = 1;
    private static final int HEADER = 4;

    private static final Duration DELAY = Duration.ofMillis(500);
    private static final Duration REPETITION = Duration.ofSeconds(10);
    /** How long a lost peer's address is still dialled, so that the two meet again while no other peer is reachable. */
    private static final Duration MEMORY = Duration.ofMinutes(5);

    private final MeshConfig config;
    private final MeshTransport transport;
    private final MeshScheduler scheduler;
    private final TopologyManager peers;
    private final ConnectionManager links;
    private final Consumer<List<ConnectionMaker.Hint>> dialler;
    private final GossipChannel channel;
    private final CoalescedTask refresh;
    private final CoalescedTask repetition;
    private final Map<PeerName, Duration> sentAt = new HashMap<>();
    private final Map<PeerName, InetSocketAddress> announced = new HashMap<>();
    private final Map<PeerName, Duration> lostAt = new HashMap<>();
    private Map<PeerName, Observation> observations = Map.of();
    private int port;
    private volatile NatView view = NatView.NONE;

    /** The address at which a neighbour sees this peer, and the other peers that it sees there. */
    private final class Observation {
        private final PeerDescription witness;
        private final Optional<InetAddress> seenAt;
        private @Nullable List<PeerName> others;

        Observation(PeerDescription witness) {
            this.witness = witness;
            this.seenAt = witness.connectionTo(config.identity().name()).flatMap(LanDiscovery::host);
        }

        List<PeerName> others() {
            if (others == null) {
                others = witness
                        .connectionsTo(peer -> !peer.equals(config.identity().name()))
                        .stream()
                        .filter(connection -> host(connection).equals(seenAt))
                        .map(ConnectionSummary::remote)
                        .toList();
            }
            return others;
        }
    }

    LanDiscovery(
            MeshConfig config,
            MeshTransport transport,
            TopologyManager peers,
            ConnectionManager links,
            GossipRouter channels,
            Consumer<List<ConnectionMaker.Hint>> dialler) {
        this.config = config;
        this.transport = transport;
        this.scheduler = transport.scheduler();
        this.peers = peers;
        this.links = links;
        this.dialler = dialler;
        this.refresh = new CoalescedTask(scheduler, DELAY, this::refresh);
        this.repetition = new CoalescedTask(scheduler, REPETITION, this::refresh);
        UnicastGossiper receiver = this::receive;
        this.channel = channels.add(CHANNEL, receiver);
    }

    void listensOn(int chosen) {
        port = chosen;
    }

    NatView view() {
        return view;
    }

    void onRoutesChanged() {
        refresh.request();
    }

    void stop() {
        refresh.cancel();
        repetition.cancel();
    }

    private void refresh() {
        Topology topology = peers.topology();
        Set<PeerName> outside = new HashSet<>();
        Map<PeerName, InetAddress> ownAddresses = new HashMap<>();
        Map<PeerName, Observation> earlier = observations;
        observations = new LinkedHashMap<>();
        if (topology.peers().size() > links.added().size() + 1) {
            Map<InetAddress, Optional<InetAddress>> sources = new HashMap<>();
            Function<InetAddress, Optional<InetAddress>> sourceFor =
                    address -> sources.computeIfAbsent(address, transport::sourceFor);
            links.added().stream()
                    .filter(MeshLink::mayHideNat)
                    .flatMap(link -> topology.peer(link.remote().name()).stream())
                    .forEach(witness -> observations.put(witness.name(), observation(witness, earlier)));
            observations.values().forEach(each -> ask(each, sourceFor, outside, ownAddresses));
        }
        view = new NatView(
                outside, ownAddresses.keySet(), ownAddresses.values().stream().findFirst());
        if (config.discovery()) {
            announce(ownAddresses);
        }
        forgetLostPeers(topology);
        if (!sentAt.isEmpty() || !lostAt.isEmpty()) {
            repetition.request();
        }
    }

    /** Searching a description takes long in a large mesh, so the result is kept until the description changes. */
    @SuppressWarnings("ReferenceEquality")
    private Observation observation(PeerDescription witness, Map<PeerName, Observation> earlier) {
        Observation known = earlier.get(witness.name());
        return known != null && known.witness == witness ? known : new Observation(witness);
    }

    /** Adds the witness if it is outside, and this peer's LAN address for each peer that it sees behind our router. */
    private void ask(
            Observation observation,
            Function<InetAddress, Optional<InetAddress>> sourceFor,
            Set<PeerName> outside,
            Map<PeerName, InetAddress> ownAddresses) {
        Optional<InetAddress> seenAt = observation.seenAt;
        Optional<InetAddress> own = seenAt.filter(address -> !address.isLoopbackAddress())
                .flatMap(sourceFor)
                .filter(source -> !source.equals(seenAt.get()));
        if (own.isEmpty()) {
            return;
        }
        outside.add(observation.witness.name());
        InetAddress listening =
                config.host().filter(host -> !host.isAnyLocalAddress()).orElse(own.get());
        observation.others().stream()
                .filter(peer -> links.to(peer).isEmpty())
                .forEach(peer -> ownAddresses.put(peer, listening));
    }

    private static Optional<InetAddress> host(ConnectionSummary connection) {
        return Addresses.hostOf(connection.plain().address());
    }

    private void announce(Map<PeerName, InetAddress> ownAddresses) {
        Duration now = scheduler.uptime();
        sentAt.keySet().retainAll(ownAddresses.keySet());
        sentAt.values().removeIf(time -> now.minus(time).compareTo(REPETITION) >= 0);
        ownAddresses.forEach((peer, own) -> {
            if (sentAt.putIfAbsent(peer, now) == null) {
                byte[] address = own.getAddress();
                channel.unicast(
                        peer,
                        ByteBuffer.allocate(HEADER + address.length)
                                .put((byte) VERSION)
                                .putShort((short) port)
                                .put((byte) address.length)
                                .put(address)
                                .array());
            }
        });
    }

    private void receive(PeerName source, byte[] payload) {
        if (config.discovery() && peers.topology().peer(source).isPresent()) {
            decode(payload)
                    .filter(address -> !address.equals(announced.put(source, address)))
                    .ifPresent(changed -> publish());
        }
    }

    /** Returns empty for another version, and for an address that no other host can have. */
    static Optional<InetSocketAddress> decode(byte[] payload) {
        if (payload.length < HEADER
                || payload[0] != VERSION
                || payload[3] < 0
                || payload.length < HEADER + payload[3]) {
            return Optional.empty();
        }
        try {
            InetAddress host = InetAddress.getByAddress(Arrays.copyOfRange(payload, HEADER, HEADER + payload[3]));
            int remotePort = Short.toUnsignedInt(ByteBuffer.wrap(payload).getShort(1));
            boolean isUnusable = host.isAnyLocalAddress()
                    || host.isLoopbackAddress()
                    || host.isLinkLocalAddress()
                    || host.isMulticastAddress();
            return isUnusable || remotePort == 0
                    ? Optional.empty()
                    : Optional.of(new InetSocketAddress(host, remotePort));
        } catch (UnknownHostException wrongLength) {
            return Optional.empty();
        }
    }

    private void forgetLostPeers(Topology topology) {
        Duration now = scheduler.uptime();
        lostAt.keySet().removeIf(peer -> topology.peer(peer).isPresent());
        boolean changed = announced
                .keySet()
                .removeIf(peer -> topology.peer(peer).isEmpty()
                        && now.minus(lostAt.computeIfAbsent(peer, lost -> now)).compareTo(MEMORY) >= 0);
        lostAt.keySet().retainAll(announced.keySet());
        if (changed) {
            publish();
        }
    }

    private void publish() {
        dialler.accept(announced.entrySet().stream()
                .map(each -> new ConnectionMaker.Hint(each.getValue(), Optional.of(each.getKey())))
                .toList());
    }
}
