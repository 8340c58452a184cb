package io.fastdp.policy;

import com.google.common.base.Joiner;
import io.fastdp.policy.model.ClusterRule;
import io.fastdp.policy.model.Namespace;
import io.fastdp.policy.model.NamespacedName;
import io.fastdp.policy.model.PolicyType;
import java.util.List;
import java.util.Optional;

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

    /** The first end that blocks the connection. */
    public Optional<Side> blocking() {
        return allowed() ? Optional.empty() : Optional.of(egress.reason().allowed ? ingress : egress);
    }

    /** The reason for the verdict at one end. */
    public enum Reason {
        NO_POD(true),
        /** A pod always reaches itself. */
        SAME_POD(true),
        /** A pod and its own node always reach each other. */
        OWN_NODE(true),
        NOT_ISOLATED(true),
        /** The pod is isolated, and a rule allows the connection. */
        RULE(true),
        NO_RULE(false),
        /** The pod is the subject of an Accept rule. */
        ACCEPTED(true),
        DENIED(false),
        /** The API server has not reported the pod yet. */
        UNKNOWN_POD(false),
        // The remaining reasons are for multicast and broadcast. The first two follow from --allow-mcast.
        MULTICAST_EXEMPT(true),
        MULTICAST_FORBIDDEN(false),
        /** The pod is the subject of a Deny rule that no annotation lifts. */
        MULTICAST_DENIED(false),
        /** The pod is isolated, and its namespace allows multicast. */
        ANNOTATED(true),
        NOT_ANNOTATED(false);

        private final boolean allowed;

        Reason(boolean allowed) {
            this.allowed = allowed;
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
                    .orElseGet(() -> Joiner.on(", ").join(isolating));
        }

        /** The rule of a cluster policy that accepts or denies the connection. */
        public Optional<ClusterMatch> deciding() {
            return matches.stream()
                    .filter(each -> each.action() != ClusterRule.Action.PASS)
                    .findFirst();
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
}
