package io.fastdp.controller.ports;

import com.google.common.collect.Lists;
import io.fastdp.controller.ports.PortRules.Rule;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.netlink.IpVersion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link PortRules} in the table {@code mangle} of iptables-legacy, for a kernel without nftables. That table
 * precedes source NAT, and the host's own filter cannot accept a packet before it. Not thread-safe; blocks on iptables.
 */
final class IptablesPortChains {
    private static final String PREFIX = "FASTDP-PORTS-";
    private static final String TABLE = "mangle";
    private static final Logger LOG = LoggerFactory.getLogger(IptablesPortChains.class);

    private final Iptables iptables;
    private final IpVersion version;
    private List<String> written = List.of();

    /** The lines that iptables printed after the last write. They differ from the written ones in their spelling. */
    private List<String> printed = List.of();

    private IptablesPortChains(Iptables iptables, IpVersion version) {
        this.iptables = iptables;
        this.version = version;
    }

    static Optional<IptablesPortChains> find(IpVersion version) throws IOException {
        return Iptables.find(Iptables.Flavour.LEGACY, version).map(it -> new IptablesPortChains(it, version));
    }

    void apply(PortRules rules) throws IOException {
        List<String> wanted = new ArrayList<>();
        rules.chains().keySet().forEach(chain -> wanted.add(declaration(name(chain))));
        rules.chains().forEach((chain, list) -> list.forEach(rule -> wanted.addAll(lines(chain, rule))));
        rules.hooks().forEach((hook, chain) -> wanted.add("-I " + hook + " -j " + name(chain)));
        List<String> found = read();
        if (wanted.equals(written) && found.equals(printed)) {
            return;
        }
        if (wanted.equals(written)) {
            LOG.warn("Another program changed the iptables chains {}*; restoring them", PREFIX);
        }
        written = List.of();
        replace(found, wanted);
        printed = read();
        written = wanted;
    }

    /** Returns whether there were any chains. */
    boolean remove() throws IOException {
        List<String> found = read();
        if (!found.isEmpty()) {
            replace(found, List.of());
        }
        return !found.isEmpty();
    }

    /** The table changes atomically. A declaration flushes a chain that exists. */
    private void replace(List<String> found, List<String> wanted) throws IOException {
        List<String> obsolete = found.stream()
                .filter(line -> line.startsWith(":") && !wanted.contains(line))
                .toList();
        List<String> input = new ArrayList<>(List.of("*" + TABLE));
        input.addAll(obsolete);
        found.stream()
                .filter(line -> line.startsWith("-A ") && !line.startsWith("-A " + PREFIX))
                .forEach(jump -> input.add("-D" + jump.substring("-A".length())));
        input.addAll(wanted);
        obsolete.forEach(line -> input.add("-X " + line.substring(1, line.indexOf(' '))));
        input.add("COMMIT\n");
        iptables.restore(String.join("\n", input));
    }

    private List<String> read() throws IOException {
        if (!Iptables.legacyTablesInUse(version).contains(TABLE)) {
            return List.of();
        }
        return iptables.save().lines().filter(line -> line.contains(PREFIX)).toList();
    }

    private static List<String> lines(String chain, Rule rule) {
        String target = switch (rule.verdict()) {
            case PortRules.ACCEPT -> "-j RETURN"; // The rules of other programs still apply.
            case PortRules.REFUSE -> "-j DROP";
            default -> "-g " + name(rule.verdict());
        };
        return Lists.transform(
                Lists.cartesianProduct(Lists.transform(rule.matches(), Match::iptables)),
                matches -> "-A " + name(chain) + " " + String.join(" ", matches) + " " + target);
    }

    private static String declaration(String chain) {
        return ":" + chain + " - [0:0]";
    }

    private static String name(String chain) {
        return PREFIX + chain.toUpperCase(Locale.ROOT);
    }
}
