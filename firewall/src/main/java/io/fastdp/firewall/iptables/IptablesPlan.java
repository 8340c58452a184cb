package io.fastdp.firewall.iptables;

import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.FilterRule.Verdict;
import io.fastdp.firewall.backend.HostRules;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Computes the changes that turn the host's current iptables rules into the desired ones. The plan is empty if they
 * already agree. Rules of other programs and the counters of unchanged rules are preserved. Pure.
 */
public final class IptablesPlan {
    /** A chain without rules; if it is missing, another program has flushed the table. */
    public static final String CANARY = "WEAVE-CANARY";

    /** The chain in which kube-proxy rejects connections to services without endpoints. */
    static final String SERVICES = "KUBE-SERVICES";

    /** Weave Net's chains for encryption, and the mark of packets that it encrypts. */
    private static final String ENCRYPTION = "WEAVE-IPSEC-";

    private static final String ENCRYPTED_MARK = "0x20000/0x20000";
    private static final FilterRule TO_NAT = FilterRule.of(Verdict.jump(HostRules.NAT));

    private final IptablesTables found;
    private final StringBuilder input = new StringBuilder();
    private final List<Removal> removals = new ArrayList<>();

    /** The name of the table that is being planned. */
    private String table = "";

    /** The lines of that table. */
    private final List<String> lines = new ArrayList<>();

    private IptablesPlan(IptablesTables found) {
        this.found = found;
    }

    /** What a removal deletes. */
    enum Scope {
        RULE,
        /** All rules of a chain. */
        RULES,
        /** A chain without rules. */
        CHAIN
    }

    /**
     * A deletion that is made over netlink.
     *
     * @param handle the kernel's handle of the rule
     */
    record Removal(Scope scope, String table, String chain, long handle) {}

    /** Returns the input for {@code iptables-restore --noflush}. */
    String input() {
        return input.toString();
    }

    /**
     * Returns the deletions to make after the input, in order. If rule handles are unknown, the input contains them
     * instead.
     */
    List<Removal> removals() {
        return List.copyOf(removals);
    }

    public boolean isEmpty() {
        return input.isEmpty() && removals.isEmpty();
    }

    /**
     * Plans the changes that install the desired rules.
     *
     * @param known the rules in shared chains that may be the agent's
     */
    static IptablesPlan install(HostRules wanted, Set<FilterRule> known, IptablesTables found) {
        IptablesPlan plan = new IptablesPlan(found);
        Set<List<String>> ours = IptablesSyntax.canonical(known);
        plan.table("filter", () -> {
            plan.policyChains(wanted);
            wanted.expose().ifPresent(rules -> plan.chain(HostRules.EXPOSE, rules));
            plan.forward(wanted.forward(), ours);
            plan.input(wanted.input(), ours);
            if (wanted.expose().isEmpty()) {
                plan.dropChain(HostRules.EXPOSE);
            }
            plan.encryption();
            plan.canary();
        });
        plan.table("nat", () -> {
            plan.chain(HostRules.NAT, wanted.nat());
            plan.ordered("POSTROUTING", wanted.bridged(), ours, i -> "-I POSTROUTING " + (i + 1));
            plan.ordered(
                    "POSTROUTING", List.of(TO_NAT), IptablesSyntax.canonical(Set.of(TO_NAT)), i -> "-A POSTROUTING");
            plan.canary();
        });
        plan.table("mangle", () -> {
            plan.encryption();
            plan.canary();
        });
        return plan;
    }

    /** Plans the removal of all rules of the agent. */
    static IptablesPlan uninstall(Set<FilterRule> known, IptablesTables found) {
        IptablesPlan plan = new IptablesPlan(found);
        Set<List<String>> ours = IptablesSyntax.canonical(known);
        plan.table("filter", () -> {
            plan.remove("FORWARD", ours);
            plan.input(List.of(), ours);
            plan.dropChain(HostRules.EXPOSE);
            plan.encryption();
            plan.dropChain(CANARY);
        });
        plan.table("nat", () -> {
            plan.remove("POSTROUTING", ours);
            plan.remove("POSTROUTING", IptablesSyntax.canonical(Set.of(TO_NAT)));
            plan.dropChain(HostRules.NAT);
            plan.dropChain(CANARY);
        });
        plan.table("mangle", () -> {
            plan.encryption();
            plan.dropChain(CANARY);
        });
        return plan;
    }

