package io.fastdp.diagnostics.report;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonCode;
import io.fastdp.base.json.JsonLenient;
import io.fastdp.base.json.JsonRecord.Capitalized;
import io.fastdp.base.json.JsonWriter.NullIfEmpty;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.netlink.MacAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import tools.jackson.databind.annotation.JsonSerialize;

/**
 * The section of an agent's status that describes the mesh of nodes: the agent's identity, its connections, its routes
 * to other nodes (peers) and the MAC addresses that it knows. Immutable.
 *
 * @param peers all known peers, this one included, in the order the pages show them
 * @param connections this peer's connections and connection attempts
 * @param terminationCount connections that ended since the start
 * @param targets addresses given by the operator, as given
 * @param trustedSubnets networks whose links go in clear text, as {@code a.b.c.d/n}
 * @param interfaceName the device from which the agent reads frames, such as {@code datapath (via ODP)}
 * @param podMtu absent before the start
 */
public record RouterReport(
        @JsonUnwrapped Settings settings,
        @JsonLenient List<PeerReport> peers,
        @JsonProperty(required = true) List<UnicastRoute> unicastRoutes,
        List<BroadcastRoute> broadcastRoutes,

        @JsonProperty(required = true) @JsonSerialize(using = NullIfEmpty.class)
        List<ConnectionReport> connections,

        @JsonLenient long terminationCount,
        @JsonSerialize(using = NullIfEmpty.class) List<String> targets,
        @JsonLenient OverlayReport overlayDiagnostics,
        List<String> trustedSubnets,
        @JsonProperty("Interface") @JsonLenient String interfaceName,
        @JsonLenient CaptureStats captureStats,

        @JsonProperty(value = "MACs", required = true) @JsonSerialize(using = NullIfEmpty.class)
        List<MacOwner> macs,

        @JsonInclude(NON_EMPTY) List<HeldPeer> heldPeers,
        @JsonInclude(NON_EMPTY) List<LostPeer> lostPeers,
        @JsonProperty("PodMTU") Optional<PodMtu> podMtu)
        implements Capitalized {

    /** A router that has not started. */
    public static final RouterReport EMPTY = new RouterReport(
            new Settings(Settings.PROTOCOL, 1, 2, Optional.of(false), true, "00:00:00:00:00:00", "", 0),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            0,
            List.of(),
            OverlayReport.NONE,
            List.of(),
            "",
            CaptureStats.NONE,
            List.of(),
            List.of(),
            List.of(),
            Optional.empty());

    /**
     * The configuration of this mesh peer.
     *
     * @param encryption whether a password is set; empty if the report does not say
     * @param peerDiscovery whether peers learned from others are connected to
     * @param port the TCP port of the mesh; 0 while the agent is starting
     */
    public record Settings(
            @JsonLenient String protocol,
            @JsonLenient int protocolMinVersion,
            @JsonLenient int protocolMaxVersion,
            Optional<Boolean> encryption,
            @JsonLenient boolean peerDiscovery,
            String name,
            String nickName,
            int port)
            implements Capitalized {
        public static final String PROTOCOL = "weave";
    }

    /** The next hop to a peer, by their names. It is all zero for this peer itself. */
    public record UnicastRoute(String dest, String via) implements Capitalized {}

    /** The peers to which the broadcasts of one source are relayed; none if this peer is a leaf. */
    public record BroadcastRoute(
            String source,
            @JsonSerialize(using = NullIfEmpty.class) List<String> via) implements Capitalized {}

    /** The packets that matched no flow since the start, if the node has an openvswitch datapath. */
    public record CaptureStats(Optional<Long> flowMisses) implements Capitalized {
        public static final CaptureStats NONE = new CaptureStats(Optional.empty());
    }

    /**
     * The peer at which a MAC address is located.
     *
     * @param lastSeen the time of its last frame, or {@link AgentReport#NO_TIME} if it has an origin
     * @param origin empty if the address was learned from its frames, like all addresses in Weave Net
     */
    public record MacOwner(
            String mac,
            String name,
            String nickName,
            @JsonLenient String lastSeen,
            @JsonCode Optional<Origin> origin) implements Capitalized {}

    /** How a MAC address that is not tracked by its frames became known. */
    public enum Origin {
        /** It is on our own bridge. */
        LOCAL,
        /** Its peer announced it, and withdraws it when it is gone. */
        ANNOUNCED
    }

    /**
     * A peer that has lost its mesh connections, most likely because its agent is down, and to which traffic is still
     * forwarded for a limited time.
     *
     * @param nickName blank if it is not known any more
     * @param via name of the peer to which frames for it are sent; the peer itself if it was a neighbour
     * @param address {@code host:port} (UDP) to which frames for it are sent; blank if that is unknown
     */
    public record HeldPeer(
            String name,
            @JsonLenient String nickName,
            @JsonLenient String via,
            String address,
            @JsonLenient long secondsLeft)
            implements Capitalized {

        /** The remaining hold time, as {@code 4m12s}. */
        public String leftText() {
            return (secondsLeft >= 60 ? secondsLeft / 60 + "m" : "") + secondsLeft % 60 + "s";
        }
    }

    /** A former neighbour that is not in the mesh, with its last IP address. */
    public record LostPeer(String name, String host) implements Capitalized {}

    /**
     * The MTU of new containers.
     *
     * @param reason what limits it, for people
     * @param blackHole whether the limit is a hop that drops larger packets without an ICMP error
     */
    public record PodMtu(@JsonProperty("MTU") int mtu, String reason, boolean blackHole) implements Capitalized {}

    /** Omits the large tables: peers, broadcast routes, the datapath, and all MAC addresses but the given ones. */
    public RouterReport withoutTables(List<String> keptMacs) {
        List<MacOwner> kept = keptMacs.isEmpty()
                ? List.of()
                : macs.stream().filter(each -> keptMacs.contains(each.mac())).toList();
        return new RouterReport(
                settings,
                List.of(),
                unicastRoutes,
                List.of(),
                connections,
                terminationCount,
                targets,
                OverlayReport.NONE,
                trustedSubnets,
                "",
                CaptureStats.NONE,
                kept,
                heldPeers,
                lostPeers,
                podMtu);
    }

    /** The agent's peer name. */
    public String name() {
        return settings.name;
    }

    public String nickName() {
        return settings.nickName;
    }

    /** The next hop on the route to each peer, by peer name. */
    public Map<String, String> nextHops() {
        return unicastRoutes.stream().collect(Collectors.toMap(UnicastRoute::dest, UnicastRoute::via, (a, b) -> a));
    }

    public Optional<HeldPeer> heldPeer(String peer) {
        return heldPeers.stream().filter(each -> each.name().equals(peer)).findFirst();
    }

    /** The mesh port, or the default one while the agent is starting. */
    public int portOrDefault() {
        return settings.port == 0 ? MeshConfig.DEFAULT_PORT : settings.port;
    }

    public Optional<MacOwner> ownerOf(MacAddress mac) {
        return macs.stream().filter(each -> each.mac().equals(mac.toString())).findFirst();
    }

    /** The live connection on which frames for this peer leave, which may lead to a relay. */
    public Optional<ConnectionReport> connectionTowards(String peer) {
        return connectionTo(nextHops().getOrDefault(peer, peer));
    }

    /** The live connection to the peer with this name. */
    public Optional<ConnectionReport> connectionTo(String peer) {
        return connections.stream()
                .filter(each -> each.peer().filter(it -> it.name().equals(peer)).isPresent())
                .findFirst();
    }

    /** How many established connections lead through a WireGuard tunnel. */
    public long wireGuardConnections() {
        return connections.stream()
                .filter(ConnectionReport::isEstablished)
                .filter(connection -> connection.wireGuard().isPresent())
                .count();
    }
}
