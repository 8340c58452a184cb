package io.fastdp.policy.model;

/**
 * An ingress or egress rule of a ClusterNetworkPolicy. Immutable.
 *
 * @param name the rule's optional name, or blank
 * @param match the connections to which the action applies
 */
public record ClusterRule(String name, Action action, PolicyRule match) {
    /** What happens to a connection that matches. */
    public enum Action {
        ACCEPT("Accept"),
        DENY("Deny"),
        /** Skips the rest of the tier. */
        PASS("Pass");

        private final String text;

        Action(String text) {
            this.text = text;
        }

        /** The value of {@code action}. */
        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * Whether the rule also matches addresses of the pod network that belong to no known pod or node. A new pod has such
     * an address until the API server has reported it, and would otherwise escape the rule.
     */
    public boolean deniesUnknownPeers() {
        return action == Action.DENY
                && match.peers().stream().anyMatch(peer -> peer instanceof PodSelector || peer instanceof NodeSelector);
    }
}
