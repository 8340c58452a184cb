package io.fastdp.mesh;

import io.fastdp.mesh.connection.Subnet;
import io.fastdp.mesh.peer.PeerId;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.peer.ShortId;
import io.fastdp.mesh.wire.Password;
import io.fastdp.mesh.wire.ProtocolHeader;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The configuration of a {@link Mesh}. Immutable; validated once. The peers to connect to are not part of it: they are
 * given to {@link Mesh#connect}, which reports those that cannot be resolved.
 *
 * @param identity the identity of this peer
 * @param host the address to listen on and to dial from; empty: all
 * @param port the TCP port to listen on, also the default port of targets; 0 lets the kernel choose (tests)
 * @param security password and trusted subnets
 * @param connectionLimit the highest number of connections, 0 for no limit
 * @param discovery whether to dial peers that were learnt from other peers, too
 * @param versions the protocol versions we speak
 * @param extraFeatures additional key-value pairs to announce in the handshake; old peers ignore them
 */
public record MeshConfig(
        Identity identity,
        Optional<InetAddress> host,
        int port,
        Security security,
        int connectionLimit,
        boolean discovery,
        ProtocolHeader versions,
        Map<String, String> extraFeatures) {
    /** The value that Weave Net uses. */
    public static final int DEFAULT_PORT = 6783;
    /** The value that Weave Net uses. */
    public static final int DEFAULT_CONNECTION_LIMIT = 200;

    /**
     * The feature of peers that send only deltas and compare states; announced as {@code 1} unless {@link
     * #extraFeatures} has another value. Without it a peer gossips whole states, as Weave Net does.
     */
    public static final String COMPARES_STATES = "ComparesStates";

    /** The value of {@link #COMPARES_STATES} that turns it on. */
    static final String COMPARING = "1";

    public MeshConfig {
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("port must be in range [0,65535], is " + port);
        }
        if (connectionLimit < 0) {
            throw new IllegalArgumentException("connection limit must not be negative, is " + connectionLimit);
        }
        extraFeatures = Map.copyOf(extraFeatures);
    }

    /** Whether the features of a handshake turn on {@link #COMPARES_STATES}. */
    public static boolean comparesStates(Map<String, String> features) {
        return COMPARING.equals(features.get(COMPARES_STATES));
    }

    /** The defaults of the protocol for a peer of this identity. */
    public static MeshConfig of(Identity identity) {
        return new MeshConfig(
                identity,
                Optional.empty(),
                DEFAULT_PORT,
                Security.NONE,
                DEFAULT_CONNECTION_LIMIT,
                true,
                ProtocolHeader.ALL,
                Map.of());
    }

    InetAddress hostOrAny() {
        return host.orElseGet(() -> InetAddress.ofLiteral("0.0.0.0"));
    }

    /** The same with another listening address; {@code port} 0 lets the kernel choose. */
    public MeshConfig withEndpoint(Optional<InetAddress> newHost, int newPort) {
        return new MeshConfig(
                identity, newHost, newPort, security, connectionLimit, discovery, versions, extraFeatures);
    }

    /** The same with another password and other trusted subnets. */
    public MeshConfig withSecurity(Security newSecurity) {
        return new MeshConfig(identity, host, port, newSecurity, connectionLimit, discovery, versions, extraFeatures);
    }

    /** The same with another connection limit, 0 for none. */
    public MeshConfig withConnectionLimit(int newLimit) {
        return new MeshConfig(identity, host, port, security, newLimit, discovery, versions, extraFeatures);
    }

    /** The same with discovery on or off. */
    public MeshConfig withDiscovery(boolean newDiscovery) {
        return new MeshConfig(identity, host, port, security, connectionLimit, newDiscovery, versions, extraFeatures);
    }

    /** The same with other protocol versions. */
    public MeshConfig withVersions(ProtocolHeader newVersions) {
        return new MeshConfig(identity, host, port, security, connectionLimit, discovery, newVersions, extraFeatures);
    }

    /** The same with other additional features. */
    public MeshConfig withExtraFeatures(Map<String, String> newFeatures) {
        return new MeshConfig(identity, host, port, security, connectionLimit, discovery, versions, newFeatures);
    }

    /**
     * The identity of this peer.
     *
     * @param name permanent; not 0
     * @param nickName informational
     * @param uid random for each process start; not 0
     * @param shortId the initial short id, for example that of the previous process; empty for a random one
     */
    public record Identity(PeerName name, String nickName, PeerUid uid, Optional<ShortId> shortId) {
        /** Name and nickname. */
        public PeerId id() {
            return new PeerId(name, nickName);
        }
    }

    /**
     * The encryption settings.
     *
     * @param password the shared secret; empty: nothing is encrypted
     * @param trustedSubnets where links may run in clear although a password is set
     */
    public record Security(Optional<Password> password, List<Subnet> trustedSubnets) {
        /** No password, no subnets. */
        public static final Security NONE = new Security(Optional.empty(), List.of());

        public Security {
            trustedSubnets = List.copyOf(trustedSubnets);
        }
    }
}
