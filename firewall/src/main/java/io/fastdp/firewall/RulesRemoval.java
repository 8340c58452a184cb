package io.fastdp.firewall;

import io.fastdp.base.concurrent.MonotonicTime;
import io.fastdp.firewall.backend.FilterRule;
import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.RuleBackend;
import io.fastdp.firewall.iptables.IpSet;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.firewall.iptables.IptablesBackend;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.Sysctl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Removes all firewall rules that an agent or Weave Net's router added to the host. */
public final class RulesRemoval {

    private RulesRemoval() {}

    /**
     * Removes rules, chains and sets from every backend. Idempotent. Blocks on iptables and ipset.
     *
     * @param kernel the host's kernel
     * @param bridge the name of the container bridge
     * @return a description of what was removed, for the operator
     * @throws IOException with a message for the operator; the other backends are still cleaned
     */
    public static List<String> removeAll(NetlinkKernel kernel, String bridge) throws IOException {
        List<String> removed = new ArrayList<>(removeAll(FirewallTools.host(kernel), IpVersion.IPV4, bridge));
        if (Sysctl.hasIpv6()) {
            removeAll(FirewallTools.host(kernel, IpVersion.IPV6), IpVersion.IPV6, bridge)
                    .forEach(what -> removed.add(Iptables.withProgramName(IpVersion.IPV6, what) + " for IPv6"));
        }
        return removed;
    }

    private static List<String> removeAll(FirewallTools tools, IpVersion family, String bridge) throws IOException {
        Set<FilterRule> known = HostRulesPlanner.known(RuleOptions.ofBridge(bridge), family);
        List<RuleBackend> backends = new ArrayList<>();
        for (Flavour flavour : Flavour.values()) {
            tools.iptables(flavour)
                    .ifPresent(programs ->
                            backends.add(new IptablesBackend(programs, Optional.empty(), known, MonotonicTime::now)));
        }
        tools.nftables().ifPresent(backends::add);
        List<String> removed = new ArrayList<>();
        Optional<IOException> failure = Optional.empty();
        for (RuleBackend backend : backends) {
            try (backend) {
                if (backend.remove()) {
                    removed.add("rules of " + backend.name());
                }
            } catch (IOException e) {
                failure = failure.or(() -> Optional.of(e));
            }
        }
        if (failure.isPresent()) {
            throw failure.get(); // the set stays, as rules of either flavour refer to it
        }
        Optional<IpSet> set = tools.ipset();
        if (set.isPresent() && set.get().remove()) {
            removed.add(HostRules.OWNED);
        }
        return removed;
    }
}
