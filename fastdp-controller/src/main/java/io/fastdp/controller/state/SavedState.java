package io.fastdp.controller.state;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Lists;
import com.google.common.net.InetAddresses;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.endpoints.EndpointClaim;
import io.fastdp.controller.endpoints.EndpointClaims;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.NextHop;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.controller.forwarding.routing.RoutingTable;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of this node's forwarding state: routing table, VXLAN paths and endpoints. It is persisted so that a
 * restarted agent plans the same flows before it has reconnected to its peers. Immutable; its JSON form has the same
 * fields.
 *
 * @param name our peer name; a state with another name is ignored
 * @param shortId our short id, which is part of all tunnel ids
 * @param ownBroadcastTo neighbours that receive our broadcasts
 * @param peers the peers that were reachable
 * @param relays pairs of peers for which this node is the relay
 * @param links the paths to neighbours
 * @param known the nicknames and addresses of peers, including absent ones
 * @param claims endpoints by MAC address, of all peers
 */
public record SavedState(
        String name,
        int shortId,
        List<String> ownBroadcastTo,
        List<Peer> peers,
        List<Relay> relays,
        List<Path> links,
        List<KnownPeer> known,
        List<ClaimEntry> claims) {

    /** See {@link RoutingTable.PeerEntry}; {@code broadcastFrom} is empty if there is none. */
    public record Peer(
            String name,
            int shortId,
            String nextHop,
            String unicastFrom,
            String broadcastFrom,
            @JsonSetter(nulls = Nulls.FAIL) List<String> broadcastTo)
            implements JsonRecord {}

    /** See {@link RoutingTable.Relay}. */
    public record Relay(String source, String destination, String from, String to) implements JsonRecord {}

    /** See {@link NeighbourPaths.Kept}. Files of older versions lack {@code encrypted}; their paths were not encrypted. */
    public record Path(
            String peer,
            String local,
            String remote,
            int udpPort,
            @JsonLenient boolean encrypted) implements JsonRecord {}

    /** See {@link KnownPeers.Entry}; {@code address} is empty if there is none. */
    public record KnownPeer(String name, String nickName, String address) implements JsonRecord {}

    /** See {@link EndpointClaim}. */
    public record ClaimEntry(
            String peer,
            String mac,
            long version,
            @JsonLenient boolean present,
            @JsonSetter(nulls = Nulls.FAIL) List<String> addresses)
            implements JsonRecord {}

    /** Takes a snapshot of a running agent's state. */
    public static SavedState of(ForwardingState state, EndpointClaims claims) {
        RoutingTable table = state.routingTable();
        ImmutableList.Builder<Path> links = ImmutableList.builder();
        state.links()
                .neighbours()
                .forEach(peer -> state.links()
                        .path(peer)
                        .filter(link -> !(state.links().nextHop(peer).orElse(null) instanceof NextHop.OverSleeve))
                        .ifPresent(link -> links.add(path(link, state.links().isEncrypted(peer)))));
        return new SavedState(
                        state.self().toString(),
                        table.self().value(),
                        names(table.ownBroadcastTo()),
                        table.peers().values().stream().map(SavedState::peer).toList(),
                        table.relays().stream()
                                .map(r -> new Relay(
                                        r.source().toString(),
                                        r.destination().toString(),
                                        r.from().toString(),
                                        r.to().toString()))
                                .toList(),
                        links.build(),
                        List.of(),
                        List.of())
                .with(claims.all());
    }

    /** Returns a copy with these claims. They are converted to text lazily, because there may be 300,000. */
    public SavedState with(List<EndpointClaim> others) {
        return withEntries(Lists.transform(others, SavedState::claimEntry));
    }

    SavedState withEntries(List<ClaimEntry> others) {
        return new SavedState(name, shortId, ownBroadcastTo, peers, relays, links, known, others);
    }

    SavedState withKnown(Map<PeerName, KnownPeers.Entry> entries) {
        List<KnownPeer> others = entries.entrySet().stream()
                .map(each -> new KnownPeer(
                        each.getKey().toString(),
                        each.getValue().nickName(),
                        each.getValue()
                                .address()
                                .map(InetAddresses::toAddrString)
                                .orElse("")))
                .toList();
        return new SavedState(name, shortId, ownBroadcastTo, peers, relays, links, others, claims);
    }

    private static Peer peer(RoutingTable.PeerEntry entry) {
        return new Peer(
                entry.name().toString(),
                entry.shortId().value(),
                entry.nextHop().toString(),
                entry.unicastFrom().toString(),
                entry.broadcastFrom().map(PeerName::toString).orElse(""),
                names(entry.broadcastTo()));
    }

    private static Path path(VxlanPath link, boolean encrypted) {
        return new Path(
                link.peer().toString(),
                InetAddresses.toAddrString(link.local()),
                InetAddresses.toAddrString(link.remote()),
                link.udpPort(),
                encrypted);
    }

    private static ClaimEntry claimEntry(EndpointClaim claim) {
        return new ClaimEntry(
                claim.peer().toString(),
                claim.mac().toString(),
                claim.version(),
                claim.present(),
                claim.addresses().stream().map(InetAddresses::toAddrString).toList());
    }

    private static List<String> names(Collection<PeerName> peers) {
        return peers.stream().map(PeerName::toString).toList();
    }

    /** Serializes the state as UTF-8 JSON. */
    public byte[] toJson() {
        return SavedStateJson.write(this, false);
    }

    /**
     * Reads the result of {@link #toJson}.
     *
     * @throws IOException if the JSON is not a valid state; the message says what is wrong
     */
    public static SavedState fromJson(byte[] json) throws IOException {
        return SavedStateJson.read(json).validated();
    }

    /** Returns this state after checking that all its names and addresses can be parsed. */
    SavedState validated() throws IOException {
        try {
            var _ = PeerName.parse(name);
            routingTable();
            knownPeers();
            endpointClaims();
            return this;
        } catch (IllegalArgumentException e) {
            throw new IOException("not a saved state: " + e.getMessage(), e);
        }
    }

    /** The saved routing table. */
    public RoutingTable routingTable() {
        ImmutableMap.Builder<PeerName, RoutingTable.PeerEntry> entries = ImmutableMap.builder();
        for (Peer peer : peers) {
            PeerName entryName = PeerName.parse(peer.name());
            entries.put(
                    entryName,
                    new RoutingTable.PeerEntry(
                            entryName,
                            ShortId.of(peer.shortId()),
                            PeerName.parse(peer.nextHop()),
                            PeerName.parse(peer.unicastFrom()),
                            peer.broadcastFrom().isEmpty()
                                    ? Optional.empty()
                                    : Optional.of(PeerName.parse(peer.broadcastFrom())),
                            parse(peer.broadcastTo())));
        }
        return new RoutingTable(
                ShortId.of(shortId),
                parse(ownBroadcastTo),
                entries.buildKeepingLast(),
                relays.stream()
                        .map(r -> new RoutingTable.Relay(
                                PeerName.parse(r.source()),
                                PeerName.parse(r.destination()),
                                PeerName.parse(r.from()),
                                PeerName.parse(r.to())))
                        .collect(ImmutableList.toImmutableList()));
    }

    private static ImmutableSet<PeerName> parse(List<String> peers) {
        return peers.stream().map(PeerName::parse).collect(ImmutableSet.toImmutableSet());
    }

    /** The saved paths to neighbours. */
    public List<NeighbourPaths.Kept> paths() {
        return links.stream()
                .map(p -> new NeighbourPaths.Kept(
                        new VxlanPath(
                                PeerName.parse(p.peer()),
                                InetAddresses.forString(p.local()),
                                InetAddresses.forString(p.remote()),
                                p.udpPort()),
                        p.encrypted()))
                .toList();
    }

    /** The saved nicknames and addresses. The files of older versions have only the addresses of their paths. */
    public Map<PeerName, KnownPeers.Entry> knownPeers() {
        Map<PeerName, KnownPeers.Entry> entries = new HashMap<>();
        for (NeighbourPaths.Kept path : paths()) {
            entries.put(
                    path.link().peer(),
                    new KnownPeers.Entry("", Optional.of(path.link().remote())));
        }
        for (KnownPeer peer : known) {
            Optional<InetAddress> address =
                    Optional.of(peer.address()).filter(text -> !text.isEmpty()).map(InetAddresses::forString);
            entries.put(PeerName.parse(peer.name()), new KnownPeers.Entry(peer.nickName(), address));
        }
        return entries;
    }

    /** The saved endpoints. */
    public EndpointClaims endpointClaims() {
        return EndpointClaims.NONE
                .merge(claims.stream()
                        .map(claim -> new EndpointClaim(
                                PeerName.parse(claim.peer()),
                                MacAddress.parse(claim.mac()),
                                claim.version(),
                                claim.present(),
                                claim.addresses().stream()
                                        .map(InetAddresses::forString)
                                        .collect(ImmutableSet.toImmutableSet())))
                        .toList())
                .claims();
    }
}
