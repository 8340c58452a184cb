package io.fastdp.controller.kernel;

import com.google.common.collect.ImmutableSet;
import com.google.common.net.InetAddresses;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.controller.forwarding.plan.EncryptionPlan;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.xfrm.AeadKey;
import io.fastdp.netlink.xfrm.Association;
import io.fastdp.netlink.xfrm.Direction;
import io.fastdp.netlink.xfrm.Policy;
import io.fastdp.netlink.xfrm.XfrmNetlink;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds and removes the kernel's IPsec security associations and policies, so that they match the newest {@link
 * EncryptionPlan}. Confined to the thread of the {@link KernelProgrammer}.
 *
 * <p>The order of changes keeps frames from leaving unencrypted. Policies are installed first, then associations. Only
 * then are the associations reported to the agent's main loop, and the flows that use them come last. An association
 * that is no longer wanted stays for a while, since the peer uses its old key until it has the new one.
 */
final class IpsecReconciler {
    /** After this time the kernel has sent the frames that it was encrypting with a replaced key. */
    static final Duration IN_FLIGHT = Duration.ofSeconds(1);

    /** After this time the peer uses the new key, or its agent is gone for good. */
    static final Duration GRACE = Duration.ofSeconds(30);

    /** Errors that a retry cannot cure: the kernel lacks the cipher or ESP, or the agent a privilege. */
    private static final Errno[] PERMANENT_ERRORS = {
        Errno.ENOENT,
        Errno.ENOSYS,
        Errno.EINVAL,
        Errno.EPERM,
        Errno.EACCES,
        Errno.EOPNOTSUPP,
        Errno.EPROTONOSUPPORT,
        Errno.EAFNOSUPPORT,
        Errno.ENOPROTOOPT
    };

    private static final Logger LOG = LoggerFactory.getLogger(IpsecReconciler.class);

    private final XfrmNetlink ipsec;
    private final EventSink events;
    private final Supplier<Duration> clock;
    private final Set<Association> associations = new HashSet<>();
    private final Set<Policy> policies = new HashSet<>();
    /** Associations whose request failed without a clear outcome; the next audit finds out. */
    private final Set<Association> uncertain = new HashSet<>();

    /** The time at which each association or policy became unwanted, or was {@link Replaced}. */
    private final Map<Object, Duration> unwanted = new HashMap<>();

    /** Associations that get no grace period once they are unwanted. */
    private final Set<Association> revoked = new HashSet<>();

    private EncryptionPlan current = EncryptionPlan.NOTHING;
    /** Whether a plan has arrived; audits change nothing before. */
    private boolean wanted;

    private ImmutableSet<Association> reported = ImmutableSet.of();

    /** The kernel encrypts with an unwanted association until it is replaced, so its waiting time starts again then. */
    private record Replaced(Association association) {}

    /**
     * Adopts the associations and policies that an earlier agent left.
     *
     * @param clock monotonic time
     */
    IpsecReconciler(InstalledIpsec adopted, EventSink events, Supplier<Duration> clock) {
        this.ipsec = adopted.socket();
        this.events = events;
        this.clock = clock;
        load(adopted);
    }

    private void load(InstalledIpsec installed) {
        associations.clear();
        associations.addAll(installed.associations().keySet());
        policies.clear();
        policies.addAll(installed.policies());
        uncertain.clear();
    }

    /** How many associations and policies of ours the kernel has. */
    int size() {
        return associations.size() + policies.size();
    }

    /** The policies of ours that the kernel has, as a view. */
    Set<Policy> installedPolicies() {
        return Collections.unmodifiableSet(policies);
    }

    /** Whether the kernel has all policies of the newest plan. */
    boolean hasAllPolicies() {
        return policies.containsAll(current.policies());
    }

    /** Applies the plan. Refusals are posted as events and tried again by the next audit. */
    void want(EncryptionPlan plan) {
        current = plan;
        wanted = true;
        converge();
    }

    /**
     * Restores what others removed, removes what has been unwanted for long enough, and reports the use of each key.
     */
    void audit() throws NetlinkException {
        int before = size();
        if (before == 0 && current.isEmpty()) {
            return; // Nothing is encrypted here, as on most nodes.
        }
        InstalledIpsec installed = InstalledIpsec.read(ipsec);
        load(installed);
        if (!wanted) {
            return;
        }
        if (size() < before) {
            LOG.warn(
                    "{} of our IPsec associations and policies were removed by another program; restoring them",
                    before - size());
        }
        if (!current.associations().isEmpty()) {
            // Before restored associations are reported as installed.
            events.post(new AgentEvent.AssociationsUsed(installed.associations()));
        }
        converge();
    }

    /** Removes the present associations with all other hosts as soon as the plan does not need them. */
    void revokeAllBut(Set<InetAddress> hosts) {
        associations.stream()
                .filter(each -> !hosts.contains(each.sender()) && !hosts.contains(each.receiver()))
                .forEach(revoked::add);
        if (wanted) {
            removeUnwanted();
        }
    }

    private void converge() {
        for (Policy policy : current.policies()) {
            if (!policies.contains(policy)) {
                attempt(remote(policy), () -> put(policy));
            }
        }
        current.associations().forEach((association, key) -> {
            if (!associations.contains(association) && !uncertain.contains(association)) {
                attempt(remote(association), () -> add(association, key));
            }
        });
        reportInstalled();
        removeUnwanted();
    }

