package io.fastdp.firewall;

import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.iptables.IptablesSyntax;
import io.fastdp.firewall.iptables.IptablesTables;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.IpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** Provides sample options and rule sets for the firewall's tests. */
public final class SampleRules {
    public static final RuleOptions PLAIN =
            new RuleOptions("weave", false, true, OptionalInt.of(6784), 6783, Optional.empty(), true, false);
    public static final RuleOptions POLICY =
            new RuleOptions("weave", true, false, OptionalInt.of(6784), 6783, Optional.empty(), true, false);
    public static final ExposedAddress EXPOSED = new ExposedAddress(Cidr.parse("10.32.0.1/12"), true);
    public static final List<Cidr> OWNED = List.of(Cidr.parse("10.32.0.0/13"), Cidr.parse("10.40.0.7/32"));

    private SampleRules() {}

    static HostRulesReconciler.State state(List<ExposedAddress> exposures, List<Cidr> owned, boolean joined) {
        return new HostRulesReconciler.State(exposures, owned, joined, Optional.empty(), List.of(), List.of());
    }

    public static HostRules of(RuleOptions options, List<ExposedAddress> exposures, List<Cidr> owned, boolean joined) {
        return HostRulesPlanner.ipv4(options, state(exposures, owned, joined));
    }

    public static HostRules of(RuleOptions options, List<DnsAllowRules> dns) {
        return HostRulesPlanner.ipv4(
                options, new HostRulesReconciler.State(List.of(), List.of(), false, Optional.empty(), dns, List.of()));
    }

    public static Set<FilterRule> known(RuleOptions options) {
        return HostRulesPlanner.known(options, IpVersion.IPV4);
    }

    public static HostRules plain(ExposedAddress... exposures) {
        return HostRulesPlanner.ipv4(PLAIN, state(List.of(exposures), List.of(), false));
    }

    /** Returns the rules of a host on which another bridge is joined. */
    public static HostRules joined() {
        return HostRulesPlanner.ipv4(PLAIN, state(List.of(EXPOSED), List.of(), true));
    }

    public static HostRules policy() {
        return HostRulesPlanner.ipv4(POLICY, state(List.of(EXPOSED), OWNED, false));
    }

    /** The rules that Weave Net leaves. */
    public static String leftovers() {
        try (InputStream in = Objects.requireNonNull(SampleRules.class.getResourceAsStream("/weave/rules.txt"))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The rules of a chain in the notation of iptables. */
    public static String chain(String saved, String table, String chain) {
        return IptablesTables.parse(saved).rules(table, chain).stream()
                .map(IptablesSyntax::line)
                .collect(Collectors.joining("\n"));
    }
}
