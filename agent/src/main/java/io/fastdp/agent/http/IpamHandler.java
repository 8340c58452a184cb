package io.fastdp.agent.http;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.ApiResponse;
import io.fastdp.feature.http.ApiResponse.Part;
import io.fastdp.ipam.AllocatorConfig;
import io.fastdp.ipam.AllocatorEvent;
import io.fastdp.ipam.AllocatorReply;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.service.AddressControl;
import java.net.Inet4Address;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Handles the IPAM requests of the HTTP API ({@code /ip}, {@code /ring}, {@code /ipinfo}) with
 * Weave Net's status codes and messages. Thread-safe; does not block: a request that needs address space completes when
 * space is available, and cancelling it withdraws it from the allocator.
 */
final class IpamHandler {
    private static final Logger LOG = LoggerFactory.getLogger(IpamHandler.class);

    private static final int ID = 1;
    private static final int ADDRESS = 2;
    private static final int PREFIX = 3;

    private IpamHandler() {}

    static boolean handles(String path) {
        List<String> parts = parts(path);
        return switch (parts.get(0)) {
            case "ip" -> parts.size() <= PREFIX + 1 && parts.stream().noneMatch(String::isEmpty);
            case "ring" -> parts.size() == 1;
            case "peer" -> parts.size() == 2 && !parts.get(ID).isEmpty();
            case "ipinfo" -> path.equals("/ipinfo/defaultsubnet") || path.equals("/ipinfo/tracker");
            default -> false;
        };
    }

    static boolean primes(String path) {
        return parts(path).get(0).equals("ring");
    }

    /** Whether the request is exempt from the response timeout. */
    static boolean mayWait(ApiRequest request) {
        return handles(request.path());
    }

    /** @param fixed supplies the list's members for the fixed range */
    static CompletionStage<ApiResponse> answer(
            AddressControl addresses, ApiRequest request, Supplier<ObjectNode> fixed) {
        if (request.crossOrigin() && !request.reads()) {
            return completedFuture(ApiResponse.refusedToWebPages());
        }
        List<String> parts = parts(request.path());
        try {
            return switch (parts.get(0)) {
                case "ring" -> request.reads() ? prime(addresses) : wrongMethod();
                case "ipinfo" -> request.reads() ? info(addresses, request.path()) : wrongMethod();
                default -> ip(addresses, request, parts, fixed);
            };
        } catch (IllegalArgumentException e) {
            return completedFuture(ApiResponse.error(400, String.valueOf(e.getMessage())));
        }
    }

    private static CompletionStage<ApiResponse> ip(
            AddressControl addresses, ApiRequest request, List<String> parts, Supplier<ObjectNode> fixed) {
        return switch (parts.size()) {
            case ID -> request.reads() ? list(addresses, fixed.get()) : wrongMethod();
            case ADDRESS -> container(addresses, request, parts.get(ID));
            case PREFIX -> request.deletes() ? free(addresses, parts.get(ID), parts.get(ADDRESS)) : wrongMethod();
            default -> subnet(addresses, request, parts.get(ID), parts.get(ADDRESS) + "/" + parts.get(PREFIX));
        };
    }

    private static CompletionStage<ApiResponse> container(AddressControl addresses, ApiRequest request, String id) {
        if (request.posts()) {
            return allocate(addresses, request, id, Optional.empty());
        }
        if (request.reads()) {
            return lookup(addresses, id, Optional.empty());
        }
        return request.deletes()
                ? submit(addresses, n -> new AllocatorEvent.Delete(n, id), answer -> noContent(answer, ""))
                : wrongMethod();
    }

    private static CompletionStage<ApiResponse> subnet(
            AddressControl addresses, ApiRequest request, String id, String text) {
        if (request.puts()) {
            return claim(addresses, request, id, text);
        }
        if (!request.posts() && !request.reads()) {
            return wrongMethod();
        }
        Cidr subnet = Cidr.parse(text);
        AllocatorConfig.requireSubnet(subnet);
        return request.posts()
                ? allocate(addresses, request, id, Optional.of(subnet))
                : lookup(addresses, id, Optional.of(subnet));
    }

    private static CompletionStage<ApiResponse> allocate(
            AddressControl addresses, ApiRequest request, String id, Optional<Cidr> subnet) {
        boolean container = request.isTrue("check-alive");
        return submit(
                addresses,
                n -> new AllocatorEvent.Allocate(n, id, subnet, container),
                answer -> logFailure(id, answer, listOfAddresses(answer)));
    }

    private static CompletionStage<ApiResponse> lookup(AddressControl addresses, String id, Optional<Cidr> subnet) {
        return submit(addresses, n -> new AllocatorEvent.Lookup(n, id, subnet), IpamHandler::listOfAddresses);
    }

    private static CompletionStage<ApiResponse> claim(
            AddressControl addresses, ApiRequest request, String id, String text) {
        Cidr address = Cidr.parse(text);
        boolean container = request.isTrue("check-alive");
        boolean lenient = request.isTrue("noErrorOnUnknown");
        return submit(
                addresses,
                n -> new AllocatorEvent.Claim(n, id, address, container, lenient),
                answer -> logFailure(id, answer, noContent(answer, "Unable to claim: ")));
    }

