package io.fastdp.firewall.iptables;

import com.google.common.collect.Lists;
import io.fastdp.firewall.iptables.IptablesPlan.Removal;
import io.fastdp.firewall.iptables.IptablesTables.Chain;
import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/**
 * Reads and changes the tables of iptables-nft, even if they contain native rules. A native rule is one that someone
 * added with the {@code nft} program instead of iptables. Such rules break the iptables programs, so this class works
 * around them.
 *
 * <p>It reads the tables over netlink, because {@code iptables-nft-save} omits a whole table that contains a native
 * rule. It deletes rules over netlink by their handle, because iptables cannot find a rule that follows a native one.
 * It still adds rules with {@code iptables-nft-restore}, because a rule added in any other way would itself be a native
 * rule.
 *
 * @param programs the programs of iptables-nft
 */
record IptablesNft(Iptables programs, IpVersion family, NetlinkKernel kernel) implements Iptables {
    /** The maximum number of deletions in one transaction, which must fit the socket's buffer. */
    private static final int MAX_BATCH = 1000;

    /** A table that changes while it is read is read again. */
    private static final int ATTEMPTS = 8;

    /** The hook and priority of the base chains in which the agent has rules. */
    private static final Map<String, Map<String, NftChain.Base>> BASE_CHAINS = Map.of(
            "filter",
            Map.of(
                    "INPUT", new NftChain.Base(NftHook.INPUT, 0, false),
                    "FORWARD", new NftChain.Base(NftHook.FORWARD, 0, false)),
            "nat",
            Map.of("POSTROUTING", new NftChain.Base(NftHook.POSTROUTING, NftChain.SOURCE_NAT, false)),
            "mangle",
            Map.of());

    /** Returns whether the kernel supports nftables, on which iptables-nft is built. */
    static boolean isSupported(NetlinkKernel kernel) throws NetlinkException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            nft.generation();
            return true;
        } catch (NetlinkException e) {
            if (NftErrors.isUnsupported(e)) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public Flavour flavour() {
        return programs.flavour();
    }

    @Override
    public String save() throws IOException {
        return programs.save();
    }

    @Override
    public void restore(String input) throws IOException {
        programs.restore(input);
    }

    @Override
    public OptionalInt generation() throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            return OptionalInt.of(nft.generation());
        }
    }

    @Override
    public IptablesTables read() throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            Map<String, Map<String, Chain>> tables = new HashMap<>();
            // Duplicates of a rule, of which there may be 100,000, share one list of arguments.
            Map<List<String>, List<String>> known = new HashMap<>();
            for (String name : BASE_CHAINS.keySet()) {
                Map<String, Chain> chains = read(nft, new TableName(NftFamily.of(family), name), known);
                if (!chains.isEmpty()) {
                    tables.put(name, chains);
                }
            }
            return new IptablesTables(tables, /* hasHandles= */ true);
        }
    }

    private Map<String, Chain> read(NftNetlink nft, TableName table, Map<List<String>, List<String>> known)
            throws NetlinkException {
        for (int attempt = 1; ; attempt++) {
            Map<String, Chain> chains = new HashMap<>();
            for (NftChain chain : nft.chains(table)) {
                chains.put(
                        chain.name(),
                        new Chain(chain.base()
                                .map(base -> base.drops() ? "DROP" : "ACCEPT")
                                .orElse("-")));
            }
            try {
                nft.eachRule(table, rule -> {
                    Chain chain = chains.computeIfAbsent(rule.chain(), name -> new Chain("-"));
                    List<String> words = IptablesNftDecoder.words(rule.rule(), family);
                    chain.rules().add(known.computeIfAbsent(words, same -> same));
                    chain.handles().add(rule.handle());
                });
                return chains;
            } catch (NetlinkException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void change(IptablesPlan plan) throws IOException {
        if (!plan.input().isEmpty()) {
            checkBaseChains();
            programs.restore(plan.input());
        }
        // Delete last, so that packets always pass either the old rules or the new ones.
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            for (List<Removal> batch : Lists.partition(plan.removals(), MAX_BATCH)) {
                nft.commit(batch.stream().map(this::change).toList());
            }
        }
    }

    private NftChange change(Removal removal) {
        TableChanges table = new TableChanges(new TableName(NftFamily.of(family), removal.table()));
        return switch (removal.scope()) {
            case RULE -> table.deleteRule(removal.chain(), removal.handle());
            case RULES -> table.flushChain(removal.chain());
            case CHAIN -> table.deleteChain(removal.chain());
        };
    }

    /**
     * Reports a base chain with an unexpected hook or priority. iptables rejects such a table without giving the
     * reason.
     */
    private void checkBaseChains() throws IOException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            for (Map.Entry<String, Map<String, NftChain.Base>> table : BASE_CHAINS.entrySet()) {
                for (NftChain chain : nft.chains(new TableName(NftFamily.of(family), table.getKey()))) {
                    NftChain.Base wanted = table.getValue().get(chain.name());
                    if (wanted != null && !hasHookAndPriority(chain, wanted)) {
                        String name = NftFamily.of(family) + " " + table.getKey() + " " + chain.name();
                        throw new IOException(
                                "chain " + name + " does not have the hook and priority that iptables expects, so"
                                        + " iptables cannot add rules to it: nft rename chain " + name + " "
                                        + chain.name() + "-of-nft");
                    }
                }
            }
        }
    }

    private static boolean hasHookAndPriority(NftChain chain, NftChain.Base wanted) {
        return chain.base().stream()
                .anyMatch(base -> base.hook() == wanted.hook() && base.priority() == wanted.priority());
    }
}
