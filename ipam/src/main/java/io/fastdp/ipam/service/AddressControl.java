package io.fastdp.ipam.service;

import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * The interface through which other modules send requests to the IP address allocator and read its status. Thread-safe;
 * no method blocks.
 */
public interface AddressControl {
    /** Returns the most recently published status. */
    AllocatorStatus status();

    /**
     * Submits a request. The reply may never come; a caller that gives up cancels the future.
     *
     * @param request creates the request from the number assigned to it
     */
    CompletableFuture<AllocatorReply> ask(LongFunction<AllocatorEvent.Request> request);

    /** Releases all addresses of an identifier, without waiting for the reply. */
    default void release(String identifier) {
        var _ = ask(n -> new AllocatorEvent.Delete(n, identifier));
    }

    /** All addresses by identifier. */
    default CompletableFuture<Map<String, List<Cidr>>> allAddresses() {
        return allAddresses("", new TreeMap<>());
    }

    private CompletableFuture<Map<String, List<Cidr>>> allAddresses(String from, Map<String, List<Cidr>> all) {
        return ask(n -> new AllocatorEvent.ListPart(n, from)).thenCompose(reply -> {
            if (!(reply instanceof AllocatorReply.Listing listing)) {
                throw new IllegalStateException("the addresses cannot be listed: " + reply);
            }
            all.putAll(listing.owned());
            return listing.next()
                    .map(next -> allAddresses(next, all))
                    .orElseGet(() -> CompletableFuture.completedFuture(all));
        });
    }

    /**
     * Withdraws a request whose caller has disconnected. If it is still pending, it is answered with
     * {@link AllocatorReply.Cancelled}.
     */
    void withdraw(long request);
}
