package io.fastdp.firewall.table;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.nft.NftChain;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.RefusedChangeException;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the chains of devices from breaking a saved ruleset (ADR 83). Before Linux 6.16, the kernel refuses a chain whose device
 * is missing, as most are at boot, and with it the whole file. On those kernels, a chain's last rule gets a comment that the
 * program {@code nft} prints as a second hook declaration. That declaration moves the saved copy to the loopback device.
 * Immutable.
 */
public final class SavedDeviceChains {
    private static final String LOOPBACK = "lo";

    /** The first quote ends the comment in the listing, and the number sign hides the quote that {@code nft} adds. */
    private static final String COMMENT = "a saved copy moves to lo\"; type filter hook %s device \"lo\" priority 0; #";

    private final boolean needsDevices;

    private SavedDeviceChains(boolean needsDevices) {
        this.needsDevices = needsDevices;
    }

    /** Asks the kernel whether it refuses a chain whose device is missing. This leaves the ruleset unchanged. */
    public static SavedDeviceChains probe(NftNetlink nft) throws NetlinkException {
        TableChanges trial = new TableChanges(new TableName(NftFamily.NETDEV, "fastdp-trial"));
        try {
            nft.commit(List.of(
                    trial.addTable(),
                    HookPriority.SOURCES_ON_PORT.addDeviceChain(trial, "trial", "fastdp-missing"),
                    trial.deleteTable()));
            return new SavedDeviceChains(false);
        } catch (RefusedChangeException e) {
            return new SavedDeviceChains(true);
        }
    }

    /**
     * Returns the rules to write into a device's chain. They decide like the given ones.
     *
     * @param isEgress the chain's direction, which the copy keeps because a device has at most 1024 chains in each
     */
    public List<NftRule> loadable(List<NftRule> rules, boolean isEgress) {
        if (!needsDevices) {
            return rules;
        }
        List<NftRule> result = new ArrayList<>(rules);
        NftRule last = rules.isEmpty() ? NftRule.builder().accept() : result.removeLast();
        result.add(new NftRule(last.expressions(), COMMENT.formatted(isEgress ? "egress" : "ingress")));
        return result;
    }

    /** The chains of a table that were loaded from such a listing. They must be created again on their own devices. */
    static List<NftChain> restored(NftNetlink nft, TableName table) throws NetlinkException {
        return table.family() == NftFamily.NETDEV ? nft.chainsOn(table, LOOPBACK) : List.of();
    }
}
