package io.fastdp.firewall.table;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.nft.TableName;
import java.util.List;

/** Tests whether a kernel supports tables of a family, by creating and deleting one in a single transaction. */
public final class FamilyProbe {
    private FamilyProbe() {}

    /** Throws if it does not. */
    public static void run(NetlinkKernel kernel, NftFamily family) throws NetlinkException {
        TableChanges table = new TableChanges(new TableName(family, "fastdp-trial"));
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            nft.commit(List.of(table.addTable(), table.deleteTable()));
        }
    }
}
