package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.LocalInterface;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceContext.Source;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.Link;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Collects the {@link TraceContext} for a trace from the kernel and the agent. Confined to one thread. */
final class TraceContextReader implements Closeable {

    private final AgentQueries agent;
    private final ContainerDirectory directory;
    private final HostReader host;
    private final DirectRouteSource direct;
    private final List<ContainerDevice> pods;
    private final Set<InetAddress> own;

    private final EndpointResolver ends;

    TraceContextReader(
            NetlinkKernel kernel, Tracer.Agent agent, ContainerDirectory directory, HostResourceNames defaults)
            throws IOException {
        this.directory = directory;
        this.direct = agent.directPaths();
        this.agent = new AgentQueries(agent);
        this.host = new HostReader(kernel, this.agent.parts(defaults));
        try {
            this.pods = host.pods();
            this.own = host.addresses();
        } catch (IOException e) {
            host.close();
            throw e;
        }
        this.ends = new EndpointResolver(directory, pods, own, this.agent.nodeName(), this.agent.ipv6Range());
    }

    EndpointResolver ends() {
        return ends;
    }

    /**
     * Resolves the source of a trace.
     *
     * @param destination is used to choose among several source addresses; blank if there is none
     * @throws CannotTraceException also if the source is the host of a secondary network, which has no part in it
     */
    Endpoint source(String text, String destination) throws IOException {
        Endpoint source = ends.source(text, destination);
        if (source.pod().isEmpty() && host.isSecondary()) {
            throw new CannotTraceException("the host has no address in this secondary network: trace from a pod");
        }
        return source;
    }

    /** Like {@link #source}, but an address that belongs to neither this host nor the network is an outside client. */
    Endpoint sourceOrOutsideClient(String text, String destination) throws IOException {
        Optional<OutsideClient> client =
                InetAddresses.isInetAddress(text) ? outsideClient(InetAddresses.forString(text)) : Optional.empty();
        if (client.isEmpty()) {
            return source(text, destination);
        }
        Link device = client.get().device();
        if (device.mac().toLong() == 0) {
            throw new CannotTraceException("this host reaches " + text + " through " + device.name()
                    + ", which is no Ethernet device, so the client's packets cannot be imitated");
        }
        return new Endpoint("an outside client", client.get().address(), Optional.empty());
    }

    /** The kernel's routes may lack the network, because a host needs no address in it. */
    Optional<OutsideClient> outsideClient(InetAddress address) throws IOException {
        return own.contains(address) || ends.at(address).isPresent() || agent.isInRange(address)
                ? Optional.empty()
                : host.outsideClient(address);
    }

    /** Resolves the destination of a trace, as the source would. */
    NameStep.Result destination(String text, Endpoint source, NameStep.ServerTrace way) throws IOException {
        if (text.equals(agent.nodeName()) && source.pod().isEmpty()) {
            Optional<InetAddress> facing = outsideClient(source.address())
                    .flatMap(client -> client.hop().source());
            if (facing.isPresent()) {
                return new NameStep.Result(new Endpoint(text, facing.get(), Optional.empty()), Optional.empty());
            }
        }
        NameStep.Result result = new NameStep(ends, directory, agent, way).resolve(text, source);
        requireOurNetwork(source, result.destination());
        return result;
    }

    /**
     * Returns the source with the address that its route to a destination selects. A Docker container reaches outside
     * addresses through another network, and Docker masquerades only that network's addresses.
     */
    Endpoint withRoutedAddress(Endpoint source, Endpoint destination) throws IOException {
        if (source.pod().isEmpty()) {
            return source;
        }
        return hopOutsideNetwork(source.pod().get(), destination)
                .flatMap(TraceContext.Hop::source)
                .map(address -> new Endpoint(source.name(), address, source.pod()))
                .orElse(source);
    }

    /** Returns a pod's next hop, if it leaves through an interface that is not fastdp's. */
    private Optional<TraceContext.Hop> hopOutsideNetwork(ContainerDevice pod, Endpoint destination) throws IOException {
        return HostReader.hop(pod, Optional.empty(), destination.address())
                .filter(hop ->
                        ends.interfacesOf(pod).noneMatch(each -> each.device().equals(hop.device())));
    }

    /** Refuses a destination that a pod of a secondary network reaches over the primary network, such as a Service. */
    private void requireOurNetwork(Endpoint source, Endpoint destination) throws IOException {
        if (source.pod().isEmpty() || !host.isSecondary()) {
            return;
        }
        ContainerDevice pod = source.pod().get();
        Optional<String> other = hopOutsideNetwork(pod, destination).map(TraceContext.Hop::device);
        if (other.isPresent() && destination.pod().isEmpty()) {
            throw new CannotTraceException(
                    source.name() + " reaches " + InetAddresses.toAddrString(destination.address())
                            + " over " + other.get() + ", but fastdp is only the secondary network on " + pod.device()
                            + ", which has no Services, hosts or external addresses: give the destination's name or its address in"
                            + " that network");
        }
    }

    String bridge() {
        return host.bridge();
    }

    AgentQueries agent() {
        return agent;
    }

