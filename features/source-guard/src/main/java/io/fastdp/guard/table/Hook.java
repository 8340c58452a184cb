package io.fastdp.guard.table;

import io.fastdp.firewall.table.HookPriority;
import io.fastdp.firewall.table.TableContent;
import io.fastdp.guard.owner.Address;
import io.fastdp.netlink.nft.NftChange;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.TableChanges;
import io.fastdp.netlink.route.LinkIndex;
import java.util.List;
import java.util.Locale;

/** A base chain, through which frames enter the guard's table. Immutable. */
public sealed interface Hook extends TableContent.Chain {
    /** The hooks of the family {@code bridge}, which see the frames of all ports. */
    enum Bridge implements Hook {
        PREROUTING,
        INPUT;

        @Override
        public String chainName() {
            return name().toLowerCase(Locale.ROOT);
        }

        @Override
        public NftChange addTo(TableChanges table) {
            return table.addChain(HookPriority.SOURCES.chain(this == INPUT ? NftHook.INPUT : NftHook.PREROUTING));
        }

        @Override
        public List<NftRule> rules() {
            return this == INPUT ? GuardRules.input() : GuardRules.prerouting();
        }
    }

    /**
     * The ingress hook of one port, in the family {@code netdev}. It passes ordinary frames without a set lookup.
     *
     * @param macs the MAC addresses that the port owns
     */
    record Ingress(String chainName, String device, List<Address> macs) implements Hook, TableContent.OnDevice {
        public Ingress(LinkIndex port, String device, List<Address> macs) {
            this(device + "-" + port.value(), device, macs);
        }

        @Override
        public HookPriority hook() {
            return HookPriority.SOURCES_ON_PORT;
        }

        @Override
        public List<NftRule> rules() {
            return GuardRules.ingress(macs);
        }
    }
}
