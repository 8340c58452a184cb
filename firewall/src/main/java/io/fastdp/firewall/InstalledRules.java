package io.fastdp.firewall;

import io.fastdp.firewall.BackendChoice.HostScan;
import io.fastdp.firewall.backend.RuleBackend;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.firewall.iptables.IptablesSyntax;
import io.fastdp.firewall.iptables.IptablesTables;
import io.fastdp.firewall.nftables.NftablesBackend;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftNetlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The result of scanning this host for the agent's firewall rules: which backends hold them, and whether they work.
 * {@link #scan} reads the kernel's state, so it needs no running agent. Immutable.
 *
 * @param backends the backends, such as {@code nftables}; empty if the rules were flushed or never installed
 * @param problem why the rules have no effect; blank if they work
 */
public record InstalledRules(List<String> backends, String problem) {

    /**
     * Scans the host without changing it. Blocks on iptables.
     *
     * @param bridge the name of the container bridge
     * @throws IOException with a message for the operator
     */
    public static InstalledRules scan(NetlinkKernel kernel, String bridge) throws IOException {
        FirewallTools tools = FirewallTools.host(kernel);
        Optional<IptablesTables> legacy = read(tools.iptables(Flavour.LEGACY));
        Optional<IptablesTables> nft = read(tools.iptables(Flavour.NFT));
        Optional<RuleBackend> nftables = tools.nftables();
        nftables.ifPresent(RuleBackend::close);
        HostScan seen = new HostScan(legacy, nft, nftables.isPresent(), tools.droppingTables(bridge));
        return of(seen, nftables.isPresent() && hasTable(kernel), bridge);
    }

    private static Optional<IptablesTables> read(Optional<Iptables> programs) throws IOException {
        return programs.isPresent() ? Optional.of(programs.get().read()) : Optional.empty();
    }

    private static boolean hasTable(NetlinkKernel kernel) throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            return NftablesBackend.isInstalled(nft);
        }
    }

    /** Recognises the agent's rules by those in the FORWARD chain. */
    static InstalledRules of(HostScan seen, boolean inTable, String bridge) {
        List<BackendChoice> found = new ArrayList<>();
        if (inTable) {
            found.add(BackendChoice.NFTABLES);
        }
        for (Flavour flavour : Flavour.values()) {
            if (seen.of(flavour).filter(tables -> forwards(tables, bridge)).isPresent()) {
                found.add(flavour == Flavour.LEGACY ? BackendChoice.LEGACY : BackendChoice.NFT);
            }
        }
        BackendChoice used = found.isEmpty() ? BackendChoice.of(FirewallMode.AUTO, false, seen) : found.get(0);
        return new InstalledRules(found.stream().map(InstalledRules::name).toList(), used.problem(false, seen, bridge));
    }

    private static boolean forwards(IptablesTables tables, String bridge) {
        Set<List<String>> ours =
                IptablesSyntax.canonical(HostRulesPlanner.known(RuleOptions.ofBridge(bridge), IpVersion.IPV4));
        return tables.rules("filter", "FORWARD").stream()
                .map(IptablesSyntax::canonical)
                .anyMatch(ours::contains);
    }

    private static String name(BackendChoice choice) {
        return switch (choice) {
            case LEGACY -> Flavour.LEGACY.text();
            case NFT -> Flavour.NFT.text();
            default -> "nftables";
        };
    }
}
