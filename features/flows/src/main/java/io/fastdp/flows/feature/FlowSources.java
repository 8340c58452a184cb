package io.fastdp.flows.feature;

import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.feature.Node;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.naming.Attribution;
import io.fastdp.flows.naming.Attribution.Place;
import io.fastdp.flows.naming.Workloads;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Supplies the flow history with facts from the rest of the agent: the node on which an address is, and the workload to
 * which a local container belongs. Thread-safe.
 */
record FlowSources(LaunchConfig config, Node node, ContainerRuntime containers) implements Attribution.Addresses {
    private static final InetAddress BROADCAST = InetAddresses.forString("255.255.255.255");

    /** The containers' IPv4 and IPv6 address ranges. */
    List<IpPrefix> networks() {
        return Ipv6Range.withDerived(
                        config.ipam().range().stream(), config.ipam().ipv6())
                .toList();
    }

    EndpointTable endpoints() {
        return node.network().state().endpoints();
    }

    /**
     * Finds the node of each address. An address that a node announces is on that node. Any other address of the
     * network is assumed to be on the node that owns its range. An address belongs to a node's bridge if its MAC
     * address equals that node's peer name.
     */
    @Override
    public Map<InetAddress, Place> locate(Set<InetAddress> wanted) {
        PeerName self = node.network().rpc().self();
        Map<InetAddress, Place> places = new HashMap<>();
        List<IpPrefix> networks = networks();
        Optional<AllocatorStatus> ring = node.allocator().map(AllocatorService::status);
        for (InetAddress address : wanted) {
            if (networks.stream().anyMatch(each -> each.contains(address))) {
                Optional<PeerName> owner = ring.flatMap(it -> it.entryOf(Ipv6Range.ipv4Of(address)))
                        .map(AllocatorStatus.Entry::peer);
                places.put(address, new Place(owner.filter(peer -> !peer.equals(self)), Optional.empty()));
            }
        }
        EndpointTable endpoints = endpoints();
        endpoints.remote().forEach((mac, each) -> {
            for (InetAddress address : Sets.intersection(each.addresses(), wanted)) {
                Optional<String> bridgeOf = each.peer().value() == mac.toLong()
                        ? Optional.of(node.network().known().nickName(each.peer()))
                        : Optional.empty();
                places.put(address, new Place(Optional.of(each.peer()), bridgeOf));
            }
        });
        endpoints.local().forEach((mac, each) -> {
            Optional<String> bridgeOf =
                    self.value() == mac.toLong() ? Optional.of(config.identity().nickName()) : Optional.empty();
            each.addresses().forEach(address -> places.put(address, new Place(Optional.empty(), bridgeOf)));
        });
        return places;
    }

    @Override
    public boolean isGroup(InetAddress address) {
        return address.isMulticastAddress()
                || address.equals(BROADCAST)
                || networks().stream()
                        .anyMatch(each -> !each.isIpv6() && each.last().equals(address));
    }

    Optional<InetAddress> bridgeAddress(IpVersion version) {
        long self = node.network().rpc().self().value();
        return endpoints().local().entrySet().stream()
                .filter(each -> each.getKey().toLong() == self)
                .flatMap(each -> each.getValue().addresses().stream())
                .filter(address -> IpVersion.of(address) == version && !address.isLinkLocalAddress())
                .min(IpAddresses.ORDER);
    }

    private FlowEnd container(String name) {
        return FlowEnd.container(name).on(config.identity().nickName());
    }

    /**
     * Looks up a container's workload at the API server, or its name at Docker. Blocks.
     *
     * @return empty if the container is gone
     * @throws IOException if the lookup must be retried
     */
    Optional<FlowEnd> find(Attachment container, Optional<ApiServerClient> api) throws IOException {
        Optional<PodRef> named = container.pod().filter(it -> !it.name().isEmpty());
        if (named.isPresent()) {
            PodRef ref = named.get();
            if (api.isEmpty()) {
                return Optional.of(container(ref.toString()));
            }
            // The API server may list a static pod only after its container has started.
            return orRetry(
                    container,
                    api.get()
                            .pod(ref.namespace(), ref.name())
                            .filter(pod -> ref.uid().isEmpty() || ref.uid().equals(pod.uidOnNode()))
                            .map(pod -> Workloads.of(ref, pod)));
        }
        LocalInterface port = LocalInterface.of(container);

        if (port.ownName().isEmpty()) {
            // Ask for the name of the Docker endpoint, because a short job may never appear in a list of running
            // containers.
            return orRetry(container, containers.nameOfEndpoint(port.port()).map(this::container));
        }
        var docker = new DockerContainers(containers);
        Optional<String> name = docker.of(port).map(ContainerRuntime.Listed::name);
        if (docker.failure().isPresent()) {
            throw new IOException(docker.failure().get());
        }
        return name.or(port::ownName).map(this::container);
    }

    /**
     * Returns the result of a lookup. If it is empty although the container is still attached, throws to cause a retry.
     */
    private Optional<FlowEnd> orRetry(Attachment container, Optional<FlowEnd> found) throws IOException {
        if (found.isEmpty()
                && node.host().attached().lastPublished().stream()
                        .anyMatch(each -> each.hostIndex().equals(container.hostIndex()))) {
            throw new IOException("its platform does not list it yet");
        }
        return found;
    }
}
