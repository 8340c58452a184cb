package io.fastdp.controller.addressing;

import io.fastdp.controller.attach.Attacher;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.gateway.HostGateway;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.AllocatorStatus.AddressConflict;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AllocatorService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the host's IP address on the bridge with a newly allocated one when another node owns and uses that address.
 * This happens, for example, with an address left over from an earlier cluster. The conflict is detected on the IP
 * address allocator's thread and resolved on the thread of the {@link KernelScheduler}.
 */
final class BridgeAddressConflictResolver implements KernelScheduler.KernelWork {
    /** The interval at which a failed replacement is retried. */
    private static final Duration RETRY = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(BridgeAddressConflictResolver.class);

    private final AllocatorService addresses;
    private final KernelScheduler scheduler;
    private final HostGateway gateway;
    private final Attacher attacher;
    private CompletableFuture<AllocatorReply> pending =
            CompletableFuture.completedFuture(new AllocatorReply.Cancelled());

    private BridgeAddressConflictResolver(
            AllocatorService addresses, KernelScheduler scheduler, HostGateway gateway, Attacher attacher) {
        this.addresses = addresses;
        this.scheduler = scheduler;
        this.gateway = gateway;
        this.attacher = attacher;
    }

    /** Begins to listen to the allocator. */
    static void watch(AllocatorService addresses, KernelScheduler scheduler, HostGateway gateway, Attacher attacher) {
        BridgeAddressConflictResolver resolver =
                new BridgeAddressConflictResolver(addresses, scheduler, gateway, attacher);
        addresses.listen(resolver::check);
        scheduler.every(RETRY, "address conflict", resolver);
    }

    private void check(AllocatorStatus status) {
        if (gateway.clash().isPresent()) {
            return;
        }
        Optional<AddressConflict> found = status.problems().conflicts().stream()
                .filter(each -> each.identifier().equals(AttachmentService.EXPOSED) && each.isOwnedByOther())
                .findFirst();
        found.ifPresent(clash -> {
            gateway.clashes(clash);
            LOG.warn(
                    "The bridge's address {} is in use at {}, which owns it; replacing the address",
                    clash.address(),
                    clash.owner());
            scheduler.run("address conflict", this);
        });
    }

    @Override
    public void run() {
        Optional<AddressConflict> clash = gateway.clash();
        if (clash.isEmpty() || !pending.isDone()) {
            return;
        }
        Cidr old = clash.get().address();
        pending = addresses
                .ask(n -> new AllocatorEvent.Free(n, AttachmentService.EXPOSED, old.address()))
                .thenCompose(freed -> addresses.ask(
                        n -> new AllocatorEvent.Allocate(n, AttachmentService.EXPOSED, Optional.empty(), false)))
                .whenComplete((reply, failure) -> {
                    if (reply instanceof AllocatorReply.Addresses given) {
                        replace(old, given.addresses().get(0));
                    }
                });
    }

    private void replace(Cidr old, Cidr next) {
        scheduler.run("address of the bridge", () -> {
            gateway.replace(attacher, old, next);
            LOG.info("The bridge now has address {}, and containers use it as their gateway", next);
        });
    }
}
