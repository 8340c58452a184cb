package io.fastdp.agent.components;

import io.fastdp.controller.attach.AttachedContainers;
import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.bridge.DeviceReconciler;
import io.fastdp.controller.gateway.HostGateway;
import java.io.IOException;

/**
 * The components that keep this host's bridge in order: its devices, its addresses and the list of its containers.
 *
 * @param attacher used on the kernel programmer's thread only
 */
public record HostBridge(
        DeviceReconciler devices, Attacher attacher, AttachedContainers attached, HostGateway gateway) {
    /** Rescans all attached containers, on that thread. */
    public void search() throws IOException {
        attached.search(attacher::list);
    }
}
