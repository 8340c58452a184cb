package io.fastdp.firewall.iptables;

import com.google.common.collect.Maps;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.nft.NftExpression;
import io.fastdp.netlink.nft.NftRule;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A read-only copy of all tables of one iptables flavour, with the packet counters of their rules. Other modules read
 * the host's iptables through this class. A rule is the list of its command-line arguments, without the chain name.
 * Immutable.
 */
public final class IptablesSnapshot {
    /** The chain in which kube-proxy matches services, and rejects connections to those without endpoints. */
    public static final String KUBE_SERVICES = IptablesPlan.SERVICES;

    /** A rule as {@code iptables-save -c} prints it, after its packet and byte counters. */
    private static final Pattern COUNTED = Pattern.compile("(?m)^\\[(\\d{1,18}):\\d+\\] (-A .*)$");

    private static final Pattern DROP_POLICY = Pattern.compile("(?m)^:(\\S+) DROP \\[(\\d{1,18}):\\d+\\]$");

    private static final Pattern REFUSING = Pattern.compile(" -j (DROP|REJECT( --reject-with \\S+)?)$");

    private final IptablesTables tables;
    private final Map<String, Long> packets = new HashMap<>();

    private IptablesSnapshot(String listing) {
        this.tables = IptablesTables.parse(COUNTED.matcher(listing).replaceAll("$2"));
        COUNTED.matcher(listing).results().forEach(rule -> {
            List<String> words = IptablesSyntax.split(rule.group(2));
            if (words.size() > 2) {
                packets.merge(
                        ruleText(words.get(1), words.subList(2, words.size())), Long.valueOf(rule.group(1)), Long::sum);
            }
        });
        DROP_POLICY
                .matcher(listing)
                .results()
                .forEach(chain ->
                        packets.merge(dropPolicyText(chain.group(1)), Long.valueOf(chain.group(2)), Long::sum));
    }

    /** Parses the output of {@code iptables-save}, with or without counters. */
    public static IptablesSnapshot parse(String listing) {
        return new IptablesSnapshot(listing);
    }

    /** Whether the calling thread's network namespace has tables of iptables-legacy. */
    public static boolean hasLegacyTables(IpVersion version) throws IOException {
        return !Iptables.legacyTablesInUse(version).isEmpty();
    }

    /** Runs {@code iptables-legacy-save} or its IPv6 variant. Returns empty if there are no such tables, or it cannot list them. */
    public static Optional<IptablesSnapshot> readLegacy(IpVersion version) throws IOException {
        return hasLegacyTables(version) ? read(Flavour.LEGACY, version) : Optional.empty();
    }

    /** Runs {@code iptables-nft-save} or its IPv6 variant. Returns empty if the host does not have it. */
    public static Optional<IptablesSnapshot> readNft(IpVersion version) throws IOException {
        return read(Flavour.NFT, version);
    }

    private static Optional<IptablesSnapshot> read(Flavour flavour, IpVersion version) throws IOException {
        Optional<Iptables> programs = Iptables.find(flavour, version);
        try {
            return programs.isPresent() ? Optional.of(parse(programs.get().saveWithCounters())) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty(); // the kernel does not support this flavour
        }
    }

    /** Decodes an xtables {@code match} expression, as iptables-nft stores it in the kernel, into arguments. */
    public static List<String> decode(NftExpression match, IpVersion version) {
        return IptablesNftDecoder.words(new NftRule(List.of(match), ""), version);
    }

    /** Formats a rule as {@code iptables -S} prints it. */
    public static String ruleText(String chain, List<String> rule) {
        return "-A " + chain + " " + IptablesSyntax.line(rule);
    }

    /** Formats the DROP policy of a chain as {@code iptables -S} prints it. */
    public static String dropPolicyText(String chain) {
        return "-P " + chain + " DROP";
    }

    public boolean hasChain(String table, String chain) {
        return tables.chain(table, chain).isPresent();
    }

    /** Returns the rules of a chain in order, or none if the chain does not exist. */
    public List<List<String>> rules(String table, String chain) {
        return tables.rules(table, chain);
    }

    public boolean hasDropPolicy(String table, String chain) {
        return tables.hasDropPolicy(table, chain);
    }

    /**
     * Returns the packet counter of a rule, or empty if there is no such rule or the listing had no counters.
     *
     * @param text the result of {@link #ruleText} or {@link #dropPolicyText}
     */
    public Optional<Long> packets(String text) {
        return Optional.ofNullable(packets.get(text));
    }

    /** Returns the packet counters of the rules and policies that drop or reject, by their texts. */
    public Map<String, Long> refusals() {
        return Map.copyOf(Maps.filterKeys(
                packets,
                text -> text.startsWith("-P ") || REFUSING.matcher(text).find()));
    }
}
