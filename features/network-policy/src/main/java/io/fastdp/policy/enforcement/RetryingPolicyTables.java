package io.fastdp.policy.enforcement;

import io.fastdp.base.retry.RetryTimer;
import io.fastdp.firewall.table.FamilyProbe;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.policy.kernel.KernelTables;
import io.fastdp.policy.table.SetSpec;
import io.fastdp.policy.table.Table;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the nftables tables of network policies, and tolerates a kernel that cannot provide them yet. If
 * opening the tables fails, it retries with exponential backoff, because a module may be loaded later, or memory may
 * have been short when the agent started. Writes do nothing until it succeeds. Confined to one thread; blocks on
 * netlink.
 */
final class RetryingPolicyTables implements PolicyTables {
    private final NetlinkKernel kernel;
    private final Supplier<Duration> clock;
    private final RetryTimer retry = new RetryTimer(Duration.ofSeconds(10), Duration.ofMinutes(5));
    private Optional<String> missingFeature = Optional.empty();
    private @Nullable KernelTables tables;

    RetryingPolicyTables(NetlinkKernel kernel, Supplier<Duration> clock) {
        this.kernel = kernel;
        this.clock = clock;
        open();
    }

    private void open() {
        retry.attempted(clock.get());
        try {
            FamilyProbe.run(kernel, NftFamily.INET);
            tables = KernelTables.open(kernel);
            missingFeature = Optional.empty();
        } catch (NetlinkException e) {
            missingFeature = Optional.of(
                    "this kernel has no nftables for IPv4 and IPv6 (CONFIG_NF_TABLES_INET): " + e.getMessage());
        }
    }

    @Override
    public Optional<String> missingFeature() {
        if (missingFeature.isPresent() && retry.isDue(clock.get())) {
            open();
        }
        return missingFeature;
    }

    @Override
    public void write(List<Table> wanted) throws NetlinkException {
        if (tables != null) {
            tables.write(wanted);
        }
    }

    @Override
    public void update(Collection<SetSpec> sets) throws NetlinkException {
        if (tables != null) {
            tables.update(sets);
        }
    }

    @Override
    public List<SetSpec> sets(String prefix) throws NetlinkException {
        return tables == null ? List.of() : tables.sets(prefix);
    }

    @Override
    public List<String> chains() throws NetlinkException {
        return tables == null ? List.of() : tables.chains();
    }

    @Override
    public boolean probeQueues() {
        return tables != null && tables.probeQueues();
    }

    @Override
    public boolean repair() throws NetlinkException {
        return tables != null && tables.repair();
    }

    @Override
    public Map<String, Long> refusals() throws NetlinkException {
        return tables == null ? Map.of() : tables.refusals();
    }

    @Override
    public void delete() throws NetlinkException {
        if (tables != null) {
            tables.delete();
        }
    }

    @Override
    public int portId() {
        return tables == null ? 0 : tables.portId();
    }

    @Override
    public void close() {
        if (tables != null) {
            tables.close();
        }
    }
}
