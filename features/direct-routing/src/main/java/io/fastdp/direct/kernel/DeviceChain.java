package io.fastdp.direct.kernel;

import io.fastdp.firewall.table.TableContent;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;

/** A base chain on one device, in the family {@code netdev}. Immutable. */
record DeviceChain(boolean egress, LinkIndex link, String device, List<NftRule> rules) implements TableContent.Chain {
    /** Before the ingress filters of firewalls, which tunnelled packets do not meet either. */
    private static final int PRIORITY = -10_000;

    /** The index names the chain, because only some kernels apply a chain to a later device of the same name. */
    @Override
    public String chainName() {
        return (egress ? "out-" : "in-") + link.value();
    }

    @Override
    public NftChange addTo(TableChanges table) {
        return egress
                ? table.addEgressChain(chainName(), device)
                : table.addIngressChain(chainName(), device, PRIORITY);
    }
}
