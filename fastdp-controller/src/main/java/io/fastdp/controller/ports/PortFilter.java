package io.fastdp.controller.ports;

import io.fastdp.controller.device.KernelRelease;
import io.fastdp.controller.ports.PortRules.Kernel;
import io.fastdp.controller.ports.PortRules.Rule;
import io.fastdp.firewall.iptables.Iptables;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.firewall.table.SetContent;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.NftSet;
import java.io.Closeable;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link PortRules} of one IP version in the nftables table {@code fastdp-ports}, or in iptables if the kernel
 * refuses that table. The rules stay when the agent stops. Not thread-safe; blocks on the kernel.
 */
final class PortFilter implements Closeable {
    private static final String REFUSED = "refused";
    private static final Logger LOG = LoggerFactory.getLogger(PortFilter.class);

    private final NetlinkKernel kernel;
    private final IpVersion version;
    private final boolean mayUseIptables;
    private final boolean namesDevice;
    private @Nullable NftNetlink nft;
    private @Nullable ManagedTable table;
    private @Nullable Written written;
    private boolean hasWorked;
    private Optional<NetlinkException> refusal = Optional.empty();
    private Optional<IptablesPortChains> chains = Optional.empty();

    private record Written(PortPlan plan, Kernel kernel) {}

    PortFilter(NetlinkKernel kernel, IpVersion version, boolean mayUseIptables) {
        this.kernel = kernel;
        this.version = version;
        this.mayUseIptables = mayUseIptables;
        this.namesDevice =
                KernelRelease.running().filter(it -> it.isAtLeast(5, 5)).isPresent();
    }

    /**
     * Applies a plan, and undoes the changes of other programs.
     *
     * @return why this host cannot have the rules at all
     */
    Optional<String> apply(PortPlan plan) throws IOException {
        if (refusal.isEmpty()) {
            try {
                applyToTable(plan);
                return Optional.empty();
            } catch (NetlinkException e) {
                // A kernel that has accepted the table once supports it, whatever it answers later.
                if (hasWorked || !NftErrors.isAbsent(e)) {
                    throw e;
                }
                close();
                chains = mayUseIptables ? IptablesPortChains.find(version) : Optional.empty();
                refusal = Optional.of(e);
            }
        }
        if (chains.isEmpty()) {
            return refusal.map(
                    it -> "the kernel refuses the nftables table " + this + " (" + it.getMessage() + "), and "
                            + (mayUseIptables ? "iptables-legacy is not installed" : "--host-rules forbids iptables"));
        }
        chains.get().apply(new PortRules(plan, version, new Kernel(namesDevice, false, hasLegacyNat())));
        return Optional.empty();
    }

    private void applyToTable(PortPlan plan) throws IOException {
        if (nft == null || table == null) {
            nft = NftNetlink.open(kernel);
            table = new ManagedTable(nft, AgentTable.PORTS, NftFamily.of(version));
        }
        Written wanted = new Written(plan, new Kernel(namesDevice, true, hasOtherTables(nft) || hasLegacyNat()));
        Written before = written;
        written = null;
        if (!wanted.equals(before)) {
            table.write(content(new PortRules(plan, version, wanted.kernel())));
            hasWorked = true;
        }
        if (table.repair()) {
            LOG.warn("Another program changed the nftables table {}; restored it", this);
        }
        written = wanted;
    }

    /** Listing the chains would tell which tables have NAT, but kube-proxy has thousands. */
    private boolean hasOtherTables(NftNetlink socket) throws NetlinkException {
        return socket.tables().stream()
                .filter(each -> each.family() == NftFamily.INET || each.family() == NftFamily.of(version))
                .anyMatch(each -> !each.name().startsWith("fastdp-"));
    }

    private boolean hasLegacyNat() throws IOException {
        return Iptables.legacyTablesInUse(version).contains("nat");
    }

    private TableContent content(PortRules rules) {
        FieldType type = FieldType.address(version);
        TableContent content = new TableContent()
                .counter(REFUSED)
                .fill(NftSet.of(PortRules.TARGETS, type), SetContent.of(rules.targets(), FieldValue::address))
                .fill(NftSet.of(PortRules.MEMBERS, type), SetContent.of(rules.members(), FieldValue::address));
        Map<String, NftChain> hooked = new HashMap<>();
        rules.hooks().forEach((hook, name) -> hooked.put(name, priority(hook).chain(hook, name)));
        rules.chains()
                .forEach((name, list) -> content.chain(
                        hooked.getOrDefault(name, NftChain.of(name)),
                        list.stream().map(PortFilter::encode).toList()));
        return content;
    }

    private static HookPriority priority(NftHook hook) {
        return hook == NftHook.INPUT ? HookPriority.PORTS_IN : HookPriority.PORTS_OUT;
    }

    private static NftRule encode(Rule rule) {
        NftRule.Builder builder = NftRule.builder();
        rule.matches().forEach(match -> match.nftables().accept(builder));
        return switch (rule.verdict()) {
            case PortRules.ACCEPT -> builder.accept();
            case PortRules.REFUSE -> builder.count(REFUSED).drop();
            default -> builder.goTo(rule.verdict());
        };
    }

    @Override
    public String toString() {
        return AgentTable.PORTS.in(NftFamily.of(version)).toString();
    }

    /**
     * Leaves an ordinary table, because {@code nft} before version 1.1 cannot load its own listing of a table that has
     * lost its owner.
     */
    @Override
    public void close() {
        try {
            if (written != null && table != null && nft != null) {
                table.forgoOwner();
                table.replace(content(new PortRules(written.plan(), version, written.kernel())));
            }
        } catch (NetlinkException e) {
            LOG.debug("The table {} keeps its flags", this, e);
        }
        if (nft != null) {
            nft.close();
            nft = null;
        }
    }
}
