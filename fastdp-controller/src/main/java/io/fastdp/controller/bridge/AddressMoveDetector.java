package io.fastdp.controller.bridge;

import io.fastdp.controller.attach.Attachment;
import io.fastdp.controller.forwarding.ForwardingState;
import io.fastdp.controller.forwarding.LocalEndpoint;
import io.fastdp.controller.kernel.KernelScheduler;
import io.fastdp.controller.neighbour.NeighbourRelay;
import io.fastdp.netlink.MacAddress;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Detects that an IP address has moved to or from a local container, so that peers learn its new location at once. When
 * a gratuitous ARP or an unsolicited neighbour advertisement disagrees with the known local addresses, this class
 * triggers a rescan of the local containers. Thread-safe.
 */
public final class AddressMoveDetector implements NeighbourRelay.Listener {
    /** A newly attached container announces its address before the agent has recorded it. */
    private static final Duration RESCAN_DELAY = Duration.ofMillis(100);

    /** On a full or busy node that takes longer, and a needless rescan would delay the next attachment too. */
    private static final Duration DELAY_WHILE_ATTACHING = Duration.ofMillis(500);

    private final BooleanSupplier isAttaching;
    private final Supplier<ForwardingState> state;
    private final KernelScheduler scheduler;
    private final KernelScheduler.KernelWork rescan;
    private final AtomicBoolean waiting = new AtomicBoolean();
    private final AtomicBoolean waitingForAttachment = new AtomicBoolean();

    /** @param rescan rescans all containers; runs on the scheduler's thread */
    public AddressMoveDetector(
            Supplier<ForwardingState> state,
            BooleanSupplier isAttaching,
            KernelScheduler scheduler,
            KernelScheduler.KernelWork rescan) {
        this.isAttaching = isAttaching;
        this.state = state;
        this.scheduler = scheduler;
        this.rescan = rescan;
    }

    @Override
    public void announced(InetAddress address, MacAddress mac, boolean local) {
        boolean mayBeNew = local && Attachment.isDerived(mac, address) && isAttaching.getAsBoolean();
        AtomicBoolean isWaiting = mayBeNew ? waitingForAttachment : waiting;
        if (isNews(address, mac, local) && isWaiting.compareAndSet(false, true)) {
            scheduler.later(mayBeNew ? DELAY_WHILE_ATTACHING : RESCAN_DELAY, "announced address", () -> {
                isWaiting.set(false);
                if (isNews(address, mac, local)) {
                    rescan.run();
                }
            });
        }
    }

    private boolean isNews(InetAddress address, MacAddress mac, boolean local) {
        Map<MacAddress, LocalEndpoint> known = state.get().endpoints().local();
        LocalEndpoint owner = known.get(mac);
        return local
                ? owner == null || !owner.addresses().contains(address)
                : known.values().stream()
                        .anyMatch(endpoint -> endpoint.addresses().contains(address));
    }
}
