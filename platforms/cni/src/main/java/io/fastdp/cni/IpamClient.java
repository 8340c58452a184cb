package io.fastdp.cni;

import io.fastdp.cni.CniException.Code;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/**
 * A blocking client of the agent's IP address allocator, for CNI calls. It looks up and releases addresses, and reports
 * failures as CNI errors. Thread-safe.
 */
final class IpamClient {

    private final AddressControl allocator;

    private IpamClient(AddressControl allocator) {
        this.allocator = allocator;
    }

    static IpamClient of(AttachmentService attachments) throws CniException {
        return new IpamClient(attachments.addresses().orElseThrow(IpamClient::unavailable));
    }

    static CniException unavailable() {
        return new CniException(
                Code.TRY_AGAIN_LATER,
                "unable to allocate IP address: the agent is starting, or IPAM is disabled because --ipalloc-range is empty");
    }

    List<Cidr> lookup(String container, Optional<Cidr> subnet) throws CniException {
        AllocatorReply reply = call(n -> new AllocatorEvent.Lookup(n, container, subnet));
        if (reply instanceof AllocatorReply.Addresses found) {
            return found.addresses();
        }
        throw new CniException(Code.OTHER, "unable to allocate IP address: " + reason(reply));
    }

    /** Releases all addresses of a container; succeeds if it has none. */
    void release(String container) throws CniException {
        AllocatorReply reply = call(n -> new AllocatorEvent.Delete(n, container));
        boolean wasFree = reply instanceof AllocatorReply.Failed failed && failed.nothingToRelease();
        // A runtime does not retry after a success, so a failed release must throw, or the address would leak.
        if (!wasFree && !(reply instanceof AllocatorReply.Done)) {
            throw new CniException(
                    Code.OTHER, "unable to release the addresses of container " + container + ": " + reason(reply));
        }
    }

    private static String reason(AllocatorReply reply) {
        return reply instanceof AllocatorReply.Failed failed ? failed.text() : "cancelled";
    }

    /** The identifiers of all containers with an address. */
    Set<String> owners() throws CniException {
        return CniFutures.await(allocator.allAddresses()).keySet();
    }

    private AllocatorReply call(LongFunction<AllocatorEvent.Request> request) throws CniException {
        CompletableFuture<AllocatorReply> reply = allocator.ask(request);
        try {
            return CniFutures.await(reply);
        } finally {
            reply.cancel(false); // cancels the request if it is still pending
        }
    }
}
