package io.fastdp.diagnostics.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Throwables;
import com.google.common.net.HostAndPort;
import com.google.common.net.InetAddresses;
import io.fastdp.base.http.HttpReply;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.controller.config.Ipv6Range;
import io.fastdp.controller.config.IsolatedSubnets;
import io.fastdp.diagnostics.report.AgentReport;
import io.fastdp.diagnostics.report.AllocatedAddresses;
import io.fastdp.diagnostics.report.ConnectionReport;
import io.fastdp.diagnostics.report.FixedRangeReport;
import io.fastdp.diagnostics.report.NatReport;
import io.fastdp.diagnostics.report.PolicyExplanation;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.report.RouterReport;
import io.fastdp.diagnostics.trace.TraceContext.Agent;
import io.fastdp.diagnostics.trace.TraceContext.Owner;
import io.fastdp.diagnostics.trace.TraceContext.PathToPeer;
import io.fastdp.diagnostics.trace.TraceContext.Policies;
import io.fastdp.diagnostics.trace.TraceContext.Target;
import io.fastdp.diagnostics.trace.TraceContext.Trouble;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.MeshConfig;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.MacAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.net.URLEncoder;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries the local agent on behalf of {@code fastdp trace}: where other nodes are, how they are reached, and whether
 * network policies allow a connection. A failed query is not repeated. The methods then return default values, and
 * {@link #locate} and {@link #policies} report the failure. Confined to one thread.
 */
final class AgentQueries {
    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;

    // The parameters of /policy/explain that say how the connection is translated.
    private static final String DIRECT = "";
    private static final String BY_SERVICE = "&service=true";
    private static final String FORWARDED = "&forwarded=true";

    private final Tracer.Agent agent;
    private final Optional<AgentReport> report;
    private Optional<Trouble> trouble = Optional.empty();
    private Optional<String> policyFailure = Optional.empty();
    private Optional<AgentReport> latest;

    /** Fetches the agent's report. Blocks. */
    AgentQueries(Tracer.Agent agent) {
        this.agent = agent;
        this.report = fetchReport(ReportReader.PATH);
        this.latest = report;
    }

    private Optional<AgentReport> fetchReport(String path) {
        if (trouble.isPresent()) {
            return Optional.empty();
        }
        try {
            HttpReply reply = agent.get(path);
            if (reply.status() == OK) {
                return Optional.of(ReportReader.parse(reply.body()));
            }
            trouble = Optional.of(new Trouble("the agent responded with HTTP status " + reply.status(), false));
        } catch (IOException e) {
            trouble = Optional.of(troubleOf(e));
        }
        return Optional.empty();
    }

    private static Trouble troubleOf(IOException e) {
        if (e instanceof ReportReader.MalformedException) {
            return new Trouble(String.valueOf(e.getMessage()), false);
        }
        return Throwables.getCausalChain(e).stream().anyMatch(SocketTimeoutException.class::isInstance)
                ? new Trouble("the agent did not respond in time", false)
                : new Trouble("no agent responds here", true);
    }

    Optional<AgentReport> report() {
        return report;
    }

    HostResourceNames parts(HostResourceNames usual) {
        return report.flatMap(AgentReport::host).orElse(usual);
    }

    /** The report that the agent has given last. */
    Optional<AgentReport> latestReport() {
        return latest;
    }

    /** Returns the pods that have these addresses as their fixed ones. */
    List<FixedRangeReport.Holder> fixedPods(InetAddress... addresses) {
        Set<String> wanted = Stream.of(addresses)
                .flatMap(each -> Ipv6Range.originOf(each, ipv6Range()).stream())
                .map(InetAddress::getHostAddress)
                .collect(Collectors.toSet());
        return report.flatMap(AgentReport::fixedRange).stream()
                .flatMap(fixed -> fixed.pods().stream())
                .filter(each -> wanted.contains(each.address()))
                .toList();
    }

    /** Returns the IPv4 and IPv6 addresses of the shared gateways. Only a network with a fixed range has any. */
    Set<InetAddress> sharedGateways() throws IOException {
        if (report.flatMap(AgentReport::fixedRange).isEmpty()) {
            return Set.of();
        }
        return AllocatedAddresses.read(agent.get("/ip").body()).gateways().stream()
                .flatMap(each -> Stream.<InetAddress>concat(
                        Stream.of(each), ipv6Range().map(range -> range.derive(each)).stream()))
                .collect(Collectors.toSet());
    }

    /** The nickname of the destination's node, if that is not in the mesh. Once its endpoints have expired, the ring tells. */
    Optional<String> unreachableNode(TraceContext context) {
        InetAddress address = context.target().ip();
        if (latest.isEmpty()
                || context.target().pod().isPresent()
                || context.host().own().contains(address)
                || context.isForServiceWithoutEndpoints()) {
            return Optional.empty();
        }
        Optional<String> owner = context.agent().owner().map(Owner::name);
        Optional<Inet4Address> ipv4 = Ipv6Range.originOf(address, ipv6Range());
        boolean isFixed = latest.get()
                .fixedRange()
                .flatMap(fixed -> ipv4.filter(Cidr.parse(fixed.range())::contains))
                .isPresent();
        if (owner.isEmpty() && isFixed) {
            return fixedPods(address).stream()
                    .filter(each -> !each.reachable())
                    .map(FixedRangeReport.Holder::node)
                    .findFirst();
        }
        return owner.or(() -> latest.get().ipam().flatMap(ring -> ipv4.flatMap(ring::ownerOf)))
                .map(latest.get().unreachableNodes()::get);
    }

    Optional<Long> policyDrops() {
        return agent.policyDrops();
    }

    int meshPort() {
        return report.map(it -> it.router().portOrDefault()).orElse(MeshConfig.DEFAULT_PORT);
    }

    /** The IP versions that the underlay uses; both if no connection is known. */
    Set<IpVersion> underlay() {
        Set<IpVersion> used = report.stream()
                .flatMap(it -> it.router().connections().stream())
                .map(each -> IpVersion.of(each.address().startsWith("[")))
                .collect(Collectors.toSet());
        return used.isEmpty() ? Set.of(IpVersion.IPV4, IpVersion.IPV6) : used;
    }

    private IsolatedSubnets isolation() {
        return report.map(AgentReport::isolatedSubnets).orElse(IsolatedSubnets.NONE);
    }

    String nodeName() {
        String name = report.map(it -> it.router().nickName()).orElse("");
        return name.isEmpty() ? "this node" : LogMessageFormatter.singleLine(name);
    }

    /** The range of the containers' IPv6 addresses, if they get any. */
    Optional<Ipv6Range> ipv6Range() {
        return report.flatMap(AgentReport::ipv6);
    }

    private Optional<PolicyExplanation> explain(InetAddress source, InetAddress destination, String port, String nat)
            throws CannotTraceException {
        if (trouble.isPresent() || policyFailure.isPresent()) {
            return Optional.empty();
        }
        try {
            HttpReply reply = agent.get("/policy/explain?json=true&source=" + encoded(source.getHostAddress())
                    + "&destination=" + encoded(destination.getHostAddress()) + "&port=" + encoded(port) + nat);
            if (reply.status() == OK) {
                return Optional.of(parse(reply.body()));
            }
            if (reply.status() == BAD_REQUEST) {
                throw new CannotTraceException(reply.body().strip());
            }
            if (reply.status() != NOT_FOUND) { // an agent without network policies lacks the path
                policyFailure =
                        Optional.of(LogMessageFormatter.singleLine(reply.body().strip()));
            }
        } catch (CannotTraceException e) {
            throw e;
        } catch (IOException e) {
            policyFailure = Optional.of(troubleOf(e).what());
        }
        return Optional.empty();
    }

    /** Whether the agent knows that the destination is in a Service range. */
    boolean isService(InetAddress source, InetAddress destination) throws CannotTraceException {
        return explain(source, destination, "icmp", DIRECT)
                .flatMap(PolicyExplanation::service)
                .isPresent();
    }

    /** Returns what the API server lists for an address of the pods' range; empty for other addresses, and outside Kubernetes. */
    Optional<PolicyExplanation.End> holderOf(InetAddress source, InetAddress address) throws CannotTraceException {
        return isInRange(address)
                ? explain(source, address, "icmp", BY_SERVICE)
                        .filter(PolicyExplanation::known)
                        .map(PolicyExplanation::destination)
                : Optional.empty();
    }

    /** Whether an address is in the allocation range, or is derived from one that is. */
    boolean isInRange(InetAddress address) {
        return report.flatMap(AgentReport::ipam)
                .flatMap(ipam -> Ipv6Range.originOf(address, ipv6Range()).filter(ipam.range()::contains))
                .isPresent();
    }

    /** Returns true if that is unknown. */
    boolean isPodOrNode(InetAddress source, InetAddress address) throws CannotTraceException {
        return explain(source, address, "icmp", DIRECT)
                .map(answer -> answer.destination().pod().isPresent()
                        || answer.destination().node().isPresent())
                .orElse(true);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    /**
     * Returns the verdict of the network policies on a connection.
     *
     * @param sourceIsHere whether the source pod is on this node
     */
    Policies policies(TracedConnection question, boolean sourceIsHere, Target target) throws CannotTraceException {
        String nat = target.service().isEmpty() ? DIRECT : BY_SERVICE;
        return policies(question.source(), question, sourceIsHere, target, nat);
    }

    /** Returns the verdict on a connection that this node forwards to another one, with its bridge's address as the source. */
    Policies policiesOfForwarded(InetAddress bridge, TracedConnection question, Target target)
            throws CannotTraceException {
        return policies(bridge, question, false, target, FORWARDED);
    }

    private Policies policies(
            InetAddress source, TracedConnection question, boolean sourceIsHere, Target target, String nat)
            throws CannotTraceException {
        boolean targetIsHere = target.pod().isPresent();
        Optional<PolicyExplanation> answer =
                explain(source, target.ip(), question.portText(target.address().getPort()), nat);
        if (answer.isEmpty() || !answer.get().known()) {
            return Policies.withoutVerdict(whyNoVerdict());
        }
        Optional<String> egress = blocked("egress", answer.get().egress());
        Optional<String> ingress = blocked("ingress", answer.get().ingress());
        Optional<String> here = sourceIsHere ? egress : Optional.empty();
        String allowedIngress =
                ingress.isPresent() ? "" : "; " + reason("ingress", answer.get().ingress());
        return new Policies(
                true,
                here.or(() -> targetIsHere ? ingress : Optional.empty()),
                targetIsHere ? Optional.empty() : ingress,
                reason("egress", answer.get().egress()) + allowedIngress,
                answer.get().dnsBlocked().map(LogMessageFormatter::singleLine),
                Optional.empty());
    }

    /** Without the agent, the kernel still tells whether any policies are installed. */
    private Optional<String> whyNoVerdict() {
        return trouble.isPresent() && agent.policyDrops().isPresent() ? trouble.map(Trouble::what) : policyFailure;
    }

    /** Says that policies keep a pod from the cluster's DNS server, if they do. */
    Optional<String> dnsBlocked(InetAddress pod) throws CannotTraceException {
        return explain(pod, pod, "icmp", DIRECT)
                .flatMap(PolicyExplanation::dnsBlocked)
                .map(LogMessageFormatter::singleLine);
    }

    private static PolicyExplanation parse(String json) throws CannotTraceException {
        try {
            return PolicyExplanation.parse(json);
        } catch (IOException e) {
            throw new CannotTraceException(
                    "cannot parse the agent's response about network policies: " + e.getMessage());
        }
    }

    private static Optional<String> blocked(String direction, PolicyExplanation.Side side) {
        return side.allowed()
                ? Optional.empty()
                : Optional.of((reason(direction, side) + " "
                                + LogMessageFormatter.singleLine(String.join(", ", side.isolatedBy())))
                        .strip());
    }

    private static String reason(String direction, PolicyExplanation.Side side) {
        return direction + ": " + LogMessageFormatter.singleLine(side.reason());
    }

    /** Which node has a container's address, and how it is reached. */
    Agent locate(Optional<MacAddress> mac, HostReader host) throws IOException {
        Optional<AgentReport> current = mac.flatMap(known -> fetchReport(ReportReader.PATH_WITH_MAC + known));
        latest = current.or(() -> report);
        Optional<RouterReport> found = current.map(AgentReport::router);
        Optional<RouterReport.MacOwner> owner = found.flatMap(router ->
                mac.flatMap(router::ownerOf).filter(each -> !each.name().equals(router.name())));
        if (owner.isEmpty()) {
            return new Agent(trouble, Optional.empty(), Optional.empty(), List.of(), isolation());
        }
        RouterReport router = found.orElseThrow();
        String name = owner.get().name();
        // The topology has no nickname for a peer that the mesh has lost.
        String nickname = LogMessageFormatter.singleLine(
                owner.get().nickName().isEmpty()
                        ? current.orElseThrow().unreachableNodes().getOrDefault(name, name)
                        : owner.get().nickName());
        Optional<ConnectionReport> connection = router.connectionTowards(name);
        // Without a connection, frames to a held peer still use the fast datapath.
        String address = connection
                .map(ConnectionReport::address)
                .or(() -> router.heldPeer(name).map(RouterReport.HeldPeer::address))
                .orElse("");
        InetAddress peer = address.isEmpty()
                ? InetAddress.getByAddress(new byte[4])
                : InetAddresses.forString(HostAndPort.fromString(address).getHost());
        Optional<TraceContext.Hop> hop = address.isEmpty() ? Optional.empty() : host.hop(peer);
        Optional<MeshHop> next = MeshHop.of(router, name);
        PathToPeer path = new PathToPeer(
                next.map(MeshHop::nickname).orElse(nickname),
                peer,
                connection.map(ConnectionReport::dialledPort).orElse(OptionalInt.empty()),
                hop.flatMap(TraceContext.Hop::source),
                connection.map(ConnectionReport::isEstablished).orElse(!address.isEmpty()),
                connection.map(MeshHop::overlay).orElse(PathToPeer.FAST),
                connection.filter(ConnectionReport::encrypted).isPresent(),
                hop.map(TraceContext.Hop::device).orElse(""),
                next.flatMap(MeshHop::wireguard),
                current.flatMap(AgentReport::natTraversal)
                        .flatMap(nat -> nat.waitingFor(name))
                        .map(NatReport.Waiting::reason));
        return new Agent(
                trouble,
                Optional.of(new Owner(name, nickname)),
                Optional.of(path),
                next.map(first -> Relay.follow(agent, first, name)).orElse(List.of()),
                isolation());
    }
}
