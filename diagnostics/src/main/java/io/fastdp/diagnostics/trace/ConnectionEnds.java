package io.fastdp.diagnostics.trace;

import com.google.common.net.InetAddresses;
import io.fastdp.controller.attach.ContainerDevice;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.trace.EndpointResolver.Endpoint;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A local container and the other end of its connections, resolved as {@code fastdp trace} resolves its arguments.
 *
 * @param otherPeer the peer name of the other end's node, if that is another node of the mesh
 * @param tunnelPeers the underlay addresses of the neighbours over which these connections may run
 * @param report empty if no agent responds
 * @param names returns the name of an address's owner, or else the address; it may block
 */
public record ConnectionEnds(
        End container,
        Optional<End> other,
        Optional<String> otherPeer,
        Set<InetAddress> tunnelPeers,
        HostResourceNames parts,
        Optional<AgentReport> report,
        Function<InetAddress, String> names) {

    /** One end. It has no interfaces unless it is a container of this node. */
    public record End(String name, InetAddress address, List<ContainerDevice> interfaces) {}

    /**
     * Resolves one or two arguments.
     *
     * @throws CannotTraceException if one is unknown or ambiguous, or the first is not a container of this node
     */
    public static ConnectionEnds resolve(
            NetlinkKernel kernel,
            Tracer.Agent agent,
            ContainerDirectory directory,
            HostResourceNames defaults,
            List<String> words)
            throws IOException {
        try (TraceContextReader reader = new TraceContextReader(kernel, agent, directory, defaults)) {
            EndpointResolver ends = reader.ends();
            Endpoint first = ends.source(words.get(0), words.size() > 1 ? words.get(1) : "");
            if (first.pod().isEmpty()) {
                throw new CannotTraceException(words.get(0)
                        + " is an address of this host: give a container first, and the host as the other end");
            }
            Optional<Endpoint> second =
                    words.size() > 1 ? Optional.of(ends.destination(words.get(1), first)) : Optional.empty();
            Optional<TraceContext.Agent> located =
                    second.isPresent() ? Optional.of(reader.locate(first, second.get())) : Optional.empty();
            Optional<AgentReport> report = reader.agent().report();
            Function<Endpoint, End> toEnd = end -> new End(
                    end.name(),
                    end.address(),
                    end.pod().stream().flatMap(ends::interfacesOf).toList());
            Map<InetAddress, String> known = new HashMap<>();
            second.ifPresent(end -> known.put(end.address(), end.name()));
            return new ConnectionEnds(
                    toEnd.apply(first),
                    second.map(toEnd),
                    located.flatMap(TraceContext.Agent::owner).map(TraceContext.Owner::name),
                    located.flatMap(TraceContext.Agent::peer)
                            .map(Set::of)
                            .orElseGet(() -> second.isPresent() ? Set.of() : neighbours(report)),
                    reader.agent().parts(defaults),
                    report,
                    address -> known.computeIfAbsent(address, ends::name));
        }
    }

    private static Set<InetAddress> neighbours(Optional<AgentReport> report) {
        return report.stream()
                .flatMap(it -> it.router().connections().stream())
                .filter(each -> each.peer().isPresent())
                .map(each -> InetAddresses.forString(each.host()))
                .collect(Collectors.toSet());
    }
}
