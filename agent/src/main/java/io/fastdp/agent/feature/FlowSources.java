package io.fastdp.agent.feature;

import com.google.common.collect.Sets;
import io.fastdp.agent.components.AgentCore;
import io.fastdp.agent.diagnostics.DockerRuntime;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.controller.config.DockerOptions;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.LaunchConfig;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.lookup.DockerContainers;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.flows.history.FlowEnd;
import io.fastdp.flows.naming.Attribution.Place;
import io.fastdp.flows.naming.Workloads;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.kubernetes.api.ApiServerClient;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Tells the flow history where addresses are, and what the local containers are called. Thread-safe. */
record FlowSources(LaunchConfig config, AgentCore node) {
    List<IpPrefix> networks() {
        return Ipv6Range.withDerived(
                        config.ipam().range().stream(), config.ipam().ipv6())
                .toList();
    }

    EndpointTable endpoints() {
        return node.forwarding().loop().state().endpoints();
    }

    /** The MAC address of a bridge is the name of its peer. */
    Map<InetAddress, Place> locate(Set<InetAddress> wanted) {
        PeerName self = node.host().rpc().self();
        Map<InetAddress, Place> places = new HashMap<>();
        List<IpPrefix> networks = networks();
        Optional<AllocatorStatus> ring = node.forwarding().allocator().map(AllocatorService::status);
        wanted.stream()
                .filter(address -> networks.stream().anyMatch(each -> each.contains(address)))
                .forEach(address -> places.put(
                        address,
                        new Place(
                                ring.flatMap(it -> it.entryOf(Ipv6Range.ipv4Of(address)))
                                        .map(AllocatorStatus.Entry::peer)
                                        .filter(peer -> !peer.equals(self)),
                                Optional.empty())));
        EndpointTable endpoints = endpoints();
        endpoints
                .remote()
                .forEach((mac, each) -> Sets.intersection(each.addresses(), wanted)
                        .forEach(address -> places.put(
                                address,
                                new Place(
                                        Optional.of(each.peer()),
                                        Optional.of(each.peer())
                                                .filter(peer -> peer.value() == mac.toLong())
                                                .map(node.forwarding().known()::nickName)))));
        endpoints
                .local()
                .forEach((mac, each) -> each.addresses()
                        .forEach(address -> places.put(
                                address,
                                new Place(
                                        Optional.empty(),
                                        Optional.of(config.identity().nickName())
                                                .filter(any -> self.value() == mac.toLong())))));
        return places;
    }

    /** Asks the API server or Docker. Returns empty if the container is gone. */
    Optional<FlowEnd> find(Attachment container, Optional<ApiServerClient> api) throws IOException {
        Optional<PodRef> named = container.pod().filter(it -> !it.name().isEmpty());
        if (named.isPresent()) {
            PodRef ref = named.get();
            if (api.isEmpty()) {
                return Optional.of(FlowEnd.container(ref.toString()));
            }
            // The mirror of a static pod may come later than its container.
            return orRetry(
                    container,
                    api.get()
                            .pod(ref.namespace(), ref.name())
                            .filter(pod -> ref.uid().isEmpty() || ref.uid().equals(pod.uidOnNode()))
                            .map(pod -> Workloads.of(ref, pod)));
        }
        LocalInterface port = LocalInterface.of(container);
        Optional<Path> socket = config.docker().map(DockerOptions::api);
        if (port.ownName().isEmpty()) {
            // A short job can start and end between two listings of the running containers.
            return orRetry(
                    container, DockerRuntime.nameOfEndpoint(socket, port.port()).map(FlowEnd::container));
        }
        var docker = new DockerContainers(DockerRuntime.at(socket));
        Optional<String> name = docker.of(port).map(ContainerRuntime.Listed::name);
        if (docker.failure().isPresent()) {
            throw new IOException(docker.failure().get());
        }
        return name.or(port::ownName).map(FlowEnd::container);
    }

    private Optional<FlowEnd> orRetry(Attachment container, Optional<FlowEnd> found) throws IOException {
        if (found.isEmpty()
                && node.attached().lastPublished().stream()
                        .anyMatch(each -> each.hostIndex().equals(container.hostIndex()))) {
            throw new IOException("its platform does not list it yet");
        }
        return found;
    }
}
