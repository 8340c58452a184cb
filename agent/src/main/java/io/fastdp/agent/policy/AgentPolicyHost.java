package io.fastdp.agent.policy;

import com.google.common.collect.Sets;
import io.fastdp.agent.http.HttpApi;
import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.device.BridgeType;
import io.fastdp.controller.endpoints.Endpoint;
import io.fastdp.controller.forwarding.EndpointTable;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.firewall.HostRulesReconciler;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Span;
import io.fastdp.ipam.address.Spans;
import io.fastdp.ipam.service.AllocatorService;
import io.fastdp.mesh.Mesh;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.MacAddress;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.enforcement.ContainerBridgePort;
import io.fastdp.policy.enforcement.PolicyHost;
import java.io.Closeable;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Implements {@link PolicyHost} for a running agent: gives the network policy module this node's containers, address
 * ranges and firewall hooks.
 *
 * @param search starts a scan for the containers that are attached to the bridge; it runs the given callback after the
 *     listeners of {@code attached} have received the result
 * @param controllerChanged called when the host's firewall rules may have started or stopped passing traffic to Weave
 *     Net's policy controller, {@code weave-npc}
 * @param probeAddress the address from which direct routing sends its probes, if it does
 */
public record AgentPolicyHost(
        NetlinkKernel kernel,
        BridgeType bridge,
        AttachedContainers attached,
        Consumer<Runnable> search,
        Optional<HostRulesReconciler> rules,
        Runnable controllerChanged,
        Optional<AllocatorService> addresses,
        Optional<Ipv6Range> ipv6,
        Supplier<Optional<Inet4Address>> probeAddress,
        Mesh mesh,
        Supplier<ForwardingState> state,
        HttpApi api)
        implements PolicyHost {
    @Override
    public Optional<String> whyUnfiltered() {
        return bridge == BridgeType.FASTDP
                ? Optional.of("with --no-bridged-fastdp frames between pods do not pass the packet filter")
                : Optional.empty();
    }

    @Override
    public CompletionStage<Boolean> subscribe(Consumer<List<ContainerBridgePort>> listener) {
        attached.follow(all -> listener.accept(all.stream().map(this::port).toList()));
        CompletableFuture<Boolean> listed = new CompletableFuture<>();
        search.accept(() -> listed.complete(true));
        // The listener is subscribed, so a late list of containers is not a failure.
        return listed.completeOnTimeout(true, 10, TimeUnit.SECONDS);
    }

    private ContainerBridgePort port(Attachment container) {
        Set<InetAddress> allocated = attached.ownership().allocatedTo(container);
        return new ContainerBridgePort(
                container.hostIndex().value(),
                Sets.union(allocated, container.addresses()),
                Sets.difference(container.addresses(), allocated),
                container.pod().map(pod -> new ContainerBridgePort.PodId(pod.namespace(), pod.name(), pod.uid())),
                container.identifier().isPresent() && container.network().isEmpty());
    }

    @Override
    public List<IpPrefix> ownNetworks() {
        List<Cidr> owned = addresses
                .map(host ->
                        IpamIntegration.ownedRanges(host.status(), state.get().self()))
                .orElse(List.of());
        return withIpv6(probeAddress.get().map(probe -> without(owned, probe)).orElse(owned));
    }

    /**
     * Takes the probe address out of this node's ranges, in which an address without a known pod is blocked. Policies
     * then treat it like an address outside the cluster: it reaches no isolated pod that does not allow it.
     */
    static List<Cidr> without(List<Cidr> ranges, Inet4Address probe) {
        return Spans.subtract(ranges.stream().map(Span::of).toList(), List.of(Span.of(new Cidr(probe, 32)))).stream()
                .flatMap(span -> span.cidrs().stream())
                .toList();
    }

    @Override
    public List<IpPrefix> podNetworks() {
        return withIpv6(addresses.map(host -> host.status().range()).stream().toList());
    }

    private List<IpPrefix> withIpv6(List<Cidr> networks) {
        return Stream.concat(
                        networks.stream().map(Cidr::prefix),
                        ipv6.stream().flatMap(range -> networks.stream().map(range::derive)))
                .toList();
    }

    /** The MAC address of a bridge is the name of its peer. */
    @Override
    public SortedMap<InetAddress, String> bridges() {
        SortedMap<InetAddress, String> bridges = new TreeMap<>(Comparator.comparing(InetAddress::getHostAddress));
        EndpointTable endpoints = state.get().endpoints();
        for (PeerName peer : endpoints.announcing()) {
            Endpoint other = endpoints.remote().get(MacAddress.of(peer.value()));
            if (other != null && other.peer().equals(peer)) {
                String node = nodeOf(peer);
                other.addresses().forEach(address -> bridges.put(address, node));
            }
        }
        return bridges;
    }

    /** Its nickname; after a start the allocator knows it before the mesh does. */
    private String nodeOf(PeerName peer) {
        return mesh.view()
                .topology()
                .peer(peer)
                .map(known -> known.summary().nickName())
                .filter(name -> !name.isEmpty())
                .or(() -> addresses.flatMap(host -> host.status().entries().stream()
                        .filter(entry -> entry.peer().equals(peer))
                        .map(AllocatorStatus.Entry::nickName)
                        .findFirst()))
                .orElse("");
    }

    @Override
    public CompletionStage<Boolean> knowsController() {
        return withRules(HostRulesReconciler::hasPolicyLeftovers, false);
    }

    @Override
    public CompletionStage<Boolean> hookController(boolean isThere) {
        return withRules(
                keeper -> keeper.setPolicyController(isThere).whenComplete((done, failure) -> controllerChanged.run()),
                true);
    }

    @Override
    public Closeable serveMetrics(int port) throws IOException {
        return api.serveMetrics(port);
    }

    @Override
    public CompletionStage<Boolean> removeLeftovers() {
        return withRules(
                keeper -> keeper.removeLeftovers().thenApply(any -> {
                    if (any) {
                        controllerChanged.run();
                    }
                    return any;
                }),
                false);
    }

    private CompletionStage<Boolean> withRules(
            Function<HostRulesReconciler, CompletionStage<Boolean>> work, boolean otherwise) {
        return rules.map(work).orElseGet(() -> CompletableFuture.completedFuture(otherwise));
    }
}
