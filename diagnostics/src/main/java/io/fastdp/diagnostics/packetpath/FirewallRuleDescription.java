package io.fastdp.diagnostics.packetpath;

import com.google.common.collect.Lists;
import io.fastdp.base.process.HostProgram;
import io.fastdp.firewall.iptables.IptablesSnapshot;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.PlacedRule;
import io.fastdp.netlink.nft.Ruleset.Chain;
import io.fastdp.netlink.nft.Ruleset.Rule;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.util.ArrayList;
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
                isOfIptables(chain.table()) && chain.name().equals(chain.name().toUpperCase(Locale.ROOT));
        String program = program(chain.table().name(), chain.name()).orElse(ofIptables ? IPTABLES : NFTABLES);
        return new FirewallRuleDescription(
                program,
                place,
                rule.map(Rule::handle)
                        .map(handle -> text(chain.table(), chain.name(), handle).orElse("rule with handle " + handle))
                        .orElse("policy drop"));
    }

    /**
     * Describes a rule of the calling thread's network namespace as the program that wrote it prints it, with its comment.
     *
     * @param handle 0 for the chain's policy
     */
    public static String lookUp(NetlinkKernel kernel, TableName table, String chain, long handle) throws IOException {
        String place = "table " + table + ", chain " + chain + ": ";
        if (handle == 0) {
            return place + "policy drop";
        }
        List<PlacedRule> rules = new ArrayList<>();
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            nft.eachRule(table, rule -> {
                if (rule.chain().equals(chain)) {
                    rules.add(rule);
                }
            });
        }
        int index = Lists.transform(rules, PlacedRule::handle).indexOf(handle);
        if (index < 0) {
            return place + "a rule that has since been deleted";
        }
        if (isOfIptables(table)) {
            List<List<String>> listed = IptablesSnapshot.readNft(IpVersion.of(table.family() == NftFamily.IP6))
                    .map(all -> all.rules(table.name(), chain))
                    .orElse(List.of());
            if (listed.size() == rules.size()) {
                return "table " + table + ": " + IptablesSnapshot.ruleText(chain, listed.get(index));
            }
        }
        String comment = rules.get(index).rule().comment();
        return place
                + text(table, chain, handle)
                        .orElse("rule number " + (index + 1) + (comment.isEmpty() ? "" : " (" + comment + ")"));
    }

    private static boolean isOfIptables(TableName table) {
        return (table.family() == NftFamily.IP || table.family() == NftFamily.IP6) && TABLES.contains(table.name());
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

    /** Returns the rule as {@code nft} prints it, or empty if that program is not installed. */
    private static Optional<String> text(TableName table, String chain, long handle) {
        Optional<HostProgram> nft = HostProgram.find("nft");
        if (nft.isEmpty()) {
            return Optional.empty();
        }
        Pattern line = Pattern.compile("(?m)^\\s*(.*) # handle " + handle + "$");

        try {
            String listing = nft.get()
                    .run("", "-a", "list", "chain", table.family().toString(), table.name(), chain)
                    .output();
            Matcher rule = line.matcher(listing);
            return rule.find() ? Optional.of(COUNTER.matcher(rule.group(1)).replaceAll("")) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