    /** Plans the removal of the policy controller's chains and of the jumps to them. */
    public static IptablesPlan withoutPolicy(IptablesTables found) {
        IptablesPlan plan = new IptablesPlan(found);
        plan.table(
                "filter",
                () -> plan.dropAll(HostRules.POLICY, (chain, rule) -> IptablesSyntax.jumpsTo(rule, HostRules.POLICY)));
        return plan;
    }

    private void table(String name, Runnable content) {
        table = name;
        lines.clear();
        content.run();
        if (!lines.isEmpty()) {
            input.append('*').append(name).append('\n');
            lines.forEach(line -> input.append(line).append('\n'));
            input.append("COMMIT\n");
        }
    }

    private static List<String> canonical(FilterRule rule) {
        return IptablesSyntax.canonical(IptablesSyntax.words(rule));
    }

    /**
     * Creates missing chains of the policy controller, as a jump needs them; the controller fills them. Fails if they
     * were created in the meantime, instead of emptying them.
     */
    private void policyChains(HostRules wanted) {
        wanted.forward().stream()
                .map(rule -> rule.verdict().chain())
                .filter(Set.of(HostRules.POLICY, HostRules.POLICY_EGRESS)::contains)
                .filter(chain -> found.chain(table, chain).isEmpty())
                .forEach(chain -> lines.add("-N " + chain));
    }

    /** Replaces a chain of the agent if it differs. The lines flush and refill it within the table's atomic update. */
    private void chain(String chain, List<FilterRule> rules) {
        List<List<String>> there = found.rules(table, chain).stream()
                .map(IptablesSyntax::canonical)
                .toList();
        if (found.chain(table, chain).isEmpty()
                || !there.equals(rules.stream().map(IptablesPlan::canonical).toList())) {
            lines.add(":" + chain + " - [0:0]");
            rules.forEach(rule -> lines.add("-A " + chain + " " + IptablesSyntax.line(IptablesSyntax.words(rule))));
        }
    }

    private void dropChain(String chain) {
        if (found.chain(table, chain).isPresent()) {
            drop(List.of(chain));
        }
    }

    /** Deletes chains, which may jump to each other. */
    private void drop(List<String> chains) {
        if (found.hasHandles()) {
            chains.forEach(chain -> removals.add(new Removal(Scope.RULES, table, chain, 0)));
            chains.forEach(chain -> removals.add(new Removal(Scope.CHAIN, table, chain, 0)));
        } else {
            chains.forEach(chain -> lines.add("-F " + chain));
            chains.forEach(chain -> lines.add("-X " + chain));
        }
    }

    /** Deletes the rules of a chain that match the predicate. */
    private void delete(String chain, Predicate<List<String>> which) {
        List<List<String>> rules = found.rules(table, chain);
        for (int i = 0; i < rules.size(); i++) {
            if (which.test(rules.get(i))) {
                if (found.hasHandles()) {
                    removals.add(new Removal(Scope.RULE, table, chain, found.handle(table, chain, i)));
                } else {
                    lines.add("-D " + chain + " " + IptablesSyntax.line(rules.get(i)));
                }
            }
        }
    }

    /**
     * Removes Weave Net's rules that drop packets without its encryption mark, since the agent does not set that mark.
     */
    private void encryption() {
        dropAll(
                ENCRYPTION,
                // Calico uses the same mark, in chains of its own.
                (chain, rule) -> (chain.equals("OUTPUT") && rule.contains(ENCRYPTED_MARK))
                        || rule.stream().anyMatch(word -> word.startsWith(ENCRYPTION)));
    }

    /** Deletes the chains whose name has a prefix, and the rules of other chains that belong to them. */
    private void dropAll(String prefix, BiPredicate<String, List<String>> belongs) {
        found.chains(table)
                .filter(chain -> !chain.startsWith(prefix))
                .forEach(chain -> delete(chain, rule -> belongs.test(chain, rule)));
        drop(found.chains(table).filter(chain -> chain.startsWith(prefix)).toList());
    }

    private void canary() {
        if (found.chain(table, CANARY).isEmpty()) {
            lines.add(":" + CANARY + " - [0:0]");
        }
    }

