package io.fastdp.nat.tunnel;

import io.fastdp.base.retry.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Delivers the newest offers between this node and one run of a peer, despite loss and reordering. Not thread-safe. */
final class OfferExchange {
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));
    /** A peer that has answered is asked more often, because only a change of routes can have lost the message. */
    private static final Backoff RETRY_ANSWERING = new Backoff(Duration.ofMillis(500), Duration.ofSeconds(10));

    private static final int SILENT_AFTER = 4;

    private final long ownRun;
    private final LongSupplier numbers;
    private @Nullable Offer ours;
    private @Nullable OfferMessage theirs;
    private long sequence;
    private int unanswered;
    private boolean owesReply;
    private Duration due = Duration.ZERO;

    /** @param numbers rises with each call, and begins at another value in each run */
    OfferExchange(long ownRun, LongSupplier numbers) {
        this.ownRun = ownRun;
        this.numbers = numbers;
    }

    Optional<Offer> theirs() {
        return Optional.ofNullable(theirs).map(OfferMessage::offer);
    }

    /** Whether the peer has ignored several offers, as one without NAT traversal does. */
    boolean isSilent() {
        return theirs == null && unanswered >= SILENT_AFTER;
    }

    void receive(OfferMessage message) {
        if (theirs == null || message.sequence() >= theirs.sequence()) {
            theirs = message;
            owesReply |= message.asksForReply();
        }
    }

    /** Returns the message that is due, if any. */
    Optional<OfferMessage> send(Offer offer, Duration now) {
        if (theirs == null && offer.need() == Offer.Need.NONE) {
            return Optional.empty();
        }
        if (!offer.equals(ours)) {
            ours = offer;
            sequence = numbers.getAsLong();
            if (!isSilent()) {
                unanswered = 0;
                due = now;
            }
        }
        boolean asks = theirs == null || theirs.acknowledged() != sequence;
        boolean retries = asks && now.compareTo(due) >= 0;
        if (!retries && !owesReply) {
            return Optional.empty();
        }
        if (asks) {
            due = now.plus((theirs == null ? RETRY : RETRY_ANSWERING).delay(unanswered++));
        }
        owesReply = false;
        return Optional.of(new OfferMessage(ownRun, sequence, theirs == null ? 0 : theirs.sequence(), asks, offer));
    }
}
