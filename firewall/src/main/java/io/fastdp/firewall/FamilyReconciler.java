package io.fastdp.firewall;

import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.RuleBackend;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.firewall.iptables.IptablesPlan;
import io.fastdp.netlink.IpVersion;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the firewall rules of one IP family, IPv4 or IPv6, and tracks their status. Confined to the thread of
 * {@link HostRulesReconciler}.
 */
final class FamilyReconciler implements AutoCloseable {

    static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    private static final Duration SCAN_INTERVAL = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(HostRulesReconciler.class);

    private final IpVersion family;
    private final BackendSelector backends;
    private RulesStatus status = new RulesStatus("not in place yet", "");
    private @Nullable HostRules last;
    private String reported = "";
    private boolean isSettled;
    private long nextScan = System.nanoTime();

    FamilyReconciler(FirewallTools tools, IpVersion family, FirewallMode requested, RuleOptions options) {
        this.family = family;
        this.backends = new BackendSelector(tools, family, requested, options);
    }

    RulesStatus status() {
        return status;
    }

    /** Returns whether the rules were correct after the last check. */
    boolean isSettled() {
        return isSettled;
    }

    /** Makes the next check scan the host again. */
    void requestScan(boolean expectPolicy) {
        backends.expectPolicy(expectPolicy);
        nextScan = System.nanoTime();
    }

    /**
     * Checks and repairs the rules once, and returns the time until the next check.
     *
     * @param restored is called if another program had changed the rules
     */
    Duration reconcile(HostRules wanted, Runnable restored) {
        try {
            if (System.nanoTime() - nextScan >= 0) {
                backends.scan();
                nextScan = System.nanoTime() + SCAN_INTERVAL.toNanos();
            }
            if (backends.current().isPresent() && converge(backends.current().get(), wanted)) {
                restored.run();
            }
            report(backends.problem(), true);
            return backends.current().map(RuleBackend::interval).orElse(SCAN_INTERVAL);
        } catch (IOException e) {
            if (last == null && backends.fallBackFromNftables()) {
                LOG.info(
                        "The kernel rejected the nftables table for the firewall rules{}: {}",
                        RulesStatus.logSuffix(family),
                        e.getMessage());
                nextScan = System.nanoTime();
                return reconcile(wanted, restored);
            }
            fail(e);
            return RETRY_DELAY;
        }
    }

    void fail(IOException reason) {
        report(String.valueOf(reason.getMessage()), false);
    }

    /** Installs the rules, and returns whether another program had changed them. */
    private boolean converge(RuleBackend backend, HostRules wanted) throws IOException {
        boolean isNew = !wanted.equals(last);
        RuleBackend.Outcome outcome = backend.converge(wanted);
        last = wanted;
        if (isNew || outcome == RuleBackend.Outcome.SAME) {
            return false;
        }
        boolean iptables = backend.name().startsWith("iptables");
        String name = Iptables.withProgramName(family, iptables ? "iptables" : backend.name());
        if (outcome == RuleBackend.Outcome.FLUSHED) {
            if (iptables) {
                LOG.info("{} canary mangle/{} deleted", name, IptablesPlan.CANARY);
            }
            LOG.info("Reloading after {} flush", name);
        }
        LOG.info("Re-configuring {}", name);
        return true;
    }

    /** Removes the rules, and returns whether that succeeded. */
    boolean remove() {
        try {
            if (backends.current().isPresent()) {
                backends.current().get().remove();
            }
            return true;
        } catch (IOException e) {
            fail(e);
            return false;
        }
    }

    /** Logs a problem once, until it ends or changes. */
    private void report(String reason, boolean done) {
        String trouble = Iptables.withProgramName(family, reason);
        String where = Iptables.withProgramName(
                family, backends.current().map(RuleBackend::name).orElse("none"));
        isSettled = done;
        status = new RulesStatus(where, done ? trouble : "not in place: " + trouble);
        String kind = trouble.replaceAll("\\d+", "0"); // messages may contain a process id
        if (kind.equals(reported)) {
            return;
        }
        if (trouble.isEmpty()) {
            LOG.info("Host firewall rules{} are in place again", RulesStatus.logSuffix(family));
        } else {
            LOG.warn(
                    "Host firewall rules{}{}: {}",
                    RulesStatus.logSuffix(family),
                    done ? "" : " are not in place",
                    trouble);
        }
        reported = kind;
    }

    @Override
    public void close() {
        backends.close();
    }
}
