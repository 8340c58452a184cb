package io.fastdp.controller.config;

import io.fastdp.netlink.route.IpPrefix;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The launch options for connections to peers: addresses, encryption and the peer list. Immutable.
 *
 * @param host address to listen on and to dial from, {@code --host}; absent = all
 * @param port TCP control and UDP sleeve port, {@code --port}; VXLAN uses the next one
 * @param password shared secret, {@code --password} or {@code WEAVE_PASSWORD}; absent = no encryption
 * @param passwordSource the passwords as they change while the agent runs
 * @param trustedSubnets networks whose connections are not encrypted, {@code --trusted-subnets}
 * @param admitted networks whose hosts may connect without a password, {@code --admit}
 * @param tunnelRange the addresses inside WireGuard tunnels, {@code --tunnel-range}; absent without {@code
 *     --nat-traversal}
 * @param rekeyAfter maximum age of a data path key, {@code --rekey-after}
 * @param minProtocolVersion 1 or 2, {@code --min-protocol-version}
 * @param targets the peers to connect to
 */
public record MeshOptions(
        Optional<String> host,
        int port,
        Optional<Secret> password,
        Optional<PasswordSource> passwordSource,
        List<IpPrefix> trustedSubnets,
        List<IpPrefix> admitted,
        Optional<IpPrefix> tunnelRange,
        Duration rekeyAfter,
        int minProtocolVersion,
        Targets targets) {

    /** Copies the lists. */
    public MeshOptions {
        trustedSubnets = List.copyOf(trustedSubnets);
        admitted = List.copyOf(admitted);
    }

    /** Whether frames for a host must be encrypted. */
    public boolean encryptsTo(InetAddress host) {
        return password.isPresent() && trustedSubnets.stream().noneMatch(subnet -> subnet.contains(host));
    }

    MeshOptions with(Targets others) {
        return with(passwordSource, others);
    }

    MeshOptions with(PasswordSource source) {
        return with(Optional.of(source), targets);
    }

    private MeshOptions with(Optional<PasswordSource> passwordSource, Targets targets) {
        return new MeshOptions(
                host,
                port,
                password,
                passwordSource,
                trustedSubnets,
                admitted,
                tunnelRange,
                rekeyAfter,
                minProtocolVersion,
                targets);
    }

    /** UDP port of the VXLAN vport. */
    public int vxlanPort() {
        return port + 1;
    }

    /** UDP port of the WireGuard device. */
    public int wireGuardPort() {
        return port + 2;
    }

    /**
     * The peers to connect to. Immutable.
     *
     * @param peers {@code host[:port]} each, as given
     * @param resume use the saved peer list instead, {@code --resume}
     * @param discovery connect to peers learned from others, off by {@code --no-discovery}
     * @param connectionLimit maximum number of connections, 0 = unlimited, {@code --conn-limit}
     */
    public record Targets(List<String> peers, boolean resume, boolean discovery, int connectionLimit) {
        /** Copies the list. */
        public Targets {
            peers = List.copyOf(peers);
        }

        Targets withMore(List<String> others) {
            List<String> all =
                    Stream.concat(peers.stream(), others.stream()).distinct().toList();
            return new Targets(all, resume, discovery, connectionLimit);
        }
    }
}
