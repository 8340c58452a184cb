package io.fastdp.agent.status;

import com.google.common.base.Strings;
import io.fastdp.controller.forwarding.path.FallbackReason;
import io.fastdp.controller.forwarding.path.NeighbourConnection;
import io.fastdp.controller.forwarding.path.NeighbourConnection.Carrier;
import io.fastdp.controller.forwarding.path.NeighbourPaths;
import io.fastdp.controller.forwarding.routing.FailureCause;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.ConnectionReport.Attributes;
import io.fastdp.mesh.ConnectionDetails;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.MeshStatus;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.topology.PeerDescription;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes the mesh's connections together with the state of their paths.
 *
 * @param passwordSet whether this agent has a password; only then does the info text mention encryption
 * @param podMtu shown until the path MTU has been verified
 */
record ConnectionCollector(NeighbourPaths links, boolean passwordSet, int podMtu) {
    private static final int ENCRYPTION_WIDTH = 12;
    private static final int OVERLAY_WIDTH = 7;

    List<ConnectionReport> connections(Mesh peers) {
        PeerDescription self = peers.view().topology().self();
        List<ConnectionReport> lines =
                peers.connections().stream().map(each -> connection(each, self)).toList();
        Set<String> failed = lines.stream()
                .filter(ConnectionReport::isDialFailure)
                .map(ConnectionReport::address)
                .collect(Collectors.toSet());
        Map<String, FailureCause> causes =
                FailureCause.of(failed, peers.view(), peers.port(), ConnectionCollector::isLocal);
        return lines.stream().map(line -> line.explainedBy(causes)).toList();
    }

    /** The kernel binds a socket only to an address of this host. */
    private static boolean isLocal(InetAddress address) {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.bind(new InetSocketAddress(address, 0));
            return true;
        } catch (IOException | UnsupportedAddressTypeException e) {
            return false;
        }
    }

    private ConnectionReport connection(ConnectionDetails details, PeerDescription self) {
        MeshStatus.ConnectionStatus connection = details.status();
        Optional<PeerId> remote = connection.remote();
        Optional<NeighbourConnection> neighbour = remote.flatMap(peer ->
                links.first(peer.name(), n -> connection.connectionUid().equals(OptionalLong.of(n.connectionUid()))));
        boolean encrypted = neighbour.filter(NeighbourConnection::isEncrypted).isPresent();
        Carrier carrier = neighbour.map(links::carrier).orElse(Carrier.NONE);
        Optional<String> live = remote.map(peer -> liveInfo(passwordSet, encrypted, carrier.text(), peer.toString()));
        return new ConnectionReport(
                connection.address(),
                connection.outbound(),
                connection.state(),
                live.orElse(connection.info()),
                live.orElse(details.error()),
                remote.map(peer -> new ConnectionReport.Peer(peer.name().toString(), peer.nickName())),
                neighbour.flatMap(links::whyNotFastdp).map(FallbackReason::kind),
                details.failure(),
                Optional.empty(),
                neighbour.flatMap(n -> attributes(n, carrier, self)));
    }

    private Optional<Attributes> attributes(NeighbourConnection neighbour, Carrier carrier, PeerDescription self) {
        // The topology describes such a connection by the tunnel's endpoint.
        Optional<String> endpoint = neighbour.isInWireGuard()
                ? Optional.of(self.connectionTo(neighbour.peer().name())
                        .map(it -> it.plain().address())
                        .orElse("tunnel"))
                : Optional.empty();
        Optional<String> reason = links.whyNotFastdp(neighbour).map(FallbackReason::text);
        if (carrier == Carrier.NONE) {
            return reason.map(any -> new Attributes(
                    Optional.empty(), Optional.empty(), Optional.empty(), reason, endpoint, Optional.empty()));
        }
        int verified = neighbour.size().verified();
        int mtu = carrier == Carrier.SLEEVE ? neighbour.sleeve().mtu() : verified > 0 ? verified : podMtu;
        Optional<Boolean> encrypted = neighbour.isEncrypted() ? Optional.of(true) : Optional.empty();
        Optional<Boolean> unheard =
                carrier == Carrier.FASTDP && !neighbour.heard() ? Optional.of(true) : Optional.empty();
        return Optional.of(
                new Attributes(encrypted, Optional.of(mtu), Optional.of(carrier.text()), reason, endpoint, unheard));
    }

    /** The info text of a live connection, in Weave Net's columns. */
    static String liveInfo(boolean passwordSet, boolean encrypted, String overlay, String peer) {
        String encryption = Strings.padEnd(encrypted ? "encrypted" : "unencrypted", ENCRYPTION_WIDTH, ' ');
        return (passwordSet ? encryption : "") + Strings.padEnd(overlay, OVERLAY_WIDTH, ' ') + peer;
    }
}
