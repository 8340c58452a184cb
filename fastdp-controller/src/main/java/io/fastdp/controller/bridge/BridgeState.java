package io.fastdp.controller.bridge;

import io.fastdp.netlink.route.LinkIndex;
import java.util.Optional;

/**
 * The devices after {@link BridgeSetup#ensure}. Immutable.
 *
 * @param bridge the Linux bridge, or the datapath's own device if there is none
 * @param routerPort {@code vethwe-bridge}, the Linux bridge's port towards all other peers
 * @param capture {@code vethwe-pcap}, through which the agent exchanges frames with peers on sleeve
 * @param fastdp the datapath and its vports; absent for type {@code bridge}, where all peers are reached by sleeve
 * @param whyNotFastdp why there is no datapath, if there is none
 * @param awaitsOpenvswitch whether a datapath will be created as soon as the kernel has openvswitch
 */
public record BridgeState(
        LinkIndex bridge,
        Optional<LinkIndex> routerPort,
        LinkIndex capture,
        Optional<DatapathState> fastdp,
        Optional<String> whyNotFastdp,
        boolean awaitsOpenvswitch) {
    /** Never {@link BridgeType#NONE}. */
    public BridgeType type() {
        if (fastdp.isEmpty()) {
            return BridgeType.BRIDGE;
        }
        return routerPort.isPresent() ? BridgeType.BRIDGED_FASTDP : BridgeType.FASTDP;
    }

    /** Whether both have the same devices, not just others of the same names. */
    boolean isOn(BridgeState other) {
        return bridge.equals(other.bridge)
                && routerPort.equals(other.routerPort)
                && capture.equals(other.capture)
                && fastdp.map(DatapathState::index).equals(other.fastdp.map(DatapathState::index));
    }

    BridgeState awaitingOpenvswitch() {
        return new BridgeState(bridge, routerPort, capture, fastdp, whyNotFastdp, true);
    }

    /** What frames are captured on, in Weave Net's words. */
    public String sniffing() {
        return fastdp.map(it -> it.name() + " (via ODP)").orElse(DeviceNames.CAPTURE + " (via pcap)");
    }
}
