package io.fastdp.policy.blocked;

import com.google.common.net.InetAddresses;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PolicyType;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the part of a blocked connection's log line that names its endpoints and the network policies that blocked it.
 * Stateless.
 */
public final class BlockReason {
    private BlockReason() {}

    /**
     * The explanation for a dropped packet.
     *
     * @param sender the pod behind the bridge's port by which the packet arrived
     * @param refused policies whose tables the kernel refuses
     */
    public static String text(
            DroppedPacket packet,
            PolicyEvaluator evaluator,
            Optional<NamespacedName> sender,
            Set<NamespacedName> refused) {
        if (packet.refusedBy().isEmpty()) {
            return "pod " + sender.map(NamespacedName::toString).orElse("") + " does not have the address "
                    + InetAddresses.toAddrString(packet.source());
        }
        PolicyEvaluator judge = packet.ofNode() ? evaluator : evaluator.ofForwarded();
        ConnectionVerdict explanation = judge.explain(packet.flow());
        PolicyType type = packet.refusedBy().get();
        Side side = type == PolicyType.EGRESS ? explanation.egress() : explanation.ingress();
        String client = judge.nodeAt(packet.source()).isEmpty() ? "a client of node " : "node ";
        return name(explanation.egress(), packet.source(), client, evaluator) + " to "
                + name(explanation.ingress(), packet.destination(), "node ", evaluator) + ", " + type + " "
                + reason(side, refused);
    }

    /** @param node the prefix for a node's name */
    private static String name(Side side, InetAddress address, String node, PolicyEvaluator evaluator) {
        return side.pod()
                .map(NamespacedName::toString)
                .or(() -> evaluator.nodeAt(address).map(name -> node + name))
                .orElseGet(() -> InetAddresses.toAddrString(address));
    }

    private static String reason(Side side, Set<NamespacedName> refused) {
        Optional<NamespacedName> closed =
                side.isolating().stream().filter(refused::contains).findFirst();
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
            case UNKNOWN_POD, NO_POD -> "closed until the API server reports the pod";
            default -> "not allowed at the time, but allowed now";
        };
    }
}
