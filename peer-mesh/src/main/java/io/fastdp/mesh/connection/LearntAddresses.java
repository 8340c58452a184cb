package io.fastdp.mesh.connection;

import static java.util.Objects.requireNonNull;

import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.topology.ConnectionSummary;
import io.fastdp.mesh.topology.PeerDescription;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The addresses at which other peers see those peers to which this one has no connection. An update reads only the
 * connections that have changed, because a full mesh of 1,000 peers describes a million. Not thread-safe.
 */
final class LearntAddresses {
    private final PeerName self;
    private final Map<PeerName, Map<Sighting, Witnesses>> byPeer = new LinkedHashMap<>();
    private final Map<PeerName, PeerDescription> descriptions = new HashMap<>();
    private Set<PeerName> connected = Set.of();

    /** Hundreds of peers name the same host, and parsing takes longest. */
    private final Map<String, InetAddress> parsedHosts = new HashMap<>();

    /** @param dialled whether the witness has dialled the address; otherwise its port is ephemeral, and left out */
    private record Sighting(InetSocketAddress address, boolean dialled) {}

    private static final class Witnesses {
        private int all;
        private int established;
    }

    LearntAddresses(PeerName self) {
        this.self = self;
    }

    /** @param connectedNow must not be changed afterwards */
    @SuppressWarnings("ReferenceEquality") // an unchanged description is the same object
    void update(Iterable<PeerDescription> known, Set<PeerName> connectedNow) {
        Set<PeerName> before = connected;
        Set<PeerName> lost =
                before.stream().filter(peer -> !connectedNow.contains(peer)).collect(Collectors.toSet());
        byPeer.keySet().removeIf(connectedNow::contains);
        Predicate<PeerName> stillUnconnected = peer -> !before.contains(peer) && !connectedNow.contains(peer);
        int others = 0;
        for (PeerDescription peer : known) {
            if (!peer.name().equals(self)) {
                others++;
                PeerDescription old = descriptions.put(peer.name(), peer);
                if (old != peer) {
                    replace(old == null ? PeerDescription.placeholder(peer.name()) : old, peer, stillUnconnected);
                }
                if (!lost.isEmpty()) {
                    count(peer.name(), peer.connectionsTo(lost::contains), 1);
                }
            }
        }
        if (descriptions.size() > others) {
            Set<PeerName> gone = new HashSet<>(descriptions.keySet());
            known.forEach(peer -> gone.remove(peer.name()));
            gone.forEach(name ->
                    count(name, requireNonNull(descriptions.remove(name)).connectionsTo(stillUnconnected), -1));
        }
        connected = connectedNow;
        if (parsedHosts.size() > 2 * byPeer.size()) {
            parsedHosts.clear();
        }
    }

    private void replace(PeerDescription old, PeerDescription next, Predicate<PeerName> wanted) {
        next.forEachChangeSince(
                old,
                wanted,
                removed -> count(next.name(), List.of(removed), -1),
                added -> count(next.name(), List.of(added), 1));
    }

    private void count(PeerName witness, List<ConnectionSummary> connections, int change) {
        for (ConnectionSummary described : connections) {
            ConnectionSummary connection = described.plain();
            InetSocketAddress address = Addresses.parse(connection.address(), parsedHosts);
            if (address == null
                    || connection.remote().equals(self)
                    || connection.remote().equals(witness)) {
                continue;
            }
            Sighting sighting = new Sighting(
                    connection.outbound() ? address : new InetSocketAddress(address.getAddress(), 0),
                    connection.outbound());
            Map<Sighting, Witnesses> ofPeer = byPeer.computeIfAbsent(connection.remote(), any -> new LinkedHashMap<>());
            Witnesses witnesses = ofPeer.computeIfAbsent(sighting, any -> new Witnesses());
            witnesses.all += change;
            witnesses.established += described.established() ? change : 0;
            if (witnesses.all == 0) {
                ofPeer.remove(sighting);
            }
            if (ofPeer.isEmpty()) {
                byPeer.remove(connection.remote());
            }
        }
    }

    Map<PeerName, Set<InetAddress>> byPeer() {
        Map<PeerName, Set<InetAddress>> hosts = new HashMap<>();
        byPeer.forEach((peer, sightings) -> hosts.put(
                peer,
                sightings.keySet().stream()
                        .map(sighting -> sighting.address().getAddress())
                        .collect(Collectors.toSet())));
        return hosts;
    }

    /**
     * Passes on each address, and whether a peer has an established connection to it. An address may come twice.
     *
     * @param port completes the addresses from which peers were seen dialling
     */
    void forEach(int port, BiConsumer<InetSocketAddress, Boolean> action) {
        byPeer.values()
                .forEach(ofPeer -> ofPeer.forEach((sighting, witnesses) -> action.accept(
                        sighting.dialled()
                                ? sighting.address()
                                : new InetSocketAddress(sighting.address().getAddress(), port),
                        witnesses.established > 0)));
    }
}
