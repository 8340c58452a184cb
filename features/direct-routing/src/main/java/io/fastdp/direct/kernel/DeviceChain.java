package io.fastdp.direct.kernel;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;

/** A base chain on one device, in the family {@code netdev}. Immutable. */
record DeviceChain(HookPriority hook, LinkIndex link, String device, List<NftRule> rules)
        implements TableContent.OnDevice {

    /** The index names the chain, because only some kernels apply a chain to a later device of the same name. */
    @Override
    public String chainName() {
        return (hook == HookPriority.DIRECT_EGRESS ? "out-" : "in-") + link.value();
    }
}
