package io.fastdp.controller.kernel;

import io.fastdp.controller.forwarding.plan.CleartextGuardPlan;
import io.fastdp.controller.forwarding.plan.EncryptionPlan.Hosts;
import io.fastdp.controller.kernel.EspTranslations.Translation;
import io.fastdp.firewall.table.AgentTable;
import io.fastdp.firewall.table.ManagedTable;
import io.fastdp.netlink.Errno;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkCalls;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.xfrm.Policy;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the nftables tables {@code ip fastdp-ipsec} and {@code ip6 fastdp-ipsec} on a node with a password. They drop
 * the frames that have escaped the IPsec policies, and shield encrypted traffic from the host's NAT rules (ADR 21). On a
 * kernel without IPsec, they also refuse incoming cleartext. They stay when the agent stops. Confined to one thread at a time.
 */
final class CleartextGuard implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CleartextGuard.class);

    private final EspTranslations translations;
    private final List<Table> tables;
    private final Supplier<Set<Policy>> installed;
    private Optional<CleartextGuardPlan> wanted = Optional.empty();

    /** The wanted plan, extended to the installed policies. */
    private Optional<CleartextGuardPlan> plan = Optional.empty();

    private Set<Hosts> kept = Set.of();

    /** Whether a plan has arrived; an inherited table stays untouched before. */
    private boolean hasPlan;

    /** Whether the kernel has the newest plan. */
    private boolean current;

    private boolean canReadConntrack = true;

    /** Whether the host's rules may have translated VXLAN flows, because the NAT chains were missing. */
    private boolean wasUnshielded;

    /** How much of a table the kernel supports. */
    private enum Support {
        ALL,
        FILTER,
        WITHOUT_IPSEC,
        NONE
    }

    /** @param installed returns the agent's IPsec policies in the kernel */
    CleartextGuard(NetlinkKernel kernel, Supplier<Set<Policy>> installed) {
        this.installed = installed;
        this.translations = new EspTranslations(kernel);
        this.tables = List.of(new Table(kernel, IpVersion.IPV4), new Table(kernel, IpVersion.IPV6));
    }

    /** Makes the tables refuse incoming cleartext in place of IPsec policies. Call it before the first plan. */
    void replaceIpsec() {
        tables.forEach(table -> table.support = Support.WITHOUT_IPSEC);
    }

    /** Whether a table is needed, but the kernel cannot have it. */
    boolean isUnsupported() {
        return plan.isPresent() && tables.stream().anyMatch(table -> table.support == Support.NONE);
    }

    /**
     * Applies a plan. After a failure, the next audit tries again.
     *
     * @param next empty to remove the tables, also those that an earlier agent has left
     * @param keptPaths the paths that outlast their connections
     */
    void want(Optional<CleartextGuardPlan> next, Set<Hosts> keptPaths) throws NetlinkException {
        wanted = next;
        hasPlan = true;
        Optional<CleartextGuardPlan> extended = next.flatMap(it -> it.covering(installed.get()));
        if (!current || !extended.equals(plan) || !keptPaths.equals(kept)) {
            plan = extended;
            kept = keptPaths;
            converge();
        }
    }

    /** Undoes the changes of other programs, repeats what has failed, and follows the removal of old policies. */
    void audit() throws NetlinkException {
        for (Table table : tables) {
            if (table.written != null && !table.managed.isIntact()) {
                wasUnshielded = true;
                current = false; // If the repair fails, the next write reconciles the whole table.
                if (table.managed.repair()) {
                    LOG.warn("Another program changed the nftables table {}; restored it", table);
                }
            }
        }
        if (hasPlan) {
            want(wanted, kept);
        }
    }

    private void converge() throws NetlinkException {
        current = false;
        if (plan.isEmpty()) {
            for (Table table : tables) {
                table.remove();
            }
        } else {
            try {
                withConntrack(() -> translations.follow(plan.get().connections(), kept));
            } finally {
                write(plan.get());
            }
            withConntrack(this::deleteStaleEntries);
        }
        current = true;
    }

    private void write(CleartextGuardPlan content) throws NetlinkException {
        for (Table table : tables) {
            // The NAT chains turn on conntrack for their IP version, so a node without IPv6 paths is spared them.
            if (table.version == IpVersion.IPV4 || content.ipv6() || table.written != null) {
                table.write(content, translations.all());
            } else {
                table.remove();
            }
        }
    }

    private void deleteStaleEntries() throws NetlinkException {
        if (wasUnshielded && !translations.all().isEmpty()) {
            translations.deleteTranslatedVxlan(plan.orElseThrow().udpPorts());
            wasUnshielded = false;
        }
        translations.deleteStaleEsp();
    }

    private void withConntrack(NetlinkCalls.Action action) throws NetlinkException {
        try {
            if (canReadConntrack) {
                action.run();
            }
        } catch (NetlinkException e) {
            if (!NftErrors.isUnsupported(e)) {
                throw e;
            }
            canReadConntrack = false;
            LOG.info("The host's NAT rules apply to ESP, since conntrack cannot be read: {}", e.getMessage());
        }
    }

    /** The table of one IP version. */
    private final class Table {
        private final NetlinkKernel kernel;
        private final IpVersion version;
        private final ManagedTable managed;
        private Support support = Support.ALL;
        private @Nullable CleartextGuardPlan written;
        private boolean removed;

        Table(NetlinkKernel kernel, IpVersion version) {
            this.kernel = kernel;
            this.version = version;
            this.managed = new ManagedTable(kernel, AgentTable.IPSEC, NftFamily.of(version));
        }

        void write(CleartextGuardPlan content, Set<Translation> esp) throws NetlinkException {
            CleartextRules rules = new CleartextRules(content, version);
            if (written == null && support == Support.ALL) {
                wasUnshielded |= !AgentTable.IPSEC.present(kernel).contains(AgentTable.IPSEC.in(NftFamily.of(version)));
            }
            removed = false;
            while (support != Support.NONE) {
                try {
                    managed.write(
                            switch (support) {
                                case ALL -> rules.with(esp);
                                case FILTER -> rules.withoutNat();
                                case WITHOUT_IPSEC, NONE -> rules.withoutIpsec();
                            });
                    written = content;
                    return;
                } catch (NetlinkException e) {
                    // A kernel that has accepted the table once supports it, whatever it answers later.
                    if (written != null || !(NftErrors.isUnsupported(e) || e.is(Errno.ENOENT))) {
                        throw e;
                    }
                    degrade(e);
                }
            }
        }

        private void degrade(NetlinkException refusal) {
            if (support == Support.WITHOUT_IPSEC) {
                support = Support.NONE;
                LOG.info("The kernel has no IPsec, and refuses the table {}: {}", this, refusal.getMessage());
            } else if (support == Support.ALL) {
                support = Support.FILTER;
                LOG.info(
                        "A NAT rule of this host that matches VXLAN will move encrypted traffic to sleeve, since the"
                                + " kernel refuses NAT in the table {}: {}",
                        this,
                        refusal.getMessage());
            } else {
                support = Support.NONE;
                LOG.info(
                        "Only the IPsec policies keep frames from leaving in cleartext, since the kernel refuses the"
                                + " table {}: {}",
                        this,
                        refusal.getMessage());
            }
        }

        void remove() throws NetlinkException {
            if (!removed) {
                managed.remove();
                managed.close();
                written = null;
                removed = true;
            }
        }

        @Override
        public String toString() {
            return AgentTable.IPSEC.in(NftFamily.of(version)).toString();
        }
    }

    /** Gives up the ownership of the tables, which stay in the kernel. */
    @Override
    public void close() {
        tables.forEach(table -> table.managed.close());
        translations.close();
    }
}
