package io.fastdp.policy;

import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PolicyType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The verdict of network policies on a connection, with the reason at each end. Both ends must allow it. Immutable.
 *
 * @param egress the result at the source
 * @param ingress the result at the destination
 */
public record ConnectionVerdict(Side egress, Side ingress) {
    public boolean allowed() {
        return egress.reason().allowed && ingress.reason().allowed;
    }

    public Side side(PolicyType type) {
        return type == PolicyType.EGRESS ? egress : ingress;
    }

    /** The reason for the verdict at one end. */
    public enum Reason {
        NO_POD(true, "is not a pod"),
        SAME_POD(true, "is the pod at the other end, and always reaches itself"),
        OWN_NODE(true, "always reaches its own node, and is reached by it"),
        NOT_ISOLATED(true, "is not isolated"),
        RULE(true, "is isolated, and a rule allows it"),
        NO_RULE(false, "is isolated, and no rule allows it"),
        ACCEPTED(true, "is the subject of an Accept rule"),
        DENIED(false, "is the subject of a Deny rule"),
        UNKNOWN_POD(false, "belongs to a pod that the API server has not reported yet"),
        // The remaining reasons are for multicast and broadcast.
        MULTICAST_EXEMPT(true, "may use multicast, because of --allow-mcast"),
        MULTICAST_FORBIDDEN(false, "may not send multicast, because of --allow-mcast=false"),
        MULTICAST_DENIED(false, "is the subject of a Deny rule that no annotation lifts"),
        ANNOTATED(true, "is isolated, and its namespace allows multicast"),
        NOT_ANNOTATED(false, "is isolated, and its namespace does not allow multicast");

        private final boolean allowed;
        private final String text;

        Reason(boolean allowed, String text) {
            this.allowed = allowed;
            this.text = text;
        }

        public boolean allowed() {
            return allowed;
        }
    }

    /**
     * One end of the connection.
     *
     * @param pod the pod that has the address
     * @param isolating the policies that isolate the pod in this direction
     * @param rule the first rule that allows the connection
     * @param matches the rules of cluster policies that match, at most one for each tier
     */
    public record Side(
            PolicyType type,
            Reason reason,
            Optional<NamespacedName> pod,
            List<NamespacedName> isolating,
            Optional<RuleName> rule,
            List<ClusterMatch> matches) {
        public Side {
            isolating = List.copyOf(isolating);
            matches = List.copyOf(matches);
        }

        /** Why this end blocks the connection, for people. */
        public String refusal() {
            return switch (reason) {
                case MULTICAST_FORBIDDEN -> "multicast and broadcast are forbidden by --allow-mcast=false";
                case MULTICAST_DENIED ->
                    "multicast and broadcast are " + deciding().orElseThrow().outcome();
                case NOT_ANNOTATED ->
                    "isolated by " + isolatedBy() + ", and multicast and broadcast need the annotation "
                            + Namespace.MULTICAST + "=true on the namespace";
                default ->
                    deciding()
                            .map(ClusterMatch::outcome)
                            .orElseGet(() -> "no rule matches, isolated by " + isolatedBy());
            };
        }

        private String isolatedBy() {
            return deciding()
                    .map(ClusterMatch::toString)
                    .orElseGet(() ->
                            isolating.stream().map(NamespacedName::toString).collect(Collectors.joining(", ")));
        }

        /** The rule of a cluster policy that accepts or denies the connection. */
        public Optional<ClusterMatch> deciding() {
            return matches.stream()
                    .filter(each -> each.action() != ClusterRule.Action.PASS)
                    .findFirst();
        }

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder(type.toString()).append(": ");
            text.append(pod.map(NamespacedName::toString).orElse("the address"))
                    .append(' ')
                    .append(reason.text);
            if (!isolating.isEmpty()) {
                text.append("; isolated by ").append(isolating);
            }
            rule.ifPresent(each -> text.append("; allowed by ").append(each));
            matches.forEach(each -> text.append("; ").append(each.outcome()));
            return text.toString();
        }
    }

    /** Identifies a rule by its zero-based index in its policy. */
    public record RuleName(NamespacedName policy, PolicyType type, int index) {
        @Override
        public String toString() {
            return policy + " spec." + type + "[" + index + "]";
        }
    }

    /**
     * Which conditions of a rule match a connection that the rule does not allow.
     *
     * @param peer whether the rule allows the other end
     * @param port whether the rule allows the port
     */
    public record Miss(RuleName rule, boolean peer, boolean port) {}

    /** One line for the result, and one for each end. */
    @Override
    public String toString() {
        return (allowed() ? "allowed" : "refused") + "\n" + egress + "\n" + ingress;
    }
}
