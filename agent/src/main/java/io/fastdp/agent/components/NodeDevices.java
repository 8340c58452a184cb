package io.fastdp.agent.components;

import io.fastdp.controller.addressing.ServiceRangeReconciler;
import io.fastdp.controller.attach.AddressOwnership;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.datapath.DataPath;
import io.fastdp.controller.forwarding.DatapathPorts;
import io.fastdp.controller.secondary.HostIsolation;
import io.fastdp.controller.startup.DeviceSetupContext;
import io.fastdp.ipam.journal.AllocationStore;
import io.fastdp.netlink.route.RouteNetlink;
import java.util.Optional;
import java.util.function.Function;

/**
 * The bridge and the data path of this node.
 *
 * @param isolation present on a secondary network
 * @param store the allocator's journal; empty if address allocation is off
 * @param attachers creates an attacher for the thread that uses a socket
 * @param attacher that of the starting thread, and afterwards of the kernel programmer's
 */
public record NodeDevices(
        DeviceSetupContext setup,
        DataPath dataPath,
        DatapathPorts vports,
        Optional<HostIsolation> isolation,
        Optional<AllocationStore> store,
        ServiceRangeReconciler services,
        AddressOwnership ownership,
        Function<RouteNetlink, Attacher> attachers,
        Attacher attacher) {
    public BridgeState bridge() {
        return dataPath.devices();
    }
}
