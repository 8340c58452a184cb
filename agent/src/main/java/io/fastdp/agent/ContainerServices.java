package io.fastdp.agent;

import io.fastdp.controller.attach.AttachExecutor;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.dns.DnsService;
import io.fastdp.ipam.service.AddressControl;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * What a running agent offers to container runtimes.
 *
 * @param attachments attaches containers and this host to the network
 * @param executor makes the kernel changes that attach containers and other Linux bridges to the agent's bridge
 * @param names the DNS server; empty if it is off
 */
record ContainerServices(AttachmentService attachments, AttachExecutor executor, Optional<DnsService> names) {
    /** Runs the action once the saved addresses are loaded. */
    void whenLoaded(Runnable action) {
        // The allocator handles requests in order, so its first answer follows the loading of its state.
        var unused = attachments
                .addresses()
                .map(AddressControl::allAddresses)
                .orElseGet(() -> CompletableFuture.completedFuture(Map.of()))
                .whenComplete((addresses, failure) -> action.run());
    }
}
