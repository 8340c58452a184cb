package io.fastdp.controller.config;

import com.google.common.collect.ImmutableMap;
import io.fastdp.base.log.LogLevel;
import io.fastdp.firewall.ExternalPolicyMode;
import io.fastdp.ipam.address.Cidr;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The complete configuration of an agent. Command-line flags take precedence over environment variables, and both over
 * defaults. Immutable.
 *
 * @param identity the agent's name and the location of its files
 * @param mesh connections to peers
 * @param datapath bridge, devices and MTU
 * @param listeners HTTP listeners
 * @param ipam address allocation
 * @param names the DNS server; absent if it is disabled
 * @param docker the Docker integration; absent if it is disabled
 * @param networkFlags the values of the flags that the nodes share, by flag name, which the agent announces to its peers
 * @param logLevel lowest level printed, {@code --log-level}
 * @param given the options that were set, by flag name, with secrets replaced by {@code <redacted>}
 * @param withoutEffect options that were set and are accepted, but have no effect
 * @param declined the names of the features' switches that the operator has set to false
 */
public record LaunchConfig(
        Identity identity,
        MeshOptions mesh,
        DatapathOptions datapath,
        Listeners listeners,
        Ipam ipam,
        Optional<DnsOptions> names,
        Optional<DockerOptions> docker,
        FeatureSettings features,
        Map<String, String> networkFlags,
        LogLevel logLevel,
        SortedMap<String, String> given,
        List<String> withoutEffect,
        List<String> declined) {

    /** Copies the collections. */
    public LaunchConfig {
        networkFlags = ImmutableMap.copyOf(networkFlags);
        given = Collections.unmodifiableSortedMap(new TreeMap<>(given));
        withoutEffect = List.copyOf(withoutEffect);
        declined = List.copyOf(declined);
    }

    /** Whether this is the containers' main network or an additional one. */
    public NetworkRole role() {
        return datapath.role();
    }

    /** The same configuration with this peer name. */
    public LaunchConfig withPeerName(String name) {
        Identity named = new Identity(
                Optional.of(name), identity.nickName(), identity.dbPrefix(), identity.hostRoot(), identity.procPath());
        return with(named, mesh, datapath);
    }

    /** The same configuration with further peers to connect to. */
    public LaunchConfig withMorePeers(List<String> peers) {
        return with(identity, mesh.with(mesh.targets().withMore(peers)), datapath);
    }

    /** The same configuration with different firewall hooks for a network policy controller. */
    public LaunchConfig with(ExternalPolicyMode hooks) {
        return with(identity, mesh, datapath.with(hooks));
    }

    public LaunchConfig with(PasswordSource passwords) {
        return with(identity, mesh.with(passwords), datapath);
    }

    private LaunchConfig with(Identity identity, MeshOptions mesh, DatapathOptions datapath) {
        return new LaunchConfig(
                identity,
                mesh,
                datapath,
                listeners,
                ipam,
                names,
                docker,
                features,
                networkFlags,
                logLevel,
                given,
                withoutEffect,
                declined);
    }

    /** The line printed once at start: {@code Command line options: map[name:value …]}, without secrets. */
    public String optionLine() {
        return given.entrySet().stream()
                .map(option -> option.getKey() + ":" + option.getValue())
                .collect(Collectors.joining(" ", "Command line options: map[", "]"));
    }

    /**
     * The agent's name and the location of its files. Immutable.
     *
     * @param name peer name in MAC form, {@code --name}; absent = derived from the machine
     * @param nickName display name, {@code --nickname}, default the host name
     * @param dbPrefix prefix of the state files, {@code --db-prefix}
     * @param hostRoot prefix for reading machine ids, {@code --host-root}, may be empty
     * @param procPath the host's proc file system, {@code --proc-path}
     */
    public record Identity(Optional<String> name, String nickName, String dbPrefix, String hostRoot, Path procPath) {}

    /**
     * Address allocation. Immutable.
     *
     * @param range the allocation range, {@code --ipalloc-range}; absent = allocation is off
     * @param defaultSubnet used when a request names none, {@code --ipalloc-default-subnet}
     * @param init how an empty ring is seeded, {@code --ipalloc-init}, as given
     * @param ipv6 absent = containers get no IPv6 addresses
     * @param fixedRange the part of the range that is not allocated automatically, {@code --fixed-range}
     */
    public record Ipam(
            Optional<Cidr> range,
            Optional<Cidr> defaultSubnet,
            Optional<String> init,
            Optional<Ipv6Range> ipv6,
            Optional<Cidr> fixedRange,
            IsolatedSubnets isolation) {

        /** Returns the address of the fixed range that this one is, or is derived from. */
        public Optional<Inet4Address> inFixedRange(InetAddress address) {
            return fixedRange.flatMap(fixed -> Ipv6Range.originOf(address, ipv6).filter(fixed::contains));
        }
    }

    /**
     * The agent's listeners; an absent one is not opened. Immutable.
     *
     * @param control the control API, {@code --http-addr}
     * @param status read-only pages and metrics, {@code --status-addr}
     * @param metrics metrics only, {@code --metrics-addr}
     * @param cni Unix socket for the calls of container runtimes, {@code --cni-socket}
     * @param restricted whether only root may change something through the control API, {@code --restrict-api}
     * @param allowedHosts the {@linkplain HostHeader names} that a browser may use, {@code --http-allowed-hosts}
     */
    public record Listeners(
            Optional<ListenAddress> control,
            Optional<ListenAddress> status,
            Optional<ListenAddress> metrics,
            Optional<Path> cni,
            boolean restricted,
            Set<String> allowedHosts) {}
}