    /**
     * Reads the state that affects a connection.
     *
     * @param chosen the backend that a service has chosen for the connection, if that is known
     */
    TraceContext read(
            TracedConnection question, Endpoint source, Endpoint destination, Optional<InetSocketAddress> chosen)
            throws IOException {
        FirewallSimulator rules = FirewallSimulator.readWithServices(host.kernel(), question.version());
        Optional<OutsideClient> outside = source.pod().isEmpty() ? outsideClient(question.source()) : Optional.empty();
        Target target = target(question, source, outside, destination, rules, chosen);
        InetAddress address = target.ip();
        if (outside.isPresent() && target.service().isEmpty() && !own.contains(address)) {
            throw new CannotTraceException(
                    InetAddresses.toAddrString(question.source())
                            + " is no container of this node ('fastdp ps --names' lists them); for an outside client, run this on"
                            + " the node to which it connects, and give that node's address and the NodePort or published port");
        }
        // The bridge hands the frames for a shared gateway to the host, as if they had the bridge's MAC address.
        Set<InetAddress> gateways = source.pod().isPresent() ? agent.sharedGateways() : Set.of();
        Optional<TraceContext.Hop> podHop = source.pod().isPresent()
                ? HostReader.hop(source.pod().get(), Optional.of(question.source()), question.destination())
                        .map(hop -> gateways.contains(hop.address()) ? hop.withoutMac() : hop)
                : Optional.empty();
        Host seen = host.host(
                        agent.nodeName(),
                        source.pod(),
                        outside.map(OutsideClient::device),
                        outside.isPresent() ? Optional.empty() : Optional.of(question.source()),
                        address,
                        question.source(),
                        podHop)
                .answeringAt(gateways);
        TraceContext.Agent agentView = locate(seen, address);
        TraceContext context = new TraceContext(
                question,
                new Source(source.name(), source.pod(), source.pod().isPresent() ? podHop : seen.hop(), outside),
                target,
                pods,
                seen,
                rules,
                NodeTrafficBlockFinder.of(rules, agentView.peer(), agent.meshPort()),
                agentView,
                outside.isPresent()
                        ? policiesFromOutside(question, target)
                        : agent.policies(question, source.pod().isPresent(), target),
                DirectRoute.OFF);
        return context.with(new DirectRouteReader(direct, host, context).departure(agent.latestReport()));
    }

    /** The policies of another node see the address to which this node masquerades an outside client. */
    private TraceContext.Policies policiesFromOutside(TracedConnection question, Target target) throws IOException {
        Optional<InetAddress> bridge = host.hop(target.ip()).flatMap(TraceContext.Hop::source);
        return target.pod().isEmpty() && bridge.isPresent() && !own.contains(target.ip())
                ? agent.policiesOfForwarded(bridge.get(), question, target)
                : agent.policies(question, false, target);
    }

    /** Finds the node of a destination, and the path to it. */
    TraceContext.Agent locate(Endpoint source, Endpoint destination) throws IOException {
        return locate(
                host.host(
                        "",
                        source.pod(),
                        Optional.empty(),
                        Optional.of(source.address()),
                        destination.address(),
                        source.address(),
                        Optional.empty()),
                destination.address());
    }

    private TraceContext.Agent locate(Host seen, InetAddress address) throws IOException {
        return agent.locate(
                Optional.ofNullable(seen.neighbours().get(address))
                        .or(() -> seen.hop().flatMap(TraceContext.Hop::mac)),
                host);
    }

    /** Updates the facts after a reply arrived on a device of this host but did not reach the source pod. */
    TraceContext withReplyOn(TraceContext context, String device) throws IOException {
        return context.with(host.withReplyOn(
                context.host(), context.question(), context.target().ip(), device));
    }

    /**
     * Reads the kernel's current counters along the packet's path through this node.
     *
     * @param again whether to read the firewall's counters again, too
     */
    StepCounters counters(TraceContext context, boolean again) throws IOException {
        IpVersion version = context.question().version();
        Optional<FirewallSimulator> rules =
                again ? Optional.of(FirewallSimulator.readWithServices(host.kernel(), version)) : Optional.empty();
        return StepCounters.read(host, Site.NODE, context, rules, agent.policyDrops());
    }

    private Target target(
            TracedConnection question,
            Endpoint source,
            Optional<OutsideClient> outside,
            Endpoint destination,
            FirewallSimulator rules,
            Optional<InetSocketAddress> chosen)
            throws IOException {
        InetSocketAddress requested = new InetSocketAddress(question.destination(), question.port());
        boolean mayBeService = destination.pod().isEmpty() && question.protocol() != IpProtocols.ICMP;
        String entry = outside.map(client -> client.device().name())
                .orElse(source.pod().isPresent() ? host.bridge() : "");
        Optional<ServiceBackends> service = mayBeService
                ? ServiceBackends.find(host.kernel(), question, rules.iptables(), entry, own)
                : Optional.empty();
        List<InetSocketAddress> backends =
                service.map(ServiceBackends::backends).orElse(List.of());
        InetSocketAddress address = chosen.orElse(backends.isEmpty() ? requested : backends.get(0));
        Optional<ContainerDevice> pod = ends.at(address.getAddress());
        String name = address.equals(requested) ? destination.name() : ends.name(address.getAddress());
        if (pod.isEmpty()
                && outside.isPresent()
                && !address.equals(requested)
                && !agent.isInRange(address.getAddress())) {
            pod = ends.withOtherInterfaceAt(address.getAddress());
            name = pod.map(LocalInterface::of).map(directory::name).orElse(name);
        }
        return new Target(
                address,
                name,
                service.map(ServiceBackends::mechanism).orElse(address.equals(requested) ? "" : "a service"),
                service.map(found -> found.rule(address)).orElse(""),
                backends,
                pod,
                pod.isPresent()
                        ? HostReader.hop(pod.get(), Optional.of(address.getAddress()), question.source())
                        : Optional.empty());
    }

    @Override
    public void close() {
        host.close();
    }
}
