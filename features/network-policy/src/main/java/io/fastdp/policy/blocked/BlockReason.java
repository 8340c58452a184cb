package io.fastdp.policy.blocked;

import com.google.common.base.Joiner;
import com.google.common.net.InetAddresses;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.ConnectionVerdict.Reason;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the part of a blocked connection's log line that names its endpoints and the network policies that blocked it.
 * Confined to the evaluator's thread.
 *
 * @param policies is asked only once a packet needs an explanation
 * @param podAtPort the pod behind a port of the bridge
 * @param refused policies whose tables the kernel refuses
 */
public record BlockReason(
        Supplier<PolicyEvaluator> policies,
        IntFunction<Optional<NamespacedName>> podAtPort,
        Set<NamespacedName> refused)
        implements DropExplainer {

    @Override
    public Explanation explain(DroppedPacket packet) {
        if (packet.refusedBy().isEmpty()) {
            return new Explanation(() -> forgery(packet), Optional.empty());
        }
        if (packet.source().isLinkLocalAddress() && packet.destination().isMulticastAddress()) {
            return new Explanation(() -> linkLocalMulticast(packet), Optional.empty());
        }
        PolicyEvaluator judge =
                packet.ofNode() ? policies.get() : policies.get().ofForwarded();
        ConnectionVerdict verdict = judge.explain(packet.flow());
        Side side = verdict.side(packet.refusedBy().get());
        return new Explanation(
                () -> text(packet, judge, verdict, side),
                side.reason() == Reason.DENIED || side.reason() == Reason.MULTICAST_DENIED
                        ? side.deciding()
                        : Optional.empty());
    }

    /** Only the port shows which pod has a link-local address. */
    private String linkLocalMulticast(DroppedPacket packet) {
        PolicyEvaluator evaluator = policies.get();
        return podAtPort
                .apply(packet.incoming().value())
                .map(pod -> pod + " to " + InetAddresses.toAddrString(packet.destination()) + ", egress "
                        + reason(evaluator.multicast(pod, PolicyType.EGRESS), evaluator))
                .orElse("the sender is no pod of this node any more");
    }

    private String forgery(DroppedPacket packet) {
        Optional<NamespacedName> sender = podAtPort.apply(packet.incoming().value());
        return "pod " + sender.map(NamespacedName::toString).orElse("") + " does not have the address "
                + InetAddresses.toAddrString(packet.source());
    }

    private String text(DroppedPacket packet, PolicyEvaluator judge, ConnectionVerdict verdict, Side side) {
        PolicyEvaluator evaluator = policies.get();
        String client = judge.nodeAt(packet.source()).isEmpty() ? "a client of node " : "node ";
        return name(verdict.egress(), packet.source(), client, evaluator) + " to "
                + name(verdict.ingress(), packet.destination(), "node ", evaluator) + ", " + side.type() + " "
                + reason(side, evaluator) + details(side, packet, evaluator);
    }

    /** @param node the prefix for a node's name */
    private static String name(Side side, InetAddress address, String node, PolicyEvaluator evaluator) {
        return side.pod()
                .map(NamespacedName::toString)
                .or(() -> evaluator.nodeAt(address).map(name -> node + name))
                .orElseGet(() -> InetAddresses.toAddrString(address));
    }

    /** The rule that passed the connection on, and the name for which the source pod was given the destination. */
    private static String details(Side side, DroppedPacket packet, PolicyEvaluator evaluator) {
        String passed = side.matches().stream()
                .filter(each -> each.action() == ClusterRule.Action.PASS)
                .map(each -> "; " + each.outcome())
                .collect(Collectors.joining());
        return passed
                + side.pod()
                        .filter(pod -> side.type() == PolicyType.EGRESS)
                        .flatMap(pod -> evaluator.domainNameOf(pod, packet.destination()))
                        .map(name -> "; the pod had looked up " + LogMessageFormatter.singleLine(name))
                        .orElse("");
    }

    private String reason(Side side, PolicyEvaluator evaluator) {
        Stream<NamespacedName> ofCluster = side.pod().stream()
                .flatMap(pod -> evaluator.applying(pod, side.type()).stream())
                .map(ClusterPolicy::name);
        Optional<NamespacedName> closed = Stream.concat(ofCluster, side.isolating().stream())
                .filter(refused::contains)
                .findFirst();
        if (closed.isPresent()) {
            return "closed, since the kernel rejects the rules of " + closed.get();
        }
        return switch (side.reason()) {
            case NO_RULE -> "isolated by " + Joiner.on(", ").join(side.isolating()) + ": no rule matches";
            case DENIED -> side.deciding().orElseThrow().outcome();
            case NOT_ANNOTATED, MULTICAST_DENIED, MULTICAST_FORBIDDEN -> side.refusal();
            case UNKNOWN_POD, NO_POD -> "closed until the API server reports the pod";
            default -> "not allowed at the time, but allowed now";
        };
    }
}
