package io.fastdp.flows.history;

import com.google.common.collect.Lists;
import io.fastdp.netlink.route.IpPrefix;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.Pod;
import io.fastdp.policy.model.PodUid;
import io.fastdp.policy.model.PortName;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Evaluates network policies for recorded flows, whose pods may be gone. Pure.
 *
 * @param networks the containers' address ranges
 */
public record FlowEvaluator(List<IpPrefix> networks) {
    /**
     * Returns a function that gives the verdict of any policies on a flow.
     *
     * @param isForwarded if the source is a node, whether it has masqueraded a client instead of connecting itself
     */
    public Function<PolicyEvaluator, ConnectionVerdict> verdicts(RecordedFlow flow, boolean isForwarded) {
        // A workload has no address in the history. The first and the last address of the range stand in for the two
        // ends, because no container has them.
        boolean isIpv6 = flow.hasEnd(
                end -> end.address().filter(Inet6Address.class::isInstance).isPresent());
        IpPrefix range = networks.stream()
                .filter(each -> each.isIpv6() == isIpv6)
                .findFirst()
                .orElseGet(() -> IpPrefix.parse(isIpv6 ? "::/0" : "0.0.0.0/0"));
        var connection = new AttemptedConnection(
                flow.source().address().orElse(range.network()),
                flow.destination().address().orElse(range.last()),
                flow.port().protocol(),
                flow.port().port());
        List<Pod> pods = Stream.concat(
                        pod(flow.source(), connection.source()), pod(flow.destination(), connection.destination()))
                .toList();
        boolean isToOutside = flow.destination().kind() == FlowEnd.Kind.OUTSIDE;
        Optional<String> domain = isToOutside ? Optional.of(flow.destination().name()) : Optional.empty();
        return policies -> {
            PolicyEvaluator among = policies.among(pods, domain);
            if (flow.source().kind() == FlowEnd.Kind.NODE) {
                PolicyEvaluator fromNode = among.fromNode(flow.source().name(), connection.source());
                among = isForwarded ? fromNode.ofForwarded() : fromNode;
            }
            return flow.destination().address().isPresent()
                    ? among.explain(connection)
                    : among.explainUnicast(connection);
        };
    }

    /**
     * Creates a pod that stands in for a workload. It is on no real node, because traffic between a pod and its own
     * node is always allowed, and the workload's next pod may run elsewhere.
     */
    private static Stream<Pod> pod(FlowEnd end, InetAddress address) {
        if (!end.isWorkload()) {
            return Stream.empty();
        }
        var name = new NamespacedName(end.namespace(), address.getHostAddress());
        List<Pod.Port> ports = Lists.transform(
                end.ports(), port -> new Pod.Port(new PortName(port.protocol(), port.name()), port.number()));
        return Stream.of(new Pod(name, PodUid.of(""), end.podLabels(), List.of(address), "?", true, false, ports));
    }
}
