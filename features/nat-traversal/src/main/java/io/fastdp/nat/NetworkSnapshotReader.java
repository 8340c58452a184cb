package io.fastdp.nat;

import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.path.VxlanPath;
import io.fastdp.mesh.ConnectionDetails;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshView;
import io.fastdp.mesh.NatView;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.topology.PeerDescription;
import io.fastdp.mesh.topology.PeerSummary;
import io.fastdp.nat.tunnel.Member;
import io.fastdp.nat.tunnel.Member.Reach;
import io.fastdp.nat.tunnel.NetworkSnapshot;
import io.fastdp.nat.tunnel.Offer;
import io.fastdp.netlink.packet.InetSocketName;
import io.fastdp.netlink.wireguard.WireGuardDevice;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Translates the snapshots of the mesh and of the forwarding state into a {@link NetworkSnapshot}. Never blocks. */
record NetworkSnapshotReader(MeshOptions options, Mesh mesh, Supplier<ForwardingState> state) {

    /** This node's address inside the tunnels. */
    InetAddress ownAddress() {
        return address(mesh.view().topology().self().summary().shortId().orElseThrow());
    }

    private Inet4Address range() {
        return (Inet4Address) options.tunnelRange().orElseThrow().network();
    }

    private InetAddress address(ShortId shortId) {
        return InetSocketName.toAddress(InetSocketName.toInt(range()) + shortId.value());
    }

    /** @param device must have a key */
    NetworkSnapshot read(WireGuardDevice device) {
        NeighbourPaths links = state.get().links();
        NatView nat = mesh.natView();
        int limit = options.targets().connectionLimit();
        return new NetworkSnapshot(
                new Offer.Settings(device.publicKey().orElseThrow(), range(), options.wireGuardPort()),
                members(links, nat),
                nat.outside(),
                options.targets().discovery()
                        && (limit == 0 || links.connections().size() < limit),
                links.kept().values().stream().map(path -> path.link().remote()).collect(Collectors.toSet()),
                links.vxlanPaths().map(VxlanPath::remote).collect(Collectors.toSet()),
                device.peers());
    }

    private Map<PeerName, Member> members(NeighbourPaths links, NatView nat) {
        MeshView view = mesh.view();
        Set<Long> dialled = mesh.connections().stream()
                .map(ConnectionDetails::status)
                .filter(connection ->
                        connection.outbound() && connection.connectionUid().isPresent())
                .map(connection -> connection.connectionUid().getAsLong())
                .collect(Collectors.toSet());
        Map<PeerName, Member> members = new HashMap<>();
        for (PeerDescription description : view.topology().peers()) {
            PeerSummary peer = description.summary();
            Optional<ShortId> id = peer.shortId();
            if (id.flatMap(view.shortIds()::owner).equals(Optional.of(peer.name()))
                    && view.routes().unicastAll(peer.name()).isPresent()) {
                Optional<NeighbourConnection> neighbour = links.first(peer.name(), NeighbourConnection::confirmed);
                Optional<InetAddress> lanAddress =
                        nat.behindSameRouter().contains(peer.name()) ? nat.lanAddress() : Optional.empty();
                Member member = new Member(
                        peer.uid().value(),
                        address(id.orElseThrow()),
                        neighbour.map(NetworkSnapshotReader::reach).orElse(Reach.RELAYED),
                        neighbour.filter(it -> !it.isInWireGuard()).map(it -> connection(it, dialled)),
                        lanAddress.map(it -> new InetSocketAddress(it, options.wireGuardPort())));
                members.put(peer.name(), member);
            }
        }
        return members;
    }

    /** WireGuard's port follows that of VXLAN, also at a router that forwards other port numbers. */
    private static Member.Connection connection(NeighbourConnection neighbour, Set<Long> dialled) {
        return new Member.Connection(
                new InetSocketAddress(
                        neighbour.link().remote(), Math.min(neighbour.link().udpPort() + 1, 0xffff)),
                dialled.contains(neighbour.connectionUid()));
    }

    private static Reach reach(NeighbourConnection neighbour) {
        if (neighbour.isInWireGuard()) {
            return Reach.TUNNEL;
        }
        return neighbour
                .whyNotFastdp()
                .map(reason -> switch (reason.kind()) {
                    case NOT_RECEIVED, SILENCE, NAT, ENCRYPTION ->
                        neighbour.isEncrypted() ? Reach.SLEEVE : Reach.UNDECIDED;
                    case NO_DATAPATH, NOT_OFFERED, UNPROVED, TOO_SMALL -> Reach.UNDECIDED;
                })
                .orElse(Reach.KERNEL);
    }
}
