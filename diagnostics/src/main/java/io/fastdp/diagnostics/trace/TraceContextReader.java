package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.doctor.reading.NodeTrafficBlockFinder;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.packetpath.FirewallSimulator;
import io.fastdp.diagnostics.trace.CapturePoint.Site;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.diagnostics.trace.TraceContext.Host;
import io.fastdp.diagnostics.trace.TraceContext.Source;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.netlink.IpProtocols;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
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

    /** Resolves the destination of a trace, as the source would. */
    NameStep.Result destination(String text, Endpoint source, NameStep.ServerTrace way) throws IOException {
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
        return HostReader.hop(source.pod().get(), Optional.empty(), destination.address())
                .filter(hop -> ends.interfacesOf(source.pod().get())
                        .noneMatch(each -> each.device().equals(hop.device())))
                .flatMap(TraceContext.Hop::source)
                .map(address -> new Endpoint(source.name(), address, source.pod()))
                .orElse(source);
    }

    /** Refuses a destination that a pod of a secondary network reaches over the primary network, such as a Service. */
    private void requireOurNetwork(Endpoint source, Endpoint destination) throws IOException {
        if (source.pod().isEmpty() || !host.isSecondary()) {
            return;
        }
        ContainerDevice pod = source.pod().get();
        Optional<String> other = HostReader.hop(pod, Optional.empty(), destination.address())
                .map(TraceContext.Hop::device)
                .filter(device ->
                        ends.interfacesOf(pod).noneMatch(each -> each.device().equals(device)));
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
        Target target = target(question, source, destination, rules, chosen);
        InetAddress address = target.address().getAddress();
        Optional<TraceContext.Hop> podHop = source.pod().isPresent()
                ? HostReader.hop(source.pod().get(), Optional.of(question.source()), question.destination())
                : Optional.empty();
        Host seen = host.host(
                agent.nodeName(), source.pod(), Optional.of(question.source()), address, question.source(), podHop);
        TraceContext.Agent agentView = locate(seen, address);
        TraceContext context = new TraceContext(
                question,
                new Source(source.name(), source.pod(), source.pod().isPresent() ? podHop : seen.hop()),
                target,
                pods,
                seen,
                rules,
                NodeTrafficBlockFinder.of(rules, agentView.peer(), agent.meshPort()),
                agentView,
                agent.policies(question, source.pod().isPresent(), target),
                DirectRoute.OFF);
        return context.with(new DirectRouteReader(direct, host, context).departure(agent.latestReport()));
    }

    /** Finds the node of a destination, and the path to it. */
    TraceContext.Agent locate(Endpoint source, Endpoint destination) throws IOException {
        return locate(
                host.host(
                        "",
                        source.pod(),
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
                context.host(), context.question(), context.target().address().getAddress(), device));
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
            Endpoint destination,
            FirewallSimulator rules,
            Optional<InetSocketAddress> chosen)
            throws IOException {
        InetSocketAddress requested = new InetSocketAddress(question.destination(), question.port());
        boolean mayBeService = destination.pod().isEmpty() && question.protocol() != IpProtocols.ICMP;
        Optional<ServiceBackends> service = mayBeService
                ? ServiceBackends.find(
                        host.kernel(), question, rules.iptables(), source.pod().isPresent() ? host.bridge() : "", own)
                : Optional.empty();
        List<InetSocketAddress> backends =
                service.map(ServiceBackends::backends).orElse(List.of());
        InetSocketAddress address = chosen.orElse(backends.isEmpty() ? requested : backends.get(0));
        Optional<ContainerDevice> pod = ends.at(address.getAddress());
        return new Target(
                address,
                address.equals(requested) ? destination.name() : ends.name(address.getAddress()),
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
