package io.fastdp.policy.enforcement;

import io.fastdp.policy.model.NamespacedName;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks what this node needs in order to enforce network policies, namely nftables and netfilter on bridged traffic,
 * and reports what is missing. Confined to one thread.
 */
final class EnforcementPreconditions {
    private static final Logger LOG = LoggerFactory.getLogger(EnforcementPreconditions.class);

    private final PolicyHost.Network host;
    private final PolicyTables tables;
    private final PolicyErrorReporter errors;
    private final BridgeNetfilterSysctls bridged = new BridgeNetfilterSysctls();
    /** What the kernel lacks for the tables. */
    private Optional<String> lack = Optional.empty();
    /** Why frames between pods do not pass the packet filter. */
    private Optional<String> unfiltered = Optional.empty();

    private Optional<String> reported = Optional.empty();

    EnforcementPreconditions(PolicyHost.Network host, PolicyTables tables, PolicyErrorReporter errors) {
        this.host = host;
        this.tables = tables;
        this.errors = errors;
    }

    void check() {
        lack = tables.missingFeature();
        unfiltered = host.whyUnfiltered().or(bridged::reconcile);
    }

    /** Whether the kernel could take the tables at the last check. */
    boolean hasNftables() {
        return lack.isEmpty();
    }

    /** The first unmet precondition; empty if policies can be enforced. */
    Optional<String> first() {
        return lack.or(() -> unfiltered);
    }

    /**
     * Reports an unmet precondition once, in the log and as events on the policies.
     *
     * @param used policies that isolate a pod of this node
     * @param uids of all policies
     */
    void report(Set<NamespacedName> used, Map<NamespacedName, String> uids) {
        Optional<String> now = used.isEmpty() ? Optional.empty() : first();
        errors.notInForce(now, used, uids);
        if (!now.equals(reported)) {
            reported = now;
            now.ifPresentOrElse(
                    why -> LOG.error(
                            "Network policies are not enforced on this node, not even for running pods: {}", why),
                    () -> LOG.info("Network policies are enforced on this node"));
        }
    }

    /** How often a setting of the host was restored. */
    long repairs() {
        return bridged.repairs();
    }
}