    /** Also logs a failure, because scripts may ignore the response. */
    private static ApiResponse logFailure(String id, AllocatorReply answer, ApiResponse response) {
        if (answer instanceof AllocatorReply.Failed failed) {
            LOG.warn("[allocator] No address for {}: {}", id, failed.text());
        }
        return response;
    }

    private static CompletionStage<ApiResponse> free(AddressControl addresses, String id, String text) {
        Inet4Address address = Cidr.parseAddress(text);
        return submit(
                addresses,
                n -> new AllocatorEvent.Free(n, id, address),
                answer -> noContent(answer, "Unable to free: "));
    }

    private static CompletionStage<ApiResponse> list(AddressControl addresses, ObjectNode fixed) {
        return submit(addresses, n -> new AllocatorEvent.ListPart(n, ""), reply -> listing(addresses, reply, fixed));
    }

    private static CompletionStage<ApiResponse> prime(AddressControl addresses) {
        return submit(addresses, AllocatorEvent.Prime::new, answer -> ApiResponse.ok(""));
    }

    private static CompletionStage<ApiResponse> info(AddressControl addresses, String path) {
        boolean subnet = path.equals("/ipinfo/defaultsubnet");
        // no tracker is built in
        return completedFuture(
                ApiResponse.ok(subnet ? addresses.status().defaultSubnet().toString() : "\n"));
    }

    static CompletionStage<ApiResponse> submit(
            AddressControl addresses,
            LongFunction<AllocatorEvent.Request> request,
            Function<AllocatorReply, ApiResponse> text) {
        CompletableFuture<AllocatorReply> answer = addresses.ask(request);
        return ApiResponse.cancelling(answer, answer.thenApply(reply -> response(reply, text)));
    }

    private static ApiResponse response(AllocatorReply reply, Function<AllocatorReply, ApiResponse> text) {
        return reply instanceof AllocatorReply.Cancelled ? ApiResponse.ok("cancelled") : text.apply(reply);
    }

    private static ApiResponse listOfAddresses(AllocatorReply reply) {
        if (reply instanceof AllocatorReply.Addresses found) {
            return ApiResponse.ok(found.addresses().stream().map(Cidr::toString).collect(Collectors.joining(" ")));
        }
        return failed(reply, "");
    }

    private static ApiResponse noContent(AllocatorReply reply, String prefix) {
        return reply instanceof AllocatorReply.Failed ? failed(reply, prefix) : ApiResponse.noContent();
    }

    private static ApiResponse listing(AddressControl addresses, AllocatorReply reply, ObjectNode fixed) {
        if (!(reply instanceof AllocatorReply.Listing listing)) {
            return failed(reply, "");
        }

        List<ObjectNode> first = owned(listing.owned());
        String all = JsonWriter.goCompact(fixed.putPOJO("owned", first.isEmpty() ? Json.NULL : first));
        return listing.next()
                .map(next -> new ApiResponse(
                        200, ApiResponse.JSON, withoutSuffix(all, "]}"), Optional.of(() -> more(addresses, next))))
                .orElseGet(() -> new ApiResponse(200, ApiResponse.JSON, all));
    }

    private static CompletionStage<Part> more(AddressControl addresses, String from) {
        return addresses.ask(n -> new AllocatorEvent.ListPart(n, from)).thenApply(reply -> {
            if (!(reply instanceof AllocatorReply.Listing listing)) {
                throw new IllegalStateException("the address listing was interrupted: " + reply);
            }
            // The JSON array is already open, so drop the opening bracket. This part may be empty.
            String owned =
                    withoutSuffix(JsonWriter.goCompact(owned(listing.owned())).substring(1), "]");
            return new Part(
                    (owned.isEmpty() ? "" : ",") + owned + (listing.next().isEmpty() ? "]}" : ""),
                    listing.next().map(next -> () -> more(addresses, next)));
        });
    }

    private static String withoutSuffix(String json, String end) {
        return json.substring(0, json.length() - end.length());
    }

    private static List<ObjectNode> owned(Map<String, List<Cidr>> listed) {
        List<ObjectNode> owned = new ArrayList<>();
        listed.forEach((id, addresses) -> owned.add(Json.object()
                .put("containerid", id)
                .putPOJO("addrs", addresses.stream().map(Cidr::toString).toList())));
        return owned;
    }

    static ApiResponse failed(AllocatorReply reply, String prefix) {
        return ApiResponse.error(
                400, prefix + (reply instanceof AllocatorReply.Failed failed ? failed.text() : reply.toString()));
    }

    static List<String> parts(String path) {
        return Arrays.asList(path.substring(Math.min(1, path.length())).split("/", -1));
    }

    private static CompletionStage<ApiResponse> wrongMethod() {
        return completedFuture(ApiResponse.wrongMethod());
    }
}
