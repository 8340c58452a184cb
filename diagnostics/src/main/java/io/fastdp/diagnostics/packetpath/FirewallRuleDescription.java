package io.fastdp.diagnostics.packetpath;

import io.fastdp.base.process.HostProgram;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.Ruleset.Chain;
import io.fastdp.netlink.nft.Ruleset.Rule;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Describes a firewall rule for the operator: which software owns it, where it is and what it says. Immutable.
 *
 * @param program the owner as guessed from table and chain names, such as {@code firewalld} or {@code Docker};
 *     otherwise the tool that writes such rules
 * @param place the table and chain; blank if the rule's text names its chain
 * @param rule the rule's text
 */
public record FirewallRuleDescription(String program, String place, String rule) {
    public static final String IPTABLES = "iptables";
    public static final String NFTABLES = "nftables";
    static final String TRAFFIC_CONTROL = "tc";

    private static final Pattern COUNTER = Pattern.compile("counter packets \\d+ bytes \\d+ ?");
    private static final List<String> TABLES = List.of("filter", "nat", "mangle", "raw", "security");

    /** The owners of rules, keyed by the name prefix of their tables or chains. */
    private static final Map<String, String> PROGRAMS = Map.ofEntries(
            Map.entry("firewalld", "firewalld"),
            Map.entry("ufw", "ufw"),
            Map.entry("docker", "Docker"),
            Map.entry("kube", "kube-proxy"),
            Map.entry("cali", "Calico"),
            Map.entry("cilium", "Cilium"),
            Map.entry("ts-", "Tailscale"),
            Map.entry("libvirt", "libvirt"),
            Map.entry("f2b", "fail2ban"),
            Map.entry("crowdsec", "CrowdSec"),
            Map.entry("fastdp", "fastdp"));

    static FirewallRuleDescription of(Chain chain, Optional<Rule> rule) {
        String place = "table " + chain.table() + ", chain " + chain.name();
        boolean ofIptables =
                (chain.table().family() == NftFamily.IP || chain.table().family() == NftFamily.IP6)
                        && TABLES.contains(chain.table().name())
                        && chain.name().equals(chain.name().toUpperCase(Locale.ROOT));
        String program = program(chain.table().name(), chain.name()).orElse(ofIptables ? IPTABLES : NFTABLES);
        return new FirewallRuleDescription(
                program,
                place,
                rule.isEmpty() ? "policy drop" : text(chain, rule.get().handle()));
    }

    static FirewallRuleDescription ofIptables(String rule) {
        String[] words = rule.split(" ", -1);
        return new FirewallRuleDescription(
                program("", words.length > 1 ? words[1] : "").orElse(IPTABLES), "", rule);
    }

    /** Returns the rule's location and text. */
    public String text() {
        return place.isEmpty() ? rule : place + ": " + rule;
    }

    private static Optional<String> program(String table, String chain) {
        return PROGRAMS.entrySet().stream()
                .filter(each -> table.startsWith(each.getKey())
                        || chain.toLowerCase(Locale.ROOT).startsWith(each.getKey()))
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Returns the rule as {@code nft} prints it, or its handle if that program is not installed. */
    private static String text(Chain chain, long handle) {
        String number = "rule with handle " + handle;
        Optional<HostProgram> nft = HostProgram.find("nft");
        if (nft.isEmpty()) {
            return number;
        }
        Pattern line = Pattern.compile("(?m)^\\s*(.*) # handle " + handle + "$");
        TableName table = chain.table();
        try {
            String listing = nft.get()
                    .run("", "-a", "list", "chain", table.family().toString(), table.name(), chain.name())
                    .output();
            Matcher rule = line.matcher(listing);
            return rule.find() ? COUNTER.matcher(rule.group(1)).replaceAll("") : number;
        } catch (IOException e) {
            return number;
        }
    }
}
