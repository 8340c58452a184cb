package io.fastdp.firewall.table;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.nft.FieldType;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftErrors;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftNetlink;
import io.fastdp.netlink.nft.NftSet;
import io.fastdp.netlink.route.LinkIndex;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The sets of {@link AgentTable#POLICY} with the bridge ports whose multicast and broadcast is blocked. Diagnostics read them. */
public enum MulticastBlocks {
    SENDERS("blocked-senders"),
    RECEIVERS("blocked-receivers");

    private final String setName;

    MulticastBlocks(String setName) {
        this.setName = setName;
    }

    public String setName() {
        return setName;
    }

    /** Reads the set. No port is in it while the node enforces no policies. Blocks on the kernel. */
    public Predicate<LinkIndex> read(NetlinkKernel kernel) throws NetlinkException {
        try (NftNetlink nft = NftNetlink.open(kernel)) {
            var keys = nft
                    .elements(AgentTable.POLICY.in(NftFamily.BRIDGE), NftSet.of(setName, FieldType.INTERFACE_INDEX))
                    .stream()
                    .map(element -> element.first())
                    .collect(Collectors.toSet());
            return port -> keys.contains(FieldValue.link(port));
        } catch (NetlinkException e) {
            if (NftErrors.isAbsent(e)) {
                return port -> false;
            }
            throw e;
        }
    }
}
