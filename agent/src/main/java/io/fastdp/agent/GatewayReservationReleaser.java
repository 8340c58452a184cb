package io.fastdp.agent;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.AttachmentHooks;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorStatus;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;

/**
 * Releases the reservation of a Docker network's gateway address. The IP address allocator (IPAM) reserves such an
 * address so that no container gets it. The reservation must be released before {@code fastdp expose} can assign the
 * address to a host's bridge. Thread-safe.
 *
 * <p>Each node manages a part of the address range, and the reservation is stored on the node whose part contains the
 * address. This class asks that node, which may be this one, to delete the reservation. If the node does not answer,
 * the subsequent attempt to allocate the address reports why.
 */
record GatewayReservationReleaser(PeerRpc rpc, AddressControl allocator) {
    static final RpcKind<Request, RpcKind.Empty> KIND =
            RpcKind.of("release-reservation", RpcKind.Access.MEMBERS, Request.class, RpcKind.Empty.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    record Request(String address) implements JsonRecord {}

    /** Registers the handler for other nodes' requests, and returns the hooks with which this node sends its own. */
    static AttachmentHooks register(PeerRpc rpc, AddressControl allocator) {
        var releaser = new GatewayReservationReleaser(rpc, allocator);
        rpc.register(KIND, (requester, request) -> releaser.handle(request));
        return AttachmentHooks.NONE.withReservations(releaser::request);
    }

    private CompletionStage<?> request(Inet4Address address) {
        return allocator
                .status()
                .entryOf(address)
                .map(AllocatorStatus.Entry::peer)
                .<CompletionStage<?>>map(owner ->
                        rpc.request(owner, KIND.name(), KIND.arguments(new Request(address.getHostAddress())), TIMEOUT))
                .orElseGet(() -> delete(address));
    }

    private RpcKind.Empty handle(Request request) throws IOException, InterruptedException {
        try {
            delete(Cidr.parseAddress(request.address())).get();
            return new RpcKind.Empty();
        } catch (IllegalArgumentException | ExecutionException e) {
            throw new IOException("the reservation cannot be released: " + e.getMessage(), e);
        }
    }

    private CompletableFuture<?> delete(Inet4Address address) {
        return allocator.ask(n -> new AllocatorEvent.Delete(n, AttachmentService.reservationOf(address)));
    }
}
