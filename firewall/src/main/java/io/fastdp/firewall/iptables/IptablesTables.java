package io.fastdp.firewall.iptables;

import io.fastdp.firewall.backend.HostRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The parsed tables, chains and rules of one iptables flavour. Immutable once read. */
public final class IptablesTables {
    private final Map<String, Map<String, Chain>> tables;
    private final boolean hasHandles;

    /** The chains are keyed by table name and chain name. */
    IptablesTables(Map<String, Map<String, Chain>> tables, boolean hasHandles) {
        this.tables = tables;
        this.hasHandles = hasHandles;
    }

    /**
     * A chain and its rules.
     *
     * @param policy the chain's policy, or {@code -} if it has none
     * @param rules the arguments of each rule, without the chain name
     * @param handles the kernel's handles of the rules; empty if the rules were parsed from text
     */
    record Chain(String policy, List<List<String>> rules, List<Long> handles) {
        Chain(String policy) {
            this(policy, new ArrayList<>(), new ArrayList<>());
        }
    }

    /** Parses the output of {@code iptables-save}. Invalid lines are skipped, as they cannot be rules of the agent. */
    public static IptablesTables parse(String text) {
        IptablesTables parsed = new IptablesTables(new HashMap<>(), /* hasHandles= */ false);
        Map<String, Chain> table = new HashMap<>();
        for (String line : text.lines().toList()) {
            if (line.startsWith("*")) {
                table = parsed.tables.computeIfAbsent(line.substring(1).strip(), name -> new LinkedHashMap<>());
            } else if (line.startsWith(":")) {
                String[] words = line.substring(1).split(" ", -1);
                table.put(words[0], new Chain(words.length > 1 ? words[1] : "-"));
            } else if (line.startsWith("-A ")) {
                List<String> words = IptablesSyntax.split(line);
                if (words.size() > 2) {
                    table.computeIfAbsent(words.get(1), name -> new Chain("-"))
                            .rules()
                            .add(words.subList(2, words.size()));
                }
            }
        }
        return parsed;
    }

    /** The names of a table's chains. */
    Stream<String> chains(String table) {
        return tables.getOrDefault(table, Map.of()).keySet().stream();
    }

    Optional<Chain> chain(String table, String chain) {
        return Optional.ofNullable(tables.getOrDefault(table, Map.of()).get(chain));
    }

    /** The chain's rules; empty if it does not exist. */
    public List<List<String>> rules(String table, String chain) {
        return chain(table, chain).map(Chain::rules).orElse(List.of());
    }

    /** Returns whether the kernel's rule handles are known. */
    boolean hasHandles() {
        return hasHandles;
    }

    /** Returns the kernel's handle of the rule at this index of a chain. */
    long handle(String table, String chain, int index) {
        return chain(table, chain).orElseThrow().handles().get(index);
    }

    /** The number of rules. */
    public int count() {
        return tables.values().stream()
                .flatMap(table -> table.values().stream())
                .mapToInt(chain -> chain.rules().size())
                .sum();
    }

    /** Whether forwarded packets are dropped unless a rule accepts them. */
    public boolean dropsForwarded() {
        return hasDropPolicy("filter", "FORWARD");
    }

    boolean hasDropPolicy(String table, String chain) {
        return chain(table, chain).map(Chain::policy).equals(Optional.of("DROP"));
    }

    /** Whether packets to containers pass the policy controller's chains. */
    public boolean jumpsToPolicyChains() {
        return rules("filter", "FORWARD").stream().anyMatch(rule -> IptablesSyntax.jumpsTo(rule, HostRules.POLICY));
    }

    /** Whether the policy controller has rules in these tables. */
    public boolean hasPolicyRules() {
        return !rules("filter", HostRules.POLICY).isEmpty();
    }
}
