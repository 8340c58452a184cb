package io.fastdp.controller.secondary;

import io.fastdp.netlink.IpVersion;
import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import java.io.IOException;
import java.util.Locale;

/** A netfilter hook at which the host's firewall sees bridged packets of one IP version. */
public enum FirewallHook {
    PREROUTING4(NftHook.PREROUTING, IpVersion.IPV4),
    PREROUTING6(NftHook.PREROUTING, IpVersion.IPV6),
    FORWARD4(NftHook.FORWARD, IpVersion.IPV4),
    FORWARD6(NftHook.FORWARD, IpVersion.IPV6);

    private final NftHook hook;
    private final IpVersion version;

    FirewallHook(NftHook hook, IpVersion version) {
        this.hook = hook;
        this.version = version;
    }

    /** Whether bridged packets pass this hook now; true if that cannot be read. */
    public boolean seesBridgedPackets() {
        try {
            return Sysctl.read(version.bridgeNetfilterSysctl())
                    .filter(value -> !value.equals("0"))
                    .isPresent();
        } catch (IOException e) {
            return true;
        }
    }

    /** The counter of the packets that have entered the hook. */
    String entered() {
        return name().toLowerCase(Locale.ROOT) + "-entered";
    }

    /** The counter of the packets that have passed all of the hook's chains. */
    String passed() {
        return name().toLowerCase(Locale.ROOT) + "-passed";
    }

    NftRule countEntered(String bridge) {
        return count(bridge, entered());
    }

    NftRule countPassed(String bridge) {
        return count(bridge, passed());
    }

    private NftRule count(String bridge, String counter) {
        return NftRule.builder()
                .incomingIs(bridge)
                .is(PacketField.IP_VERSION, PacketField.valueOf(version))
                .count(counter)
                .goOn();
    }

    String describeDrops() {
        return "the host's firewall drops IPv" + version.number()
                + " packets between containers of the secondary network in "
                + (hook == NftHook.FORWARD
                        ? "a forward chain"
                        : "a prerouting chain, for example by a reverse path check");
    }
}
