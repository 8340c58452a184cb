package io.fastdp.controller;

import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.config.Secret;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.wire.ProtocolHeader;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;

/** The flags of the mesh in the types of module {@code peer-mesh}. */
final class MeshSettings {
    private MeshSettings() {}

    static MeshConfig of(MeshOptions options, MeshConfig.Identity identity) throws IOException {
        return MeshConfig.of(identity)
                .withEndpoint(host(options), options.port())
                .withSecurity(new MeshConfig.Security(
                        options.password().map(Secret::reveal).map(Password::of),
                        options.trustedSubnets().stream()
                                .map(subnet -> new Subnet(
                                        (int) Ipv4.toLong(subnet.address()), subnet.prefixLength(), subnet.toString()))
                                .toList()))
                .withConnectionLimit(options.targets().connectionLimit())
                .withDiscovery(options.targets().discovery())
                .withVersions(new ProtocolHeader(options.minProtocolVersion(), 2));
    }

    /** The address of {@code --host}. */
    static Optional<InetAddress> host(MeshOptions options) throws IOException {
        Optional<String> given = options.host();
        if (given.isEmpty()) {
            return Optional.empty();
        }
        InetAddress host = InetAddress.getByName(given.get());
        if (!(host instanceof Inet4Address)) {
            throw new IOException("--host " + given.get() + " is no IPv4 address, which all overlays need");
        }
        return Optional.of(host);
    }
}
