package io.fastdp.agent.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.net.InetAddresses;
import io.fastdp.agent.status.AgentControl;
import io.fastdp.base.concurrent.Futures;
import io.fastdp.base.concurrent.Transaction;
import io.fastdp.base.log.LogMessageFormatter;
import io.fastdp.controller.attach.AttachRequest;
import io.fastdp.controller.attach.AttachmentService;
import io.fastdp.controller.attach.AttachmentService.Attached;
import io.fastdp.controller.attach.BridgePorts;
import io.fastdp.controller.attach.ExposeMode;
import io.fastdp.controller.attach.InterfaceOptions;
import io.fastdp.controller.attach.InterfaceRequest;
import io.fastdp.controller.attach.NamespaceRef;
import io.fastdp.controller.attach.RequestedAddress;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.ipam.address.Cidr;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Handles the HTTP requests that change the node: connecting to and forgetting peers, attaching containers and bridges,
 * exposing the host, leaving the network. Thread-safe; does not block.
 */
record ControlHandler(AgentControl agent) {
    private static final Set<String> PATHS = Set.of(
            "/connect",
            "/forget",
            "/expose",
            "/attach",
            "/detach",
            "/attach-bridge",
            "/detach-bridge",
            "/peer",
            "/hand-back");

    /** Followed by address and prefix length. */
    private static final String EXPOSE = "/expose/";

    private static final int TIMED_OUT = 504;
    private static final String STARTING = "the agent is still starting; try again";

    static boolean handles(String path) {
        return PATHS.contains(path) || path.startsWith(EXPOSE);
    }

    /**
     * Whether the request is exempt from the response timeout, because it may wait for address space from other peers.
     */
    static boolean mayWait(ApiRequest request) {
        return !request.all("address").isEmpty();
    }

    CompletionStage<ApiResponse> answer(ApiRequest request) {
        if (!allowsMethod(request)) {
            return completedFuture(ApiResponse.wrongMethod());
        }
        if (request.crossOrigin()) {
            return completedFuture(ApiResponse.refusedToWebPages());
        }
        if (request.path().startsWith(EXPOSE)) {
            return request.posts() ? expose(request) : hide(request);
        }
        return switch (request.path()) {
            case "/connect" -> connect(request);
            case "/forget" -> forget(request);
            case "/attach" -> attach(request);
            case "/expose" -> exposeWanted(request);
            case "/attach-bridge" -> onBridge(request, agent::attachBridge);
            case "/detach-bridge" -> onBridge(request, agent::detachBridge);
            case "/peer" -> leave();
            case "/hand-back" -> agent.handBack().thenApply(ApiResponse::ok).exceptionally(ControlHandler::failed);
            default -> detach(request);
        };
    }

    /** Whether the path supports the request's method. */
    private static boolean allowsMethod(ApiRequest request) {
        return switch (request.path()) {
            case "/peer" -> request.deletes();
            default -> request.path().startsWith(EXPOSE) ? request.posts() || request.deletes() : request.posts();
        };
    }

    private CompletionStage<ApiResponse> connect(ApiRequest request) {
        return agent.connect(request.all("peer"), request.isTrue("replace"))
                .thenApply(ControlHandler::connected)
                .exceptionally(ControlHandler::failed);
    }

    private static ApiResponse connected(List<String> problems) {
        return problems.isEmpty() ? ApiResponse.ok("") : ApiResponse.errors(400, problems);
    }

    private CompletionStage<ApiResponse> forget(ApiRequest request) {
        return agent.forget(request.all("peer"))
                .thenApply(unmatched -> ApiResponse.ok(unmatched.stream()
                        .map(peer -> LogMessageFormatter.singleLine(peer)
                                + " is neither a target nor a member's address; see 'fastdp status targets'\n")
                        .collect(Collectors.joining())))
                .exceptionally(ControlHandler::failed);
    }

    private CompletionStage<ApiResponse> expose(ApiRequest request) {
        return onAddress(
                request,
                address -> onBridge(ports -> ports.expose(address, mode(request)))
                        .thenApply(added -> ApiResponse.noContent())
                        .exceptionally(e -> ApiResponse.error(500, "unable to expose: " + Futures.message(e))));
    }

    private static ExposeMode mode(ApiRequest request) {
        if (request.isTrue("hostOnly")) {
            return ExposeMode.HOST_ONLY;
        }
        return request.isTrue("skipNAT") ? ExposeMode.ROUTED : ExposeMode.MASQUERADED;
    }

    private CompletionStage<ApiResponse> hide(ApiRequest request) {
        return onAddress(
                request,
                address -> onBridge(ports -> ports.hide(address))
                        .thenCompose(was -> removeExposedNames(address).thenApply(removed -> was))
                        .thenApply(
                                was -> ApiResponse.ok((was ? address.address().getHostAddress() : "") + "\n"))
                        .exceptionally(ControlHandler::failed));
    }

    private CompletionStage<Void> removeExposedNames(Cidr address) {
        return agent.names()
                .map(names -> names.remove(AttachmentService.EXPOSED, address.address()))
                .orElseGet(() -> completedFuture(null));
    }

    private <T> CompletionStage<T> onBridge(Function<BridgePorts, CompletionStage<T>> work) {
        return agent.attachments()
                .map(AttachmentService::ports)
                .map(work)
                .orElseGet(() -> CompletableFuture.failedFuture(new IllegalStateException(STARTING)));
    }

