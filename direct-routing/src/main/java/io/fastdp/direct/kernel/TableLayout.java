package io.fastdp.direct.kernel;

import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The fixed parts of one nftables table of direct routing: its sets, counters, chains and rules.
 *
 * @param objects the changes that add the sets and counters, which keep their content if they exist
 * @param chains the rules of each chain
 */
record TableLayout(NftFamily family, List<NftChange> objects, Map<NftChain, List<NftRule>> chains) {
    static TableName name(NftFamily family) {
        return new TableName(family, "fastdp-direct");
    }

    static TableChanges changes(NftFamily family) {
        return new TableChanges(name(family));
    }

    static TableLayout empty(NftFamily family) {
        return new TableLayout(family, new ArrayList<>(), new LinkedHashMap<>());
    }

    /**
     * The changes that install the table in place, so that packets in flight see either the old or the new rules.
     *
     * @param existing the chains that the kernel has
     */
    List<NftChange> install(List<NftChain> existing) {
        TableChanges table = changes(family);
        List<NftChange> all = new ArrayList<>(List.of(table.addTable()));
        existing.forEach(chain -> all.add(table.flushChain(chain.name())));
        existing.stream()
                .filter(chain -> !chains.containsKey(chain))
                .forEach(chain -> all.add(table.deleteChain(chain.name())));
        all.addAll(objects);
        chains.keySet().forEach(chain -> all.add(isNat(chain) ? table.addNatChain(chain) : table.addChain(chain)));
        chains.forEach((chain, rules) -> rules.forEach(rule -> all.add(table.appendRule(chain.name(), rule))));
        return all;
    }

    private static boolean isNat(NftChain chain) {
        return chain.base().filter(base -> base.hook() == NftHook.POSTROUTING).isPresent();
    }

    /** Whether the kernel's chains have as many rules as they should. */
    boolean matches(Map<String, List<NftRule>> installed) {
        return chains.entrySet().stream()
                .allMatch(chain ->
                        installed.getOrDefault(chain.getKey().name(), List.of()).size()
                                == chain.getValue().size());
    }
}
