package io.fastdp.controller.datapath.openvswitch;

import io.fastdp.base.concurrent.Threads;
import io.fastdp.base.retry.ReceiveLoop;
import io.fastdp.controller.datapath.DatapathState;
import io.fastdp.controller.forwarding.AgentEvent;
import io.fastdp.controller.forwarding.EventSink;
import io.fastdp.netlink.NetlinkClosedException;
import io.fastdp.netlink.NetlinkException;
import io.fastdp.odp.Datapath;
import io.fastdp.odp.DatapathIndex;
import io.fastdp.odp.OdpClient;
import io.fastdp.odp.OdpEvent;
import io.fastdp.odp.OdpEvents;
import io.fastdp.odp.Vport;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restores the datapath's upcall configuration when another program changes it. Opening the datapath with {@code
 * ovs-dpctl} resets its features, which redirects the upcalls away from the agent. This class reads the kernel's
 * notification of the change on its own thread, {@code fastdp-datapath}, and registers the agent as the receiver of
 * upcalls again.
 */
final class UpcallReconciler implements AutoCloseable {
    /** Interval of checks without a notice, in case one was lost. */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(10);

    private static final Duration WARNING_INTERVAL = Duration.ofMinutes(1);
    private static final Logger LOG = LoggerFactory.getLogger(UpcallReconciler.class);

    private final OdpClient odp;
    private final OdpEvents notices;
    private final DatapathIndex datapath;
    private final UpcallRegistration upcalls;
    private final EventSink events;
    private final Thread thread = Threads.of("fastdp-datapath", this::run);
    private long lastWarning = Long.MIN_VALUE;

    /**
     * Does not start the thread yet.
     *
     * @param notices closed by this object
     * @param upcalls the claim to maintain; only this object uses it after the start
     * @param events is notified of vports that other programs removed
     */
    UpcallReconciler(
            OdpClient odp, OdpEvents notices, DatapathIndex datapath, UpcallRegistration upcalls, EventSink events) {
        this.odp = odp;
        this.notices = notices;
        this.datapath = datapath;
        this.upcalls = upcalls;
        this.events = events;
    }

    /**
     * Claims the upcalls again, in case another program changed them in the meantime, and starts the thread.
     *
     * @throws NetlinkException the kernel refused
     */
    void start() throws NetlinkException {
        upcalls.claim(odp, datapath);
        thread.start();
    }

    private void run() {
        ReceiveLoop.run("Watching the datapath", NetlinkClosedException.class, () -> {
            notices.receive(POLL_INTERVAL).forEach(this::onNotice);
            restoreIfChanged();
        });
    }

    private void restoreIfChanged() throws NetlinkException {
        var found = odp.datapaths().get(datapath);
        if (found.isEmpty() || found.get().features().equals(UpcallRegistration.FEATURES)) {
            return;
        }
        Datapath changed = found.get();
        upcalls.claim(odp, datapath);
        long now = System.nanoTime();
        if (lastWarning == Long.MIN_VALUE || now - lastWarning > WARNING_INTERVAL.toNanos()) {
            lastWarning = now;
            LOG.warn(
                    "Another program changed the upcalls of datapath {} (features {}), as ovs-dpctl does by"
                            + " opening it; the agent has restored them",
                    changed.name(),
                    changed.features());
        }
    }

    private void onNotice(OdpEvent event) {
        switch (event) {
            case OdpEvent.DatapathDeleted it -> onDatapathDeleted(it.datapath());
            case OdpEvent.VportChanged it -> onVportChanged(it.vport());
            case OdpEvent.VportDeleted it -> onVportDeleted(it);
            default -> {}
        }
    }

    private void onDatapathDeleted(Datapath deleted) {
        if (deleted.index().equals(datapath)) {
            LOG.error(
                    "Datapath {} was deleted by another program; nothing is forwarded until it is recreated",
                    deleted.name());
        }
    }

    /** A new vport needs its receiver set. */
    private void onVportChanged(Vport vport) {
        if (vport.datapath().equals(datapath) && !vport.upcallPortIds().equals(upcalls.receivers())) {
            try {
                upcalls.claim(odp, datapath, vport.number());
            } catch (NetlinkException e) {
                LOG.warn("Cannot receive misses of vport {}: {}", vport.name(), e.getMessage());
            }
        }
    }

    private void onVportDeleted(OdpEvent.VportDeleted event) {
        // A container's vport disappears with its interface, which the bridge's own notices report.
        boolean foreign = event.vport().datapath().equals(datapath)
                && event.requester() != odp.portId()
                && !DatapathState.isOfContainers(event.vport());
        if (foreign) {
            LOG.warn("Vport {} was removed by another program", event.vport().name());
            events.post(new AgentEvent.VportLost(event.vport().number()));
        }
    }

    @Override
    public void close() {
        notices.close();
    }
}
