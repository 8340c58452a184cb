package io.fastdp.mesh;

import io.fastdp.mesh.connection.Addresses;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.topology.ConnectionSummary;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What the mesh knows about the application's {@linkplain MeshTunnel tunnels}. Confined to the mesh loop. */
final class Tunnels {
    /** No peer can parse this address, so none dials it. */
    private static final String UNKNOWN = "tunnel";

    private final Map<InetAddress, InetSocketAddress> endpoints = new HashMap<>();
    private Optional<Subnet> range = Optional.empty();

    void use(Subnet addresses) {
        range = Optional.of(addresses);
    }

    void set(Collection<MeshTunnel> tunnels) {
        endpoints.clear();
        tunnels.forEach(each -> each.endpoint().ifPresent(endpoint -> endpoints.put(each.address(), endpoint)));
    }

    /** Whether a connection between these addresses runs inside a tunnel. */
    boolean carry(InetSocketAddress local, InetSocketAddress remote) {
        return range.filter(it -> it.contains(local.getAddress()) && it.contains(remote.getAddress()))
                .isPresent();
    }

    /**
     * Describes a connection for the topology. One in a tunnel appears as accepted from the tunnel's endpoint, so that
     * other peers go on learning the remote's real address, and never that in the tunnel.
     */
    ConnectionSummary describe(MeshLink link) {
        InetSocketAddress remote = link.connection().remoteAddress();
        String address = link.isTunnelled()
                ? Optional.ofNullable(endpoints.get(remote.getAddress()))
                        .map(Addresses::text)
                        .orElse(UNKNOWN)
                : Addresses.text(remote);
        boolean outbound = link.connection().outbound() && !link.isTunnelled();
        return new ConnectionSummary(
                        link.remote().name(), address, outbound, link.state() == MeshLink.State.ESTABLISHED)
                .described();
    }
}
