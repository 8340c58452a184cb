package io.fastdp.policy.blocked;

import com.google.common.net.InetAddresses;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.policy.ClusterMatch;
import io.fastdp.policy.ConnectionVerdict;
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
    public Optional<ClusterMatch> denial(DroppedPacket packet) {
        return packet.refusedBy()
                .map(type -> policies.get().explain(packet.flow()).side(type))
                .filter(side -> side.reason() == ConnectionVerdict.Reason.DENIED)
                .flatMap(Side::deciding);
    }

    @Override
    public String text(DroppedPacket packet) {
        PolicyEvaluator evaluator = policies.get();
        Optional<NamespacedName> sender = podAtPort.apply(packet.incoming().value());
        if (packet.refusedBy().isEmpty()) {
            return "pod " + sender.map(NamespacedName::toString).orElse("") + " does not have the address "
                    + InetAddresses.toAddrString(packet.source());
        }
        PolicyEvaluator judge = packet.ofNode() ? evaluator : evaluator.ofForwarded();
        ConnectionVerdict explanation = judge.explain(packet.flow());
        PolicyType type = packet.refusedBy().get();
        Side side = explanation.side(type);
        String client = judge.nodeAt(packet.source()).isEmpty() ? "a client of node " : "node ";
        return name(explanation.egress(), packet.source(), client, evaluator) + " to "
                + name(explanation.ingress(), packet.destination(), "node ", evaluator) + ", " + type + " "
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
            case NO_RULE ->
                "isolated by "
                        + side.isolating().stream()
                                .map(NamespacedName::toString)
                                .collect(Collectors.joining(", "))
                        + ": no rule matches";
            case DENIED -> side.deciding().orElseThrow().outcome();
            case UNKNOWN_POD, NO_POD -> "closed until the API server reports the pod";
            default -> "not allowed at the time, but allowed now";
        };
    }
}
