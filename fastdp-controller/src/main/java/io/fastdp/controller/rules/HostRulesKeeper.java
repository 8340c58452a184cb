package io.fastdp.controller.rules;

import io.fastdp.controller.config.PolicyHooks;
import io.fastdp.controller.config.RuleTables;
import io.fastdp.controller.threads.Threads;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.NetlinkKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
 * Adds the host's packet filter rules, and restores them if they are removed. Thread-safe; all work happens on its own
 * thread, {@code fastdp-rules}, since the host's programs wait for each other. Failures are logged once and tried
 * again.
 */
public final class HostRulesKeeper implements AutoCloseable {
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
    private static final Duration SURVEY_INTERVAL = Duration.ofMinutes(1);
    /** How long callers wait for the rules. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final String OFF_NOTE = "no-host-rules";

    private static final Logger LOG = LoggerFactory.getLogger(HostRulesKeeper.class);

    private final RuleTools tools;
    private final BackendSelector backends;
    private final Supplier<Facts> facts;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(Threads.named("fastdp-rules"));
    private volatile RulesStatus status = new RulesStatus("not in place yet", "");
    /** Confined to the thread, like all fields below. */
    private RuleOptions options;

    private PolicyHooks hooks;
    private @Nullable HostRules last;
    private String reported = "";
    /** Whether the rules were correct after the last check. */
    private boolean isSettled;

    private long surveyDue = System.nanoTime();

    HostRulesKeeper(RuleTools tools, RuleTables asked, RuleOptions options, PolicyHooks hooks, Supplier<Facts> facts) {
        this.tools = tools;
        this.backends = new BackendSelector(tools, asked, options);
        this.options = options;
        this.hooks = hooks;
        this.facts = facts;
    }

    /**
     * Starts the thread, without waiting for the rules.
     *
     * @param kernel of this host
     * @param asked where to keep the rules, not {@link RuleTables#OFF}
     * @param hooks of a policy controller, until {@link #leadToController}
     * @param facts returns the current facts; called at every check, on the keeper's thread
     */
    public static HostRulesKeeper start(
            NetlinkKernel kernel, RuleTables asked, RuleOptions options, PolicyHooks hooks, Supplier<Facts> facts) {
        HostRulesKeeper keeper = new HostRulesKeeper(RuleTools.host(kernel), asked, options, hooks, facts);
        keeper.thread.execute(keeper::look);
        return keeper;
    }

    /**
     * Notes for {@link #isOff} whether this agent keeps rules at all. Does nothing if that cannot be written.
     *
     * @param dbPrefix of the names of the agent's files
     */
    public static void note(String dbPrefix, RuleTables asked) {
        Path note = Path.of(dbPrefix + OFF_NOTE);
        try {
            if (asked != RuleTables.OFF) {
                Files.deleteIfExists(note);
            } else if (!Files.exists(note)) {
                Files.createDirectories(note.toAbsolutePath().getParent());
                Files.createFile(note);
            }
        } catch (IOException e) {
            LOG.debug("Cannot note whether this host is to have rules: {}", e.toString());
        }
    }

    /** Whether the last agent with these files was told to keep no rules. */
    public static boolean isOff(String dbPrefix) {
        return Files.exists(Path.of(dbPrefix + OFF_NOTE));
    }

    /**
     * Updates the rules after a change of the facts. Completes when they are updated, or after a short time if that
     * fails.
     */
    public CompletionStage<Void> changed() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        try {
            thread.execute(() -> {
                surveyDue = System.nanoTime(); // the user may have just started Docker, so examine the host again
                turn();
                done.complete(null);
            });
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(null); // the agent is ending
        }
        return done.completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Adds or removes the jumps to the chains of a separate policy controller.
     *
     * @return whether this is done; if not, it is tried again
     */
    public CompletionStage<Boolean> leadToController(boolean isThere) {
        return onThread(() -> {
            hooks = isThere ? PolicyHooks.ON : PolicyHooks.OFF;
            options = options.expecting(isThere);
            backends.expectPolicy(isThere);
            surveyDue = System.nanoTime();
            turn();
            return isSettled;
        });
    }

    /** Whether a policy controller has chains or sets on this host, possibly from an earlier run. */
    public CompletionStage<Boolean> knowsController() {
        return onThread(() -> PolicyLeftovers.exist(tools));
    }

