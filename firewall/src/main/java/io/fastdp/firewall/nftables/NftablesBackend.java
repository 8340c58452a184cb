package io.fastdp.firewall.nftables;

import io.fastdp.firewall.backend.HostRules;
import io.fastdp.firewall.backend.RuleBackend;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Installs the agent's firewall rules in an nftables table of its own. */
public final class NftablesBackend implements RuleBackend {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final NftNetlink nft;
    private final TableName name;
    private final ManagedTable table;
    private @Nullable HostRules last;

    /**
     * Takes ownership of the netlink socket.
     *
     * @param nft owned by the back end
     */
    public NftablesBackend(NftNetlink nft, IpVersion family) {
        this.name = AgentTable.HOST_RULES.in(NftFamily.of(family));
        this.table = new ManagedTable(nft, AgentTable.HOST_RULES, NftFamily.of(family));
        this.nft = nft;
    }

    /** Returns whether the kernel has the agent's IPv4 table with rules for forwarded packets. */
    public static boolean isInstalled(NftNetlink nft) throws NetlinkException {
        return nft.rules(NftablesEncoder.TABLE).containsKey("forward");
    }

    /** Returns the ranges in the set {@link HostRules#OWNED} of the agent's IPv4 table. */
    public static List<Cidr> ownedRanges(NftNetlink nft) throws NetlinkException {
        return NftablesEncoder.networks(nft.elements(NftablesEncoder.TABLE, NftablesEncoder.OWNED));
    }

    @Override
    public String name() {
        return "nftables";
    }

    @Override
    public Outcome converge(HostRules wanted) throws IOException {
        boolean isNew = !wanted.equals(last);
        if (!isNew && table.isIntact()) {
            return Outcome.SAME;
        }
        Outcome outcome = !isNew && nft.rules(name).isEmpty() ? Outcome.FLUSHED : Outcome.CHANGED;
        last = null; // null until all is written
        table.reconcile(NftablesEncoder.content(wanted));
        last = wanted;
        return outcome;
    }

    @Override
    public boolean remove() throws IOException {
        last = null;
        return table.remove();
    }

    @Override
    public Duration interval() {
        return INTERVAL;
    }

    @Override
    public void close() {
        nft.close();
    }
}
