package io.fastdp.controller.secondary;

import io.fastdp.netlink.Sysctl;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.netlink.nft.NftFamily;
import io.fastdp.netlink.nft.NftHook;
import io.fastdp.netlink.nft.NftRule;
import io.fastdp.netlink.nft.PacketField;
import java.io.IOException;
import java.util.Locale;

/** A netfilter hook at which the host's firewall sees bridged packets of one IP version. */
public enum FirewallHook {
    PREROUTING4(NftHook.PREROUTING, NftFamily.IP),
    PREROUTING6(NftHook.PREROUTING, NftFamily.IP6),
    FORWARD4(NftHook.FORWARD, NftFamily.IP),
    FORWARD6(NftHook.FORWARD, NftFamily.IP6);

    private static final int NFPROTO_IPV4 = 2;
    private static final int NFPROTO_IPV6 = 10;

    private final NftHook hook;
    private final NftFamily family;

    FirewallHook(NftHook hook, NftFamily family) {
        this.hook = hook;
        this.family = family;
    }

    /** Whether bridged packets pass this hook now; true if that cannot be read. */
    public boolean seesBridgedPackets() {
        try {
            return Sysctl.read("bridge/bridge-nf-call-" + (family == NftFamily.IP6 ? "ip6tables" : "iptables"))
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
                .incoming(bridge, true)
                .equal(
                        PacketField.IP_VERSION,
                        FieldValue.u8(family == NftFamily.IP6 ? NFPROTO_IPV6 : NFPROTO_IPV4),
                        true)
                .count(counter)
                .goOn();
    }

    String describeDrops() {
        return "the host's firewall drops " + (family == NftFamily.IP6 ? "IPv6" : "IPv4")
                + " packets between containers of the secondary network in "
                + (hook == NftHook.FORWARD
                        ? "a forward chain"
                        : "a prerouting chain, for example by a reverse path check");
    }
}