    /** Removes the chains and sets of a policy controller that no longer runs; returns whether any existed. */
    public CompletionStage<Boolean> removeLeftovers() {
        return onThread(() -> {
            List<String> removed = PolicyLeftovers.removeAll(tools);
            removed.forEach(what -> LOG.info("Removed {}", what));
            return !removed.isEmpty();
        });
    }

    private CompletionStage<Boolean> onThread(Callable<Boolean> work) {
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
            done.completeExceptionally(e); // the agent is ending
        }
        return done;
    }

    /** The location of the rules, and their problem if any. */
    public RulesStatus status() {
        return status;
    }

    private void look() {
        Duration pause = turn();
        try {
            var unused = thread.schedule(this::look, pause.toMillis(), TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("No further look at the rules: the agent is ending");
        }
    }

    /** Checks the rules once; returns the time until the next check. */
    Duration turn() {
        isSettled = false;
        try {
            if (hooks == PolicyHooks.AS_FOUND && PolicyLeftovers.decide(tools)) {
                status =
                        new RulesStatus("left as they are until it is known whether a policy controller runs here", "");
                return AFTER_FAILURE;
            }
            if (System.nanoTime() - surveyDue >= 0) {
                backends.look();
                surveyDue = System.nanoTime() + SURVEY_INTERVAL.toNanos();
            }
            if (backends.current().isPresent()) {
                converge(backends.current().get());
            }
            report(backends.flaw(), true);
            isSettled = true;
            return backends.current().map(RuleBackend::interval).orElse(SURVEY_INTERVAL);
        } catch (IOException e) {
            if (last == null && backends.refusesNftables()) {
                LOG.info("This kernel does not take the rules in a table of nftables: {}", e.getMessage());
                surveyDue = System.nanoTime();
                return turn();
            }
            report(String.valueOf(e.getMessage()), false);
        } catch (RuntimeException e) {
            // top of this loop
            LOG.error("Keeping the host's rules has failed", e);
            status = new RulesStatus("none", "not in place: a mistake of this program, which its log tells");
        }
        return AFTER_FAILURE;
    }

    private void converge(RuleBackend backend) throws IOException {
        Facts now = facts.get();
        HostRules wanted = HostRules.of(options, now);
        boolean isNew = !wanted.equals(last);
        RuleBackend.Outcome outcome = backend.converge(wanted);
        last = wanted;
        if (isNew || outcome == RuleBackend.Outcome.SAME) {
            return;
        }
        boolean iptables = backend.name().startsWith("iptables");
        if (outcome == RuleBackend.Outcome.FLUSHED) {
            if (iptables) {
                LOG.info("iptables canary mangle/{} deleted", IptablesPlan.CANARY);
            }
            LOG.info("Reloading after {} flush", iptables ? "iptables" : backend.name());
        }
        LOG.info("Re-configuring {}", iptables ? "iptables" : backend.name());
        now.exposures().forEach(each -> LOG.info("Re-exposing {} on bridge \"{}\"", each.address(), options.bridge()));
    }

    /** Logs a problem once, until it ends or changes. */
    private void report(String trouble, boolean done) {
        String where = backends.current().map(RuleBackend::name).orElse("none");
        status = new RulesStatus(where, done ? trouble : "not in place: " + trouble);
        String kind = trouble.replaceAll("\\d+", "0"); // messages may have the number of a process
        if (kind.equals(reported)) {
            return;
        }
        if (trouble.isEmpty()) {
            LOG.info("Rules of this host are in place again");
        } else {
            LOG.warn("Rules of this host{}: {}", done ? "" : " are not in place", trouble);
        }
        reported = kind;
    }

    /** Stops; the rules stay. Waits for a short time for a change that has begun. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.debug("A change of the host's rules has not ended in {}", PATIENCE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        backends.close();
    }

    /**
     * Changing facts that the rules depend on, beside the configuration. Immutable.
     *
     * @param exposures the addresses of the containers' bridge
     * @param owned the networks that this node owns
     * @param joined whether other bridges are joined to the containers'
     */
    public record Facts(List<Exposure> exposures, List<Cidr> owned, boolean joined) {
        public Facts {
            exposures = List.copyOf(exposures);
            owned = List.copyOf(owned);
        }
    }
}
