package io.fastdp.firewall.iptables;

import com.google.common.collect.Comparators;
import io.fastdp.base.retry.Backoff;
import io.fastdp.firewall.backend.FilterMatch;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.RuleBackend;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the rules in the host's iptables, in the chains that Weave Net uses. It thereby adopts rules that Weave Net
 * left, and Weave Net's policy controller and kube-proxy find the rules where they expect them. Each check reads the
 * tables and writes only the differences.
 */
public final class IptablesBackend implements RuleBackend {
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(2);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(3);
    /** The interval between checks is this many times the duration of a read, which limits the cost of large tables. */
    private static final int INTERVAL_PER_READ_TIME = 40;

    /** How often a change is repeated without backoff, since several programs may flush the tables in turn. */
    private static final int REPEATS_BEFORE_BACKOFF = 4;

    private static final Duration MAX_BACKOFF = Duration.ofHours(1);

    private static final Logger LOG = LoggerFactory.getLogger(IptablesBackend.class);

    private final Iptables tables;
    private final Optional<IpSet> set;
    private final Set<FilterRule> known;
    private final Supplier<Duration> clock;
    private @Nullable HostRules last;
    private boolean warnedOfMissingIpset;
    private Duration cost = Duration.ZERO;
    /** The generation of the tables when all rules were correct. */
    private OptionalInt settled = OptionalInt.empty();
    /** The last change since all rules were correct, how often it was repeated, and when it may be retried. */
    private String written = "";

    private int repeats;
    private Duration nextTry = Duration.ZERO;

    public IptablesBackend(Iptables tables, Optional<IpSet> set, Set<FilterRule> known, Supplier<Duration> clock) {
        this.tables = tables;
        this.set = set;
        this.known = Set.copyOf(known);
        this.clock = clock;
    }

    @Override
    public String name() {
        return tables.flavour().text();
    }

    @Override
    public Outcome converge(HostRules requested) throws IOException {
        HostRules wanted = supportedSubset(requested);
        Duration start = clock.get();
        OptionalInt generation = tables.generation(); // read first, so that later changes are noticed by the next check
        boolean isNew = !requested.equals(last);
        last = null; // null until all is written
        if (wanted.owned().isPresent() && set.isPresent()) {
            set.get()
                    .converge(
                            wanted.owned().get()); // the rules do not show whether another program has emptied the set
        }
        if (!isNew && generation.isPresent() && generation.equals(settled)) {
            last = requested;
            return Outcome.SAME;
        }
        IptablesTables found = tables.read();
        IptablesPlan plan = IptablesPlan.install(wanted, known, found);
        cost = clock.get().minus(start);
        if (plan.isEmpty()) {
            written = "";
            settled = generation;
        } else {
            checkBackoff(plan.input());
            tables.change(plan);
            recordWrite(plan.input());
        }
        if (wanted.owned().isEmpty() && set.isPresent()) {
            set.get().remove();
        }
        last = requested;
        if (plan.isEmpty()) {
            return Outcome.SAME;
        }
        return found.chain("mangle", IptablesPlan.CANARY).isPresent() ? Outcome.CHANGED : Outcome.FLUSHED;
    }

    /**
     * Applies exponential backoff to a change that keeps being repeated, since rules that are not found after they were
     * written would pile up.
     *
     * @throws IOException if it is too early for the next attempt
     */
    private void checkBackoff(String input) throws IOException {
        if (input.equals(written)
                && repeats >= REPEATS_BEFORE_BACKOFF
                && clock.get().compareTo(nextTry) < 0) {
            throw new IOException(
                    "rules that were written to " + name() + " are not found there: another program removes"
                            + " them at once, or this version of iptables writes them in a form that the agent does not know");
        }
    }

    private void recordWrite(String input) {
        repeats = !input.isEmpty() && input.equals(written) ? repeats + 1 : 0;
        written = input;
        nextTry = clock.get().plus(new Backoff(MAX_INTERVAL, MAX_BACKOFF).delay(repeats));
    }

    private HostRules supportedSubset(HostRules wanted) {
        if (wanted.owned().isEmpty() || set.isPresent()) {
            return wanted;
        }
        if (!warnedOfMissingIpset) {
            warnedOfMissingIpset = true;
            LOG.warn("--no-masq-local has no effect: this host has no ipset program; install the package ipset");
        }
        List<FilterRule> nat = wanted.nat().stream()
                .filter(rule -> !rule.matches().contains(new FilterMatch.OwnedDestination()))
                .toList();
        return new HostRules(
                wanted.input(), wanted.forward(), wanted.expose(), wanted.bridged(), nat, Optional.empty());
    }

    @Override
    public boolean remove() throws IOException {
        last = null;
        IptablesPlan plan = IptablesPlan.uninstall(known, tables.read());
        if (!plan.isEmpty()) {
            tables.change(plan);
        }
        boolean hadSet = set.isPresent() && set.get().remove();
        return hadSet || !plan.isEmpty();
    }

    @Override
    public Duration interval() {
        return Comparators.max(MIN_INTERVAL, Comparators.min(MAX_INTERVAL, cost.multipliedBy(INTERVAL_PER_READ_TIME)));
    }
}
