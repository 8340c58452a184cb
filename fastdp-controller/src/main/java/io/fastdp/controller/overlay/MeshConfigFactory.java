package io.fastdp.controller.overlay;

import com.google.common.base.Joiner;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.config.MeshOptions;
import io.fastdp.controller.config.Secret;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.wire.ProtocolHeader;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Translates the agent's flags into the configuration of the {@code peer-mesh} library. */
public final class MeshConfigFactory {
    /** The feature of the handshake by which a joining host notices that the address range has changed. */
    public static final String RANGE_FEATURE = "AddressRange";

    /** The feature from which a new host learns the flags that the nodes share. */
    public static final String FLAGS_FEATURE = "NetworkFlags";

    /** Peers refuse a handshake of more than 64 KiB, so longer flags are not announced. */
    private static final int MAX_FLAGS_LENGTH = 32 * 1024;

    private MeshConfigFactory() {}

    public static MeshConfig of(LaunchConfig config, MeshConfig.Identity identity) throws IOException {
        MeshOptions options = config.mesh();
        MeshConfig defaults = MeshConfig.of(identity);
        Map<String, String> features = new HashMap<>(defaults.extraFeatures());
        config.ipam().range().ifPresent(range -> features.put(RANGE_FEATURE, range.toString()));
        String flags = Joiner.on(' ').withKeyValueSeparator('=').join(config.networkFlags());
        if (flags.length() <= MAX_FLAGS_LENGTH) {
            features.put(FLAGS_FEATURE, flags);
        }
        return defaults.withExtraFeatures(features)
                .withEndpoint(host(options), options.port())
                .withSecurity(new MeshConfig.Security(
                        options.password().map(Secret::reveal).map(Password::of),
                        options.trustedSubnets().stream()
                                .map(subnet -> new Subnet(subnet.address(), subnet.length(), subnet.toString()))
                                .toList()))
                .withConnectionLimit(options.targets().connectionLimit())
                .withDiscovery(options.targets().discovery())
                .withVersions(new ProtocolHeader(options.minProtocolVersion(), 2));
    }

    /** The address of {@code --host}. */
    public static Optional<InetAddress> host(MeshOptions options) throws IOException {
        Optional<String> given = options.host();
        return given.isEmpty() ? Optional.empty() : Optional.of(InetAddress.getByName(given.get()));
    }
}
