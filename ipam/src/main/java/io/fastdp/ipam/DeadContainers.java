package io.fastdp.ipam;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers since when tracked containers have been stopped, and decides when their grace period is over. Not
 * thread-safe.
 */
final class DeadContainers {
    private static final Duration GRACE = Duration.ofSeconds(30);

    private final AddressLedger ledger;
    private final AllocatorOutbox outbox;
    private final Map<String, Instant> dead = new HashMap<>();

    DeadContainers(AddressLedger ledger, AllocatorOutbox outbox) {
        this.ledger = ledger;
        this.outbox = outbox;
    }

    boolean isDead(String identifier) {
        return dead.containsKey(identifier);
    }

    /** Ends the grace period of a container that runs again or has no addresses left. */
    void forget(String identifier) {
        if (!dead.isEmpty()) {
            dead.remove(identifier);
        }
    }

    /** Records that a container is stopped, and returns whether its addresses are now to be released. */
    boolean stopped(String identifier, Instant now) {
        if (!ledger.assignments().of(identifier).container()) {
            forget(identifier);
            return false;
        }
        Instant since = dead.putIfAbsent(identifier, now);
        if (since == null) {
            outbox.debug(() -> "Container " + identifier + " died; noting to remove later");
        }
        return since != null && now.isAfter(since.plus(GRACE));
    }
}
