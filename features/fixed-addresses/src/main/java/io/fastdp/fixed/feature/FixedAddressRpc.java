package io.fastdp.fixed.feature;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.attach.PodRef;
import io.fastdp.diagnostics.rpc.PeerRpc;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.rpc.RpcResult.Detail;
import io.fastdp.diagnostics.rpc.RpcResult.Outcome;
import io.fastdp.fixed.FixedAddresses;
import io.fastdp.fixed.GrantTransport;
import io.fastdp.fixed.pod.Grant;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** Connects {@link FixedAddresses} to the other nodes' agents. */
final class FixedAddressRpc {
    static final RpcKind<Request, Response> KIND =
            RpcKind.of("confirm-fixed-address", RpcKind.Access.MEMBERS_IN_BURSTS, Request.class, Response.class);

    private FixedAddressRpc() {}

    record Pod(String namespace, String name, String uid) implements JsonRecord {
        static Pod of(PodRef pod) {
            return new Pod(pod.namespace(), pod.name(), pod.uid());
        }

        PodRef toRef() {
            return new PodRef(namespace, name, uid);
        }
    }

    /** A {@link Grant}. */
    record Request(String address, Pod pod, List<Pod> replaced) implements JsonRecord {}

    /** @param claimant the holder of an explicit claim of the address */
    record Response(Optional<String> claimant) implements JsonRecord {}

    static CompletionStage<Optional<String>> send(PeerRpc rpc, PeerName node, Grant grant, Duration timeout) {
        Request request = new Request(
                grant.address().getHostAddress(),
                Pod.of(grant.pod()),
                grant.replaced().stream().map(Pod::of).toList());
        return rpc.request(node, KIND.name(), KIND.arguments(request), timeout).thenCompose(result -> {
            try {
                return CompletableFuture.completedFuture(
                        result.answerOrThrow(KIND).claimant());
            } catch (IOException e) {
                boolean isAlive = result.outcome() == Outcome.REFUSED
                        || (result.outcome() == Outcome.LATE && result.detail() != Detail.UNACKNOWLEDGED);
                return CompletableFuture.failedFuture(isAlive ? new GrantTransport.BusyException(e) : e);
            }
        });
    }

    static Response handle(FixedAddresses fixed, Request request) throws IOException, InterruptedException {
        try {
            return new Response(fixed.confirm(new Grant(
                    Cidr.parseAddress(request.address()),
                    request.pod().toRef(),
                    request.replaced().stream().map(Pod::toRef).collect(Collectors.toSet()))));
        } catch (IllegalArgumentException | ExecutionException | TimeoutException e) {
            throw new IOException("the address cannot be confirmed: " + e.getMessage(), e);
        }
    }
}
