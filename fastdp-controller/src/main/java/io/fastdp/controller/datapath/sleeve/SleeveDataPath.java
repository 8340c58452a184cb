package io.fastdp.controller.datapath.sleeve;

import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.datapath.SleeveOpener;
import io.fastdp.controller.device.SkipReason;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.path.CleartextAllowlist;
import io.fastdp.controller.kernel.DataPathReconciler;
import io.fastdp.controller.kernel.KernelPlan;
import io.fastdp.controller.kernel.ReachableEndpoints;
import io.fastdp.controller.neighbour.PeerPorts;
import io.fastdp.sleeve.forwarder.SleeveForwarder;
import java.io.IOException;
import java.util.Optional;

/**
 * The data path of last resort: the agent captures frames on the bridge and forwards all of them over sleeve, Weave
 * Net's UDP encapsulation in user space. The kernel holds only the bridge's neighbour entries.
 */
public record SleeveDataPath(BridgeState devices, CleartextAllowlist cleartext) implements DataPath {

    @Override
    public DatapathPorts ports(int vxlanPort) {
        return DatapathPorts.NONE;
    }

    @Override
    public Optional<String> whyNoVxlan() {
        return Optional.of(SkipReason.describe(devices.skipped()));
    }

    @Override
    public Inherited readInherited(boolean hasIpsec) {
        return new Inherited(Optional.empty(), () -> {});
    }

    /** A failure ends the start, since no other node could be reached. */
    @Override
    public Optional<SleeveForwarder> openSleeve(SleeveOpener opener) throws IOException {
        return Optional.of(opener.open(devices));
    }

    @Override
    public DataPathReconciler openTables(Optional<SleeveForwarder> sleeve, PeerPorts peerPorts) {
        return DataPathReconciler.NONE;
    }

    @Override
    public KernelPlan plan(ForwardingState state) {
        return KernelPlan.of(state, cleartext, () -> {}, ReachableEndpoints.of(state, false));
    }
}