    /**
     * Inserts the agent's FORWARD rules before those of other programs. Only traffic that leaves the container network
     * passes kube-proxy's rules first, which reject connections to services without endpoints. Such connections would
     * otherwise hang.
     */
    private void forward(List<FilterRule> wanted, Set<List<String>> ours) {
        List<FilterRule> first =
                wanted.stream().takeWhile(rule -> !rule.matchesOutbound()).toList();
        Set<List<String>> last = IptablesSyntax.canonical(Set.copyOf(wanted.subList(first.size(), wanted.size())));
        int passed = 0;
        int behind = 0;
        boolean isLastFound = false;
        boolean isTooEarly = false;
        for (List<String> rule : found.rules(table, "FORWARD")) {
            List<String> normal = IptablesSyntax.canonical(rule);
            if (ours.contains(normal)) {
                isLastFound |= last.contains(normal);
                passed += found.hasHandles() ? 1 : 0; // it is deleted only after the new rules are inserted
                continue;
            }
            passed++;
            if (IptablesSyntax.jumpsTo(rule, "DROP") || IptablesSyntax.jumpsTo(rule, "REJECT")) {
                break; // this rule may match container traffic, too
            }
            if (IptablesSyntax.jumpsTo(rule, SERVICES)) {
                behind = passed;
                isTooEarly |= isLastFound;
            }
        }
        int skipped = behind;
        IntFunction<String> where = i -> "-I FORWARD " + (i + 1 + (i < first.size() ? 0 : skipped));
        if (isTooEarly || !isInstalled("FORWARD", wanted, ours)) {
            remove("FORWARD", ours);
            insert(wanted, where);
        } else {
            removeDuplicates("FORWARD", ours);
        }
    }

    /**
     * Replaces the agent's rules in a shared chain if one is missing or their order is wrong.
     *
     * @param where returns the start of the line that inserts the rule with the given index
     */
    private void ordered(String chain, List<FilterRule> wanted, Set<List<String>> ours, IntFunction<String> where) {
        if (!isInstalled(chain, wanted, ours)) {
            remove(chain, ours);
            insert(wanted, where);
        } else {
            removeDuplicates(chain, ours);
        }
    }

    /**
     * Returns whether a shared chain has these rules in order, and no other rule of the agent. Duplicates are ignored
     * if they can be deleted by handle.
     */
    private boolean isInstalled(String chain, List<FilterRule> wanted, Set<List<String>> ours) {
        Stream<List<String>> there = found.rules(table, chain).stream()
                .map(IptablesSyntax::canonical)
                .filter(ours::contains);
        return (found.hasHandles() ? there.distinct() : there)
                .toList()
                .equals(wanted.stream().map(IptablesPlan::canonical).toList());
    }

    /** Deletes all but the first copy of each rule of the agent. */
    private void removeDuplicates(String chain, Set<List<String>> ours) {
        Set<List<String>> seen = new HashSet<>();
        delete(chain, rule -> {
            List<String> normal = IptablesSyntax.canonical(rule);
            return ours.contains(normal) && !seen.add(normal);
        });
    }

    private void remove(String chain, Set<List<String>> ours) {
        delete(chain, rule -> ours.contains(IptablesSyntax.canonical(rule)));
    }

    private void insert(List<FilterRule> rules, IntFunction<String> where) {
        for (int i = 0; i < rules.size(); i++) {
            lines.add(where.apply(i) + " " + IptablesSyntax.line(IptablesSyntax.words(rules.get(i))));
        }
    }

    /** Appends missing INPUT rules after those of other programs, and deletes the agent's obsolete ones. */
    private void input(List<FilterRule> wanted, Set<List<String>> ours) {
        List<List<String>> missing =
                new ArrayList<>(wanted.stream().map(IptablesPlan::canonical).toList());
        delete("INPUT", rule -> {
            List<String> normal = IptablesSyntax.canonical(rule);
            boolean isMarked = rule.contains(HostRules.CONTROL_PORT_COMMENT) || rule.contains(HostRules.DNS_COMMENT);
            return !missing.remove(normal) && (isMarked || ours.contains(normal));
        });
        for (FilterRule rule : wanted) {
            if (missing.remove(canonical(rule))) {
                lines.add("-A INPUT " + IptablesSyntax.line(IptablesSyntax.words(rule)));
            }
        }
    }
}