    /** Tries twice: without the policy frames leave unencrypted, so a retry cannot wait for the next audit. */
    private void put(Policy policy) throws NetlinkException {
        try {
            ipsec.put(policy);
        } catch (NetlinkException e) {
            if (e.is(PERMANENT_ERRORS)) {
                throw e;
            }
            ipsec.put(policy);
        }
        policies.add(policy);
    }

    private void add(Association association, AeadKey key) throws NetlinkException {
        try {
            if (!ipsec.add(association, key)) {
                throw new IllegalStateException(association + " exists already, with another key");
            }
            associations.add(association);
        } catch (NetlinkException e) {
            if (e.is(PERMANENT_ERRORS)) {
                throw e;
            }
            LOG.warn("Unable to install an IPsec key; retrying at the next audit: {}", e.getMessage());
            uncertain.add(association);
        }
    }

    private void reportInstalled() {
        ImmutableSet<Association> installed = current.associations().keySet().stream()
                .filter(associations::contains)
                .collect(ImmutableSet.toImmutableSet());
        if (!installed.equals(reported)) {
            reported = installed;
            events.post(new AgentEvent.AssociationsInstalled(installed));
        }
    }

    private void removeUnwanted() {
        Duration now = clock.get();
        Set<Object> still = new HashSet<>();
        for (Association association : Set.copyOf(associations)) {
            if (!current.associations().containsKey(association) && !isKept(association)) {
                boolean replaced = isReplaced(association);
                Object waiting = replaced ? new Replaced(association) : association;
                still.add(waiting);
                if (revoked.contains(association) || isDue(waiting, now, replaced ? IN_FLIGHT : GRACE)) {
                    remove(association);
                }
            }
        }
        // Permissions go last, so that a permitted sender is never blocked.
        for (Policy policy :
                policies.stream().sorted(Comparator.comparing(Policy::optional)).toList()) {
            if (!current.policies().contains(policy)) {
                still.add(policy);
                // Policies that drop plaintext follow from this node's configuration and ports, so no peer has to
                // agree. A superseded policy would block the cleartext to which the peer has already agreed.
                boolean awaitsPeer =
                        policy.isBetweenHosts() && !current.superseded().contains(policy);
                if (isDue(policy, now, awaitsPeer ? GRACE : Duration.ZERO)) {
                    remove(policy);
                }
            }
        }
        unwanted.keySet().retainAll(still);
        revoked.retainAll(associations);
    }

    /** A failed removal is repeated by the next audit; no connection depends on it. */
    private void remove(Association association) {
        try {
            ipsec.delete(association);
            associations.remove(association);
        } catch (NetlinkException e) {
            LOG.warn("Unable to remove an old IPsec association; retrying later: {}", e.getMessage());
        }
    }

    private void remove(Policy policy) {
        try {
            ipsec.delete(policy);
            policies.remove(policy);
        } catch (NetlinkException e) {
            LOG.warn("Unable to remove an old IPsec policy; retrying later: {}", e.getMessage());
        }
    }

    private boolean isDue(Object what, Duration now, Duration grace) {
        Duration since = unwanted.computeIfAbsent(what, each -> now);
        return now.minus(since).compareTo(grace) >= 0;
    }

    /** Whether the peer's agent is away, while its kernel still uses the old keys. */
    private boolean isKept(Association association) {
        return current.kept().contains(new EncryptionPlan.Hosts(association.sender(), association.receiver()))
                || current.kept().contains(new EncryptionPlan.Hosts(association.receiver(), association.sender()));
    }

    /**
     * Whether a newer outbound association exists. The kernel prefers the newer one; removing the old one soon makes
     * sure of it.
     */
    private boolean isReplaced(Association old) {
        return isOutbound(old)
                && current.associations().keySet().stream()
                        .anyMatch(each -> each.sender().equals(old.sender())
                                && each.receiver().equals(old.receiver())
                                && associations.contains(each));
    }

    private boolean isOutbound(Association association) {
        return policies.stream()
                .anyMatch(policy -> policy.direction() == Direction.OUT
                        && policy.source().first().equals(association.sender())
                        && policy.destination().first().equals(association.receiver()));
    }

    private InetAddress remote(Policy policy) {
        return (policy.direction() == Direction.OUT ? policy.destination() : policy.source()).first();
    }

    private InetAddress remote(Association association) {
        return isOutbound(association) ? association.receiver() : association.sender();
    }

    private void attempt(InetAddress remote, NetlinkCalls.Action change) {
        try {
            change.run();
        } catch (NetlinkException | IllegalStateException e) {
            LOG.warn("IPsec towards {} failed: {}", InetAddresses.toAddrString(remote), e.getMessage());
            String esp = remote instanceof Inet6Address ? "esp6" : "esp4";
            events.post(new AgentEvent.EncryptionRefused(
                    remote,
                    "IPsec: " + e.getMessage()
                            + "; the kernel needs " + esp + ", xfrm_user and AES-GCM (modprobe " + esp
                            + ", then restart the"
                            + " agent); listing the peer's subnet in --trusted-subnets on both sides avoids IPsec,"
                            + " but turns encryption off for that subnet"));
        }
    }
}
