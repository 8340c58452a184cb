package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEvent.Start;
import io.fastdp.ipam.SeedMode.Observer;
import io.fastdp.ipam.SeedMode.Seeds;
import io.fastdp.ipam.ring.Ring;
import java.time.Instant;
import java.util.Optional;

/**
 * Chooses the IP address allocator's initial state. It restores the persisted state if that is usable. Otherwise it
 * divides the allocation range among the configured seed peers, or, if there are none, starts with the range undivided.
 * An instance is used once.
 */
record AllocatorStartup(
        AllocatorConfig config,
        AddressLedger ledger,
        AllocatorOutbox outbox,
        ElectionDriver election,
        RangeTakeover takeover,
        SpaceExchange exchange) {
    void start(Start event, Instant now) {
        Optional<AllocatorSnapshot> usable = event.saved().filter(this::isUsable);
        if (event.saved().isEmpty()) {
            outbox.info("No valid persisted data");
        }
        if (usable.isPresent()) {
            restore(usable.get(), event.outdated(), now);
        } else if (config.mode() instanceof Seeds seeds) {
            log("Initialising with supplied IPAM seed");
            election.found(seeds.peers());
        } else if (config.mode() instanceof Observer) {
            log("Initialising as observer - awaiting IPAM data from another peer");
        } else {
            event.saved()
                    .filter(this::isOfUs)
                    .flatMap(saved -> saved.metadata().ballot())
                    .ifPresent(election::resume);
            log("Initialising via deferred consensus");
        }
    }

    private void restore(AllocatorSnapshot saved, boolean outdated, Instant now) {
        boolean seeded = config.mode() instanceof Seeds;
        log(seeded ? "Found persisted IPAM data, ignoring supplied IPAM seed" : "Initialising with persisted data");
        ledger.restore(saved, now);
        takeover.restore(saved.metadata(), now);
        exchange.wanted().restore(saved.metadata().wanted());
        if (outdated) {
            outbox.warn("the persisted data may be out of date: asking the other owners before handing out addresses");
            ledger.markOutdated(now);
        }
    }

    private boolean isOfUs(AllocatorSnapshot saved) {
        return saved.ring().self().equals(config.self().name())
                && saved.ring().universe().equals(config.universe());
    }

    private boolean isUsable(AllocatorSnapshot saved) {
        Ring ring = saved.ring();
        if (ring.isEmpty() || ring.check().isPresent()) {
            outbox.info("No valid persisted data");
        } else if (!ring.self().equals(config.self().name())) {
            outbox.info("Deleting persisted data for peername " + ring.self());
        } else if (!ring.universe().equals(config.universe())) {
            outbox.info(
                    "Deleting persisted data for IPAM range " + ring.universe() + "; our range is " + config.range());
        } else {
            return true;
        }
        ledger.forget(saved);
        return false;
    }

    private void log(String text) {
        outbox.info("[allocator " + config.self().name() + "] " + text);
    }
}
