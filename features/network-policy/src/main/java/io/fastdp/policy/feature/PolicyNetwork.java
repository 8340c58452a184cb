package io.fastdp.policy.feature;

import com.google.common.base.Suppliers;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.state.KnownPeers;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.enforcement.PolicyHost;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/** Gives network policy enforcement the address ranges of pods and the addresses of other nodes' bridges. */
record PolicyNetwork(
        BridgeType bridge,
        Optional<AllocatorService> addresses,
        LaunchConfig.Ipam options,
        KnownPeers known,
        Supplier<ForwardingState> state,
        Runnable cacheClearer)
        implements PolicyHost.Network {
    @Override
    public void clearCache() {
        cacheClearer.run();
    }

    @Override
    public Optional<String> whyUnfiltered() {
        return bridge == BridgeType.FASTDP
                ? Optional.of("with --no-bridged-fastdp frames between pods do not pass the packet filter")
                : Optional.empty();
    }

    @Override
    public List<IpPrefix> ownNetworks() {
        List<Cidr> owned = addresses
                .map(host ->
                        IpamIntegration.ownedRanges(host.status(), state.get().self()))
                .orElse(List.of());
        return withIpv6(IpamIntegration.withoutFixedRange(owned, options.fixedRange()));
    }

    @Override
    public List<IpPrefix> podNetworks() {
        return withIpv6(addresses.map(host -> host.status().range()).stream().toList());
    }

    private List<IpPrefix> withIpv6(List<Cidr> networks) {
        return Ipv6Range.withDerived(networks.stream(), options.ipv6()).toList();
    }

    /** The MAC address of a bridge is the name of its peer, whose nickname is the name of its node. */
    @Override
    public SortedMap<InetAddress, String> bridges(Function<InetAddress, Optional<String>> nodeAt) {
        SortedMap<InetAddress, String> bridges = new TreeMap<>(Comparator.comparing(InetAddress::getHostAddress));
        Supplier<Map<PeerName, InetAddress>> hosts = Suppliers.memoize(known::addresses);
        EndpointTable endpoints = state.get().endpoints();
        for (PeerName peer : endpoints.announcing()) {
            Endpoint other = endpoints.remote().get(MacAddress.of(peer.value()));
            if (other != null && other.peer().equals(peer)) {
                String nickName = known.nickName(peer);
                String node = nickName.isEmpty()
                        ? Optional.ofNullable(hosts.get().get(peer))
                                .flatMap(nodeAt)
                                .orElse("")
                        : nickName;
                other.addresses().forEach(address -> bridges.put(address, node));
            }
        }
        return bridges;
    }
}
