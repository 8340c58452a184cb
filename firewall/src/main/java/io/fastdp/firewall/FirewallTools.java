package io.fastdp.firewall;

import io.fastdp.firewall.backend.RuleBackend;
import io.fastdp.firewall.iptables.IpSet;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.firewall.iptables.Iptables.Flavour;
import io.fastdp.firewall.nftables.NftablesBackend;
import io.fastdp.firewall.nftables.ThirdPartyTables;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftNetlink;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Gives access to the firewall facilities that a host has: iptables, ipset and nftables. Tests substitute fakes. */
interface FirewallTools {
    /** Returns the iptables of this flavour, if the host has it. */
    Optional<Iptables> iptables(Flavour flavour) throws IOException;

    /** Returns ipset, if it is installed. */
    Optional<IpSet> ipset();

    /** Opens the native nftables backend, if the kernel supports it. */
    Optional<RuleBackend> nftables();

    /** Returns the third-party nftables tables that drop container traffic on this host. */
    List<String> droppingTables(String bridge);

    /** Returns this host's tools for IPv4. */
    static FirewallTools host(NetlinkKernel kernel) {
        return host(kernel, IpVersion.IPV4);
    }

    /** Returns this host's tools for an IP family. */
    static FirewallTools host(NetlinkKernel kernel, IpVersion family) {
        return new FirewallTools() {
            @Override
            public Optional<Iptables> iptables(Flavour flavour) throws IOException {
                return Iptables.open(flavour, family, kernel);
            }

            @Override
            public Optional<IpSet> ipset() {
                return family == IpVersion.IPV4 ? IpSet.find() : Optional.empty();
            }

            @Override
            public Optional<RuleBackend> nftables() {
                try {
                    NftNetlink nft = NftNetlink.open(kernel);
                    NetlinkCalls.closingOnFailure(nft::close, nft::generation);
                    return Optional.of(new NftablesBackend(nft, family));
                } catch (NetlinkException e) {
                    logAbsence(e);
                    return Optional.empty();
                }
            }

            @Override
            public List<String> droppingTables(String bridge) {
                try (NftNetlink nft = NftNetlink.open(kernel)) {
                    return ThirdPartyTables.droppingTables(nft, family, bridge);
                } catch (NetlinkException e) {
                    logAbsence(e);
                    return List.of();
                }
            }

            private static void logAbsence(NetlinkException reason) {
                LoggerFactory.getLogger(FirewallTools.class)
                        .debug("The kernel does not support nftables: {}", reason.getMessage());
            }
        };
    }
}
