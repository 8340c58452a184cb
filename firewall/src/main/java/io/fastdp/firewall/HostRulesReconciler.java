package io.fastdp.firewall;

import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.Uninterruptibles;
import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.file.AgentFile;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.route.IpPrefix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the host's firewall rules, checks them periodically and restores them if another program changes them.
 * Failures are logged once and retried. Thread-safe. All work runs on the thread {@code fastdp-rules}, because the
 * iptables programs block on a shared lock.
 */
public final class HostRulesReconciler implements AutoCloseable {
    private static final String IPV6_DROPPED =
            "container traffic is dropped, because the external policy controller filters only IPv4";

    /** How long callers wait for the rules. */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(HostRulesReconciler.class);

    private final FirewallTools tools;
    private final Supplier<FamilyReconciler> ipv6Factory;
    private final FamilyReconciler ipv4;
    private final Supplier<State> state;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("fastdp-rules"));
    private volatile RulesStatus status = new RulesStatus("not in place yet", "");
    private volatile boolean hasPolicyController;
    /** Confined to the reconciler's thread, like all fields below. */
    private RuleOptions options;

    private ExternalPolicyMode hooks;

    /** Created on demand, so that hosts without IPv6 rules never run ip6tables. */
    private volatile @Nullable FamilyReconciler ipv6;
    /** Whether the rules were correct after the last check. */
    private boolean isSettled;

    HostRulesReconciler(
            FirewallTools tools,
            FirewallTools ofIpv6,
            FirewallMode requested,
            RuleOptions options,
            ExternalPolicyMode hooks,
            Supplier<State> state) {
        this.tools = tools;
        this.ipv4 = new FamilyReconciler(tools, IpVersion.IPV4, requested, options);
        this.ipv6Factory = () -> new FamilyReconciler(ofIpv6, IpVersion.IPV6, requested, options);
        this.options = options;
        this.hooks = hooks;
        this.hasPolicyController = options.expectPolicy();
        this.state = state;
    }

    /**
     * Starts the thread, without waiting for the rules.
     *
     * @param kernel the host's kernel
     * @param requested the requested backend, not {@link FirewallMode#OFF}
     * @param hooks whether there is an external policy controller, until {@link #setPolicyController} is called
     * @param state returns the current state; it is called at every check, on the reconciler's thread
     */
    public static HostRulesReconciler start(
            NetlinkKernel kernel,
            FirewallMode requested,
            RuleOptions options,
            ExternalPolicyMode hooks,
            Supplier<State> state) {
        HostRulesReconciler reconciler = new HostRulesReconciler(
                FirewallTools.host(kernel),
                FirewallTools.host(kernel, IpVersion.IPV6),
                requested,
                options,
                hooks,
                state);
        reconciler.thread.execute(reconciler::checkAndReschedule);
        return reconciler;
    }

    /**
     * Records in a marker file, for {@link #isOff}, whether this agent manages rules at all. Write failures are
     * ignored.
     *
     * @param dbPrefix the path prefix of the agent's files
     */
    public static void recordMode(String dbPrefix, FirewallMode requested) {
        Path note = AgentFile.NO_HOST_RULES.path(dbPrefix);
        try {
            if (requested != FirewallMode.OFF) {
                Files.deleteIfExists(note);
            } else if (!Files.exists(note)) {
                Files.createDirectories(note.toAbsolutePath().getParent());
                Files.createFile(note);
            }
        } catch (IOException e) {
            LOG.debug("Cannot record whether host firewall rules are off: {}", e.toString());
        }
    }

    /** Returns whether the last agent with this prefix ran with {@code --host-rules=off}. */
    public static boolean isOff(String dbPrefix) {
        return Files.exists(AgentFile.NO_HOST_RULES.path(dbPrefix));
    }

    /**
     * Updates the rules after the state has changed. The result completes when that is done, or after a short timeout.
     */
    public CompletionStage<Void> changed() {
        CompletableFuture<Boolean> done = onThread(() -> {
            requestScan(); // the user may have just started Docker, so scan the host again
            reconcile();
            return isSettled;
        });
        return done.<Void>handle((_, _) -> null).completeOnTimeout(null, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Adds or removes the jumps to the chains of an external policy controller.
     *
     * @return whether that succeeded; if not, it is retried
     */
    public CompletionStage<Boolean> setPolicyController(boolean isThere) {
        return onThread(() -> {
            hooks = isThere ? ExternalPolicyMode.ON : ExternalPolicyMode.OFF;
            options = options.expecting(isThere);
            requestScan();
            reconcile();
            return isSettled;
        });
    }

    /** Checks whether a policy controller has chains or sets on this host, possibly from an earlier run. */
    public CompletionStage<Boolean> hasPolicyLeftovers() {
        return onThread(() -> WeaveNpcLeftovers.exist(tools));
    }

    /** Removes the chains and sets of a policy controller that no longer runs; returns whether any existed. */
    public CompletionStage<Boolean> removeLeftovers() {
        return onThread(() -> {
            List<String> removed = WeaveNpcLeftovers.removeAll(tools);
            removed.forEach(what -> LOG.info("Removed {}", what));
            return !removed.isEmpty();
        });
    }

    private CompletableFuture<Boolean> onThread(Callable<Boolean> work) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                try {
                    done.complete(work.call());
                } catch (Exception e) {
                    done.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            done.completeExceptionally(e); // the agent is shutting down
        }
        return done;
    }

    /** Whether container traffic passes the chains of an external policy controller, as of the last check. */
    public boolean hasPolicyController() {
        return hasPolicyController;
    }

    /** Returns the backend in use and its problem, if any. */
    public RulesStatus status() {
        return status;
    }

    private void checkAndReschedule() {
        Threads.scheduleOrDrop(thread, reconcile(), this::checkAndReschedule);
    }

    private void requestScan() {
        ipv4.requestScan(options.expectPolicy());
        Optional.ofNullable(ipv6).ifPresent(rules -> rules.requestScan(options.expectPolicy()));
    }

    /** Checks and repairs the rules once, and returns the time until the next check. */
    Duration reconcile() {
        isSettled = false;
        try {
            boolean waits = hooks == ExternalPolicyMode.AS_FOUND && WeaveNpcLeftovers.isInPacketPath(tools);
            hasPolicyController = waits || options.expectPolicy();
            State now = state.get();
            Duration delay = waits
                    ? FamilyReconciler.RETRY_DELAY
                    : ipv4.reconcile(
                            HostRulesPlanner.ipv4(options, now),
                            () -> now.exposures()
                                    .forEach(each -> LOG.info(
                                            "Re-exposing {} on bridge \"{}\"", each.address(), options.bridge())));
            isSettled = !waits && ipv4.isSettled();
            RulesStatus ofIpv4 = waits
                    ? new RulesStatus("unchanged until it is known whether a policy controller runs here", "")
                    : ipv4.status();
            RuleOptions ofIpv6 = options.expecting(waits || options.expectPolicy());
            Duration other = reconcileIpv6(ofIpv6, now).orElse(delay);
            status = Optional.ofNullable(ipv6)
                    .map(FamilyReconciler::status)
                    .map(it -> options.expectPolicy() && it.problem().isEmpty()
                            ? new RulesStatus(it.backend(), IPV6_DROPPED)
                            : it)
                    .map(ofIpv4::and)
                    .orElse(ofIpv4);
            return Comparators.min(delay, other);
        } catch (IOException e) {
            ipv4.fail(e);
            status = ipv4.status();
        } catch (RuntimeException e) { // a bug must not end the periodic checks
            LOG.error("Reconciling the host firewall rules failed", e);
            status = new RulesStatus("none", "not in place: internal error, see the agent's log");
        }
        return FamilyReconciler.RETRY_DELAY;
    }

    /** Reconciles the IPv6 rules. Returns the time until their next check, or empty if there are none. */
    private Optional<Duration> reconcileIpv6(RuleOptions wanted, State now) {
        FamilyReconciler rules = ipv6;
        if (now.ipv6().isPresent()) {
            rules = rules == null ? ipv6Factory.get() : rules;
            ipv6 = rules;
            return Optional.of(rules.reconcile(
                    HostRulesPlanner.ipv6(wanted, now, now.ipv6().get()), () -> {}));
        }
        if (rules != null && rules.remove()) {
            ipv6 = null;
            rules.close();
        }
        return Optional.empty();
    }

    /** Stops the checks and leaves the rules installed. Waits briefly for a change in progress. */
    @Override
    public void close() {
        thread.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(thread, TIMEOUT)) {
            LOG.debug("A change of the host firewall rules did not finish within {}", TIMEOUT);
        }
        ipv4.close();
        Optional.ofNullable(ipv6).ifPresent(FamilyReconciler::close);
    }

    /**
     * The changing state that the rules depend on, in addition to the configuration. Immutable.
     *
     * @param exposures the host's addresses on the container bridge
     * @param owned the address ranges that this node owns
     * @param joined whether other bridges are joined to the container bridge
     * @param ipv6 empty if there must be no IPv6 rules
     * @param dns where queries to the DNS server are accepted
     * @param services the Service ranges of Kubernetes that lie inside the container network
     * @param routed the limits of routed connections that the rules must enforce, because the kernel refuses their table
     */
    public record State(
            List<ExposedAddress> exposures,
            List<Cidr> owned,
            boolean joined,
            Optional<Ipv6State> ipv6,
            List<DnsAllowRules> dns,
            List<Cidr> services,
            List<IpPrefix> bridged,
            List<RoutedAccess> routed) {
        /** A state without Service ranges and bridged networks. */
        public State(
                List<ExposedAddress> exposures,
                List<Cidr> owned,
                boolean joined,
                Optional<Ipv6State> ipv6,
                List<DnsAllowRules> dns,
                List<RoutedAccess> routed) {
            this(exposures, owned, joined, ipv6, dns, List.of(), List.of(), routed);
        }

        public State {
            exposures = List.copyOf(exposures);
            owned = List.copyOf(owned);
            dns = List.copyOf(dns);
            services = List.copyOf(services);
        }

        /** The same state with these Service ranges. */
        public State withServices(List<Cidr> ranges) {
            return new State(exposures, owned, joined, ipv6, dns, ranges, bridged, routed);
        }

        /** The same state with these container networks of either IP version, whose bridged packets pass the rules. */
        public State withBridged(List<IpPrefix> networks) {
            return new State(exposures, owned, joined, ipv6, dns, services, networks, routed);
        }

        /** The same state, with IPv6 rules even if the host has no IPv6 network, if they are needed. */
        public State withIpv6Rules(boolean areNeeded) {
            return areNeeded && ipv6.isEmpty()
                    ? new State(exposures, owned, joined, Optional.of(Ipv6State.NONE), dns, services, bridged, routed)
                    : this;
        }
    }

    /**
     * The state that the IPv6 rules depend on. Immutable.
     *
     * @param networks the host's IPv6 addresses on the container bridge
     * @param owned the IPv6 ranges that this node owns
     * @param masquerade false with {@code --no-masq6}
     */
    public record Ipv6State(List<ExposedNetwork> networks, List<IpPrefix> owned, boolean masquerade) {
        static final Ipv6State NONE = new Ipv6State(List.of(), List.of(), false);
    }

    /**
     * An exposed container subnet of either IP family. Immutable.
     *
     * @param address any address in the subnet, with its prefix length
     * @param masquerade whether its address was exposed with masquerading
     */
    public record ExposedNetwork(IpPrefix address, boolean masquerade) {

        IpPrefix range() {
            return address.subnet();
        }
    }
}
