package io.fastdp.policy.conntrack;

import io.fastdp.base.retry.RetryTimer;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.policy.AttemptedConnection;
import io.fastdp.policy.ConnectionVerdict;
import io.fastdp.policy.ConnectionVerdict.Side;
import io.fastdp.policy.PolicyEvaluator;
import io.fastdp.policy.model.NamespacedName;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * With {@code --strict-policies}, terminates established connections that network policies no longer allow, by deleting
 * their conntrack entries. Without that option they continue. Confined to one thread.
 */
public final class ForbiddenConnectionTerminator {
    private static final int MAX_REMEMBERED = 10_000;
    private static final Logger LOG = LoggerFactory.getLogger(ForbiddenConnectionTerminator.class);

    private final ConntrackCleaner connections;
    private final boolean isStrict;
    private final Supplier<Duration> clock;
    private final RetryTimer retry = new RetryTimer(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private boolean isWaiting;
    private String lastError = "";

    public ForbiddenConnectionTerminator(ConntrackCleaner connections, boolean isStrict, Supplier<Duration> clock) {
        this.connections = connections;
        this.isStrict = isStrict;
        this.clock = clock;
    }

    /** Records that policies have changed. */
    public void changed() {
        isWaiting = isStrict;
    }

    public boolean isDue() {
        return isWaiting && (lastError.isEmpty() || retry.isDue(clock.get()));
    }

    /**
     * Checks all connections of this node.
     *
     * @param isLocal whether a pod is on this node. A remote end is checked by its own node, because NAT may change
     *     addresses in between
     */
    public void end(PolicyEvaluator evaluator, Predicate<NamespacedName> isLocal) {
        retry.attempted(clock.get());
        try {
            // Many connections differ only in their source ports, and cluster policies can have thousands of rules.
            Map<AttemptedConnection, Boolean> verdicts = new HashMap<>();
            int ended = connections.endAll(tracked -> {
                if (verdicts.size() == MAX_REMEMBERED) {
                    verdicts.clear();
                }
                return verdicts.computeIfAbsent(tracked, flow -> {
                    ConnectionVerdict now = evaluator.explain(flow);
                    return isForbidden(now.egress(), isLocal) || isForbidden(now.ingress(), isLocal);
                });
            });
            lastError = "";
            isWaiting = false;
            retry.succeeded();
            if (ended > 0) {
                LOG.info("Terminated {} connections that network policies no longer allow", ended);
            }
        } catch (NetlinkException e) {
            String why = String.valueOf(e.getMessage());
            if (!lastError.equals(why)) {
                lastError = why;
                LOG.warn("Cannot terminate connections that network policies no longer allow, will retry: {}", why);
            }
        }
    }

    private static boolean isForbidden(Side side, Predicate<NamespacedName> isLocal) {
        return !side.reason().allowed() && side.pod().filter(isLocal).isPresent();
    }
}
