package io.fastdp.controller.gateway;

import com.google.common.collect.Sets;
import io.fastdp.controller.attach.BridgeAddresses;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.LocalEndpoint;
import io.fastdp.firewall.ExposedAddress;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the IPv6 addresses that the bridge has as the containers' gateway. One is derived from each of the bridge's
 * IPv4 addresses and the configured IPv6 prefix. After the prefix has changed, the addresses under a former prefix stay
 * while a container on any node needs them. The addresses are stored only in the kernel, not in a file. Guarded by the
 * lock of {@link HostGateway}, except {@link #former}.
 */
final class GatewayIpv6Addresses {

    private static final Logger LOG = LoggerFactory.getLogger(GatewayIpv6Addresses.class);

    private final Optional<Ipv6Range> range;
    private final Set<IpPrefix> former = ConcurrentHashMap.newKeySet();

    /**
     * The addresses that the previous check found unused. One check is not enough, since claims may be briefly
     * incomplete.
     */
    private Set<IpPrefix> unused = Set.of();

    GatewayIpv6Addresses(Optional<Ipv6Range> range) {
        this.range = range;
    }

    Optional<Ipv6Range> range() {
        return range;
    }

    /** Adopts the bridge's IPv6 addresses that are derived from this address under other prefixes. */
    void adopt(BridgeAddresses addresses, Cidr address) throws IOException {
        addresses.derivedIpv6(address).stream()
                .filter(each -> !current(address).equals(Optional.of(each)))
                .forEach(former::add);
    }

    /** The derived IPv6 address under the current prefix. */
    Optional<IpPrefix> current(Cidr address) {
        return range.map(it -> it.derive(address));
    }

    /** All IPv6 addresses that the bridge should have for an IPv4 address. */
    List<IpPrefix> of(Cidr address) {
        return Stream.concat(
                        current(address).stream(),
                        former.stream().filter(each -> Ipv6Range.isDerivedFrom(each, address)))
                .toList();
    }

    /** Records that an address was removed from the bridge, together with its derived IPv6 addresses. */
    void hidden(Cidr address) {
        former.removeIf(each -> Ipv6Range.isDerivedFrom(each, address));
    }

    /** The input for the IPv6 firewall rules; empty if containers have no IPv6 addresses. */
    Optional<HostRulesReconciler.Ipv6State> facts(List<ExposedAddress> exposures, List<Cidr> owned) {
        boolean masquerade = range.map(Ipv6Range::masquerade).orElse(true);
        List<HostRulesReconciler.ExposedNetwork> networks = exposures.stream()
                .flatMap(each -> of(each.address()).stream()
                        .map(derived -> new HostRulesReconciler.ExposedNetwork(derived, each.masquerade())))
                .toList();
        return range.isEmpty() && former.isEmpty()
                ? Optional.empty()
                : Optional.of(new HostRulesReconciler.Ipv6State(
                        networks,
                        owned.stream().flatMap(each -> current(each).stream()).toList(),
                        masquerade));
    }

    List<IpPrefix> former() {
        return List.copyOf(former);
    }

    /**
     * Removes addresses of former prefixes that were unused in two consecutive checks; returns whether there were any.
     */
    boolean expire(BridgeAddresses addresses, String bridge, EndpointTable endpoints) throws IOException {
        Set<IpPrefix> before = unused;
        unused = former.stream().filter(each -> !isUsed(each, endpoints)).collect(Collectors.toSet());
        Set<IpPrefix> gone = Sets.intersection(before, unused);
        for (IpPrefix each : gone) {
            addresses.remove(each);
            former.remove(each);
            LOG.info("Bridge \"{}\" no longer has {}: no container has an address of that prefix", bridge, each);
        }
        return !gone.isEmpty();
    }

    /**
     * Whether a prefix is in use. Another node's bridge counts only if its agent still allocates from a former prefix.
     */
    private boolean isUsed(IpPrefix network, EndpointTable endpoints) {
        return endpoints.local().values().stream()
                        .anyMatch(each ->
                                each.origin() == LocalEndpoint.Origin.ATTACHED && has(each.addresses(), network))
                || endpoints.remote().entrySet().stream()
                        .anyMatch(each -> has(each.getValue().addresses(), network)
                                && (each.getKey().toLong()
                                                != each.getValue().peer().value()
                                        || isBehind(each.getValue().addresses())));
    }

    private boolean isBehind(Set<InetAddress> ofBridge) {
        return range.isPresent() && ofBridge.stream().noneMatch(range.get()::isDerived);
    }

    private static boolean has(Set<InetAddress> addresses, IpPrefix network) {
        return addresses.stream().anyMatch(network::contains);
    }
}