    private static CompletionStage<ApiResponse> onAddress(
            ApiRequest request, Function<Cidr, CompletionStage<ApiResponse>> work) {
        return parseThen(
                () -> Cidr.parse(request.path().substring(EXPOSE.length())), "unable to parse ip addr: ", work);
    }

    /**
     * Parses a request's parameters and runs {@code work} on them; responds with 400 if they are invalid.
     *
     * @param errorPrefix prefix of the error message
     */
    private static <T> CompletionStage<ApiResponse> parseThen(
            Supplier<T> parser, String errorPrefix, Function<T, CompletionStage<ApiResponse>> work) {
        T parsed;
        try {
            parsed = parser.get();
        } catch (IllegalArgumentException e) {
            return completedFuture(ApiResponse.error(400, errorPrefix + e.getMessage()));
        }
        return work.apply(parsed);
    }

    /** {@code bridge} names another Linux bridge of this host. */
    private static CompletionStage<ApiResponse> onBridge(
            ApiRequest request, Function<String, CompletionStage<Boolean>> work) {
        return parseThen(
                () -> request.required("bridge"),
                "",
                bridge -> work.apply(bridge)
                        .thenApply(changed -> ApiResponse.noContent())
                        .exceptionally(ControlHandler::failed));
    }

    private CompletionStage<ApiResponse> leave() {
        agent.leave();
        return completedFuture(ApiResponse.noContent());
    }

    /**
     * Each {@code address} parameter requests one address from the allocator; {@code cidr} supplies a static address
     * instead.
     */
    private CompletionStage<ApiResponse> attach(ApiRequest request) {
        return parseThen(
                () -> attachRequest(request),
                "",
                wanted -> attempt(wanted.addresses(), network -> network.attach(wanted), Attached::addresses));
    }

    /** Exposes this host with the addresses that the {@code address} parameters request. */
    private CompletionStage<ApiResponse> exposeWanted(ApiRequest request) {
        return parseThen(
                () -> wanted(request),
                "",
                wanted -> attempt(wanted, network -> network.expose(wanted, mode(request)), Function.identity()));
    }

    /** The operation is cancelled if the client disconnects. */
    private <T> CompletionStage<ApiResponse> attempt(
            List<RequestedAddress> wanted,
            Function<AttachmentService, Transaction<T>> work,
            Function<T, List<Cidr>> addresses) {
        if (agent.attachments().isEmpty()) {
            return completedFuture(ApiResponse.error(500, STARTING));
        }
        if (agent.addresses().isEmpty() && wanted.stream().anyMatch(RequestedAddress.Free.class::isInstance)) {
            return completedFuture(ApiResponse.notFound());
        }
        AttachmentService network = agent.attachments().get();
        CompletableFuture<T> answer = work.apply(network).result();
        CompletableFuture<ApiResponse> response = answer.thenApply(result ->
                        ApiResponse.ok(addresses.apply(result).stream()
                                .flatMap(address -> network.ofContainer(address).stream())
                                .map(address -> InetAddresses.toAddrString(address.address()) + "\n")
                                .collect(Collectors.joining())))
                .exceptionally(ControlHandler::failed);
        return ApiResponse.cancelling(answer, response);
    }

    private CompletionStage<ApiResponse> detach(ApiRequest request) {
        return parseThen(
                () -> {
                    request.required("container");
                    return interfaceRequest(request, List.of(Cidr.parse(request.required("cidr"))));
                },
                "",
                wanted -> onBridge(ports -> ports.detach(wanted))
                        .thenApply(was -> ApiResponse.ok(
                                (was ? wanted.addresses().get(0).address().getHostAddress() : "") + "\n"))
                        .exceptionally(ControlHandler::failed));
    }

    private static AttachRequest attachRequest(ApiRequest request) {
        String container = request.required("container");
        List<RequestedAddress> wanted = request.all("address").isEmpty()
                ? List.of(new RequestedAddress.Given(Cidr.parse(request.required("cidr"))))
                : wanted(request);
        return AttachRequest.unrouted(
                request.first("identifier").orElse(container), wanted, interfaceRequest(request, List.of()));
    }

    private static List<RequestedAddress> wanted(ApiRequest request) {
        return request.all("address").stream().map(RequestedAddress::parse).toList();
    }

    /**
     * {@code container} names a network namespace (path, name or process id), {@code id} is the container's id, and
     * {@code identifier} is the IPAM owner of the address. {@code multicast=false} omits the multicast route.
     */
    private static InterfaceRequest interfaceRequest(ApiRequest request, List<Cidr> addresses) {
        String container = request.required("container");
        return new InterfaceRequest(
                request.first("id").orElse(container),
                NamespaceRef.parse(container),
                addresses,
                request.first("ifname").orElse(InterfaceRequest.DEFAULT_INTERFACE),
                request.first("identifier"),
                request.first("multicast").filter("false"::equals).isPresent()
                        ? InterfaceOptions.WITHOUT_ROUTES
                        : InterfaceOptions.DEFAULT);
    }

    private static ApiResponse failed(Throwable failure) {
        String message = Futures.message(failure);
        return switch (Futures.cause(failure)) {
            case RejectedExecutionException _ -> ApiResponse.rejected();
            case AttachmentService.UnassignedException e ->
                ApiResponse.error(400, (e.wanted().isEmpty() ? "" : "Unable to claim: ") + message);
            case TimeoutException _ -> ApiResponse.error(TIMED_OUT, message);
            default -> ApiResponse.error(500, message);
        };
    }
}
