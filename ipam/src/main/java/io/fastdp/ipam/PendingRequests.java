package io.fastdp.ipam;

import io.fastdp.ipam.AllocatorEvent.Allocate;
import io.fastdp.ipam.AllocatorEvent.Claim;
import io.fastdp.ipam.AllocatorEvent.Prime;
import io.fastdp.ipam.AllocatorEvent.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Queues the client requests that the allocator cannot answer yet, in order of arrival. Not thread-safe. */
final class PendingRequests {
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

    private List<WaitingClaim> claims = new ArrayList<>();
    private List<Allocate> allocates = new ArrayList<>();
    private List<Prime> primes = new ArrayList<>();

    void add(WaitingClaim claim) {
        claims.add(claim);
    }

    void add(Allocate allocate) {
        allocates.add(allocate);
    }

    void add(Prime prime) {
        primes.add(prime);
    }

    List<WaitingClaim> claims() {
        return claims;
    }

    List<Allocate> allocates() {
        return allocates;
    }

    boolean isEmpty() {
        return claims.isEmpty() && allocates.isEmpty() && primes.isEmpty();
    }

    /**
     * Retries all requests and keeps the unfinished ones. Claims go first, since their addresses may be in use already.
     */
    void retry(Predicate<WaitingClaim> claim, Predicate<Allocate> allocate, Predicate<Prime> prime) {
        claims = rest(claims, claim);
        allocates = rest(allocates, allocate);
        primes = rest(primes, prime);
    }

    /** Removes and returns the matching requests. */
    List<WaitingClaim> takeClaims(Predicate<WaitingClaim> which) {
        List<WaitingClaim> taken = claims.stream().filter(which).toList();
        claims.removeAll(taken);
        return taken;
    }

    /** Removes and returns the matching requests. */
    List<Allocate> takeAllocates(Predicate<Allocate> which) {
        List<Allocate> taken = allocates.stream().filter(which).toList();
        allocates.removeAll(taken);
        return taken;
    }

    /** Removes and returns the matching requests. */
    List<Prime> takePrimes(Predicate<Prime> which) {
        List<Prime> taken = primes.stream().filter(which).toList();
        primes.removeAll(taken);
        return taken;
    }

    private static <T> List<T> rest(List<T> waiting, Predicate<T> done) {
        List<T> rest = new ArrayList<>(waiting.size());
        for (T one : waiting) {
            if (!done.test(one)) {
                rest.add(one);
            }
        }
        return rest;
    }
}
