package io.fastdp.agent;

import io.fastdp.controller.addressing.IpamIntegration;
import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.bridge.DeviceReconciler;
import io.fastdp.controller.datapath.BridgeState;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.startup.DeviceSetupContext;
import io.fastdp.firewall.HostRulesReconciler;
import java.io.IOException;
import java.util.Optional;

/**
 * The components that maintain this host's bridge and its containers.
 *
 * @param attacher used on the programmer's thread only
 */
record HostComponents(
        BridgeState bridge,
        DeviceReconciler devices,
        DeviceSetupContext node,
        Attacher attacher,
        AttachedContainers attached,
        HostGateway gateway,
        Optional<HostRulesReconciler> firewall,
        Optional<IpamIntegration> addresses,
        DirectRoutingAssembly directRouting) {

    /** Rescans all attached containers. */
    void search() throws IOException {
        attached.search(attacher::list);
    }
}
