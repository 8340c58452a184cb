package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.Prime;
import io.fastdp.ipam.AllocatorEvent.Request;
import io.fastdp.ipam.address.Ipv4;
import java.util.ArrayList;
import java.util.List;

/** Queues the client requests that the allocator cannot answer yet, in order of arrival. Not thread-safe. */
record PendingRequests(List<WaitingClaim> claims, List<Allocate> allocates, List<Prime> primes) {
    PendingRequests() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    boolean isEmpty() {
        return claims.isEmpty() && allocates.isEmpty() && primes.isEmpty();
    }

    /** A pending claim. Its reply may have been sent already. */
    static final class WaitingClaim {
        private final Claim claim;
        private boolean answered;
        private boolean explained;
        private int failedSends;

        WaitingClaim(Claim claim) {
            this.claim = claim;
        }

        Claim claim() {
            return claim;
        }

        long address() {
            return Ipv4.toLong(claim.address().address());
        }

        /** Whether success was reported, or no reply is wanted. Either way, the address is in use already. */
        boolean isAnswered() {
            return answered || claim.request() == Request.NO_REPLY;
        }

        void setAnswered() {
            answered = true;
        }

        /** True at the first call only. */
        boolean explainOnce() {
            boolean first = !explained;
            explained = true;
            return first;
        }

        int failedSend() {
            return ++failedSends;
        }
    }
}
