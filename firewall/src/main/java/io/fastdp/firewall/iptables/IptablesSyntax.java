package io.fastdp.firewall.iptables;

import io.fastdp.firewall.backend.FilterMatch;
import io.fastdp.firewall.backend.FilterMatch.ConnectionState;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.table.PacketChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Converts rules to iptables command-line arguments, and parses and formats lines of {@code iptables-save}. Pure. */
public final class IptablesSyntax {
    private final List<String> words = new ArrayList<>();

    private IptablesSyntax() {}

    /** Returns the arguments of a rule, without the chain name. */
    public static List<String> words(FilterRule rule) {
        IptablesSyntax text = new IptablesSyntax();
        rule.matches().forEach(text::match);
        if (!rule.comment().isEmpty()) {
            text.add("-m", "comment", "--comment", rule.comment());
        }
        text.target(rule.verdict());
        return List.copyOf(text.words);
    }

    private void target(FilterRule.Verdict verdict) {
        switch (verdict.kind()) {
            case JUMP -> add("-j", verdict.chain());
            case LOG ->
                add("-j", "NFLOG", "--nflog-group", Integer.toString(PacketChannel.BLOCKED_CONNECTIONS.number()));
            case ACCEPT, DROP, RETURN, MASQUERADE -> add("-j", verdict.kind().name());
        }
    }

    private void add(String... more) {
        words.addAll(List.of(more));
    }

    private void add(boolean is, String... more) {
        if (!is) {
            words.add("!");
        }
        add(more);
    }

    private void match(FilterMatch match) {
        switch (match) {
            case FilterMatch.Device device -> add(device.is(), device.incoming() ? "-i" : "-o", device.name());
            case FilterMatch.Network network ->
                add(
                        network.is(),
                        network.source() ? "-s" : "-d",
                        network.network().toString());
            case FilterMatch.Port port -> {
                String name = port.protocol().name().toLowerCase(Locale.ROOT);
                add("-p", name, "-m", name, "--dport", Integer.toString(port.port()));
            }
            case FilterMatch.NonLocalSource _ -> add("-m", "addrtype", "!", "--src-type", "LOCAL");
            case FilterMatch.Conntrack conntrack -> connection(conntrack.state(), conntrack.is());
            case FilterMatch.OwnedDestination _ -> add("-m", "set", "--match-set", HostRules.OWNED, "dst");
            case FilterMatch.Bridged _ -> add("-m", "physdev", "--physdev-is-bridged");
        }
    }

    private void connection(ConnectionState state, boolean is) {
        if (state == ConnectionState.NEW) {
            add("-m", "state");
            add(is, "--state", "NEW");
        } else {
            add("-m", "conntrack");
            add(is, "--ctstate", state == ConnectionState.DNAT ? "DNAT" : "RELATED,ESTABLISHED");
        }
    }

    /**
     * Returns a canonical form of a rule. Versions of iptables differ in the order of options and in the modules they
     * name.
     */
    public static List<String> canonical(List<String> rule) {
        List<String> options = new ArrayList<>();
        StringBuilder option = new StringBuilder();
        for (String word : rule) {
            boolean negated = option.toString().equals("!");
            if (!negated && (word.equals("!") || word.startsWith("-"))) {
                addOption(option, options);
                option.setLength(0);
            }
            option.append(option.isEmpty() ? "" : " ").append(word);
        }
        addOption(option, options);
        Collections.sort(options);
        return options;
    }

    /** Returns the canonical form of each of the agent's rules. */
    public static Set<List<String>> canonical(Set<FilterRule> rules) {
        return rules.stream().map(rule -> canonical(words(rule))).collect(Collectors.toUnmodifiableSet());
    }

    private static void addOption(StringBuilder option, List<String> options) {
        String text = option.toString();
        if (!text.isEmpty() && !text.startsWith("-m ")) {
            options.add(text.replace("--state ", "--ctstate ")); // the name in an older module
        }
    }

    /** Whether a rule jumps to a chain whose name has this prefix. */
    static boolean jumpsTo(List<String> rule, String chain) {
        for (int i = 1; i < rule.size(); i++) {
            boolean isTarget = rule.get(i - 1).equals("-j") || rule.get(i - 1).equals("-g");
            if (isTarget && rule.get(i).startsWith(chain)) {
                return true;
            }
        }
        return false;
    }

    /** Joins arguments into a line for {@code iptables-restore}, quoting them where necessary. */
    public static String line(List<String> words) {
        StringBuilder line = new StringBuilder();
        for (String word : words) {
            line.append(line.isEmpty() ? "" : " ");
            if (word.chars().allMatch(c -> Character.isLetterOrDigit(c) || "-_./:,!".indexOf(c) >= 0)) {
                line.append(word);
            } else {
                line.append('"')
                        .append(word.replace("\\", "\\\\").replace("\"", "\\\""))
                        .append('"');
            }
        }
        return line.toString();
    }

    /** Splits a line of {@code iptables-save} into arguments. */
    static List<String> split(String line) {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        boolean quoted = false;
        boolean inWord = false;
        for (int i = 0; i < line.length(); i++) {
            char c = line.charAt(i);
            if (c == '\\' && quoted && i + 1 < line.length()) {
                i++;
                word.append(line.charAt(i));
            } else if (c == '"') {
                quoted = !quoted;
                inWord = true;
            } else if (c == ' ' && !quoted) {
                if (inWord) {
                    words.add(word.toString());
                }
                word.setLength(0);
                inWord = false;
            } else {
                word.append(c);
                inWord = true;
            }
        }
        if (inWord) {
            words.add(word.toString());
        }
        return words;
    }
}
