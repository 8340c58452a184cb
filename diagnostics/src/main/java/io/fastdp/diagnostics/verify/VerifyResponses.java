package io.fastdp.diagnostics.verify;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.log.LogMessageFormatter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Encodes and parses the RPC responses that a node sends for the steps of {@code fastdp verify}. The parsers throw a
 * {@code JsonFieldException} if a response is malformed. A node that refuses a step sends an empty response, for which
 * the list parsers return an empty list.
 */
public final class VerifyResponses {
    private VerifyResponses() {}

    /**
     * The endpoint that the step {@code begin} created.
     *
     * @param ipv6 blank if it has no IPv6 address
     * @param exposed whether the node's bridge has an address
     * @param directRouting whether the node has direct routing turned on
     * @param secondary whether the node is part of a secondary network, which leads to no other network
     * @param multicast empty if the node's release has no multicast test
     */
    public record Endpoint(
            String ipv4,
            String ipv6,
            boolean exposed,
            boolean directRouting,
            boolean secondary,
            Optional<Multicast> multicast) {
        Map<String, Object> fields() {
            Map<String, Object> fields = new HashMap<>(
                    Map.of("address", ipv4, "address6", ipv6, "exposed", exposed, "directRouting", directRouting));
            fields.put("secondary", secondary);
            multicast.ifPresent(
                    it -> fields.put("multicast", Map.of("allowed", it.isAllowed(), "snooping", it.isSnooping())));
            return fields;
        }
    }

    /**
     * How a node treats multicast.
     *
     * @param isAllowed false with {@code --allow-mcast=false}
     * @param isSnooping whether it runs with {@code --multicast-snooping}
     */
    public record Multicast(boolean isAllowed, boolean isSnooping) {}

    /**
     * The result of the step {@code group-send}.
     *
     * @param error why the kernel refused a datagram; blank if it sent all
     * @param withheld the peer names of the neighbours that the node's filter spared throughout
     * @param kernelError why the node's kernel does not apply that filter; blank if it does
     */
    record Sent(String error, List<String> withheld, String kernelError) {
        Map<String, Object> fields() {
            return Map.of("error", error, "withheld", withheld, "kernelError", kernelError);
        }
    }

    static Sent sent(Map<String, Object> response) {
        JsonField root = JsonField.root(response);
        return new Sent(
                LogMessageFormatter.singleLine(root.get("error").string()),
                root.get("withheld").list(JsonField::string),
                LogMessageFormatter.singleLine(root.get("kernelError").string()));
    }

    /**
     * The datagrams of one sender in the result of the step {@code group-count}.
     *
     * @param distinct how many of them have arrived
     * @param copies the same, including duplicates
     */
    record Received(int distinct, int copies) {}

    static Map<String, Object> ofReceived(List<Received> senders) {
        return Map.of(
                "received",
                senders.stream()
                        .map(each -> Map.of(
                                "distinct", Json.numeral(each.distinct()), "copies", Json.numeral(each.copies())))
                        .toList());
    }

    static List<Received> received(Map<String, Object> response) {
        return list(
                response,
                "received",
                each -> new Received(
                        each.get("distinct").intValue(), each.get("copies").intValue()));
    }

    /**
     * The result of the step {@code direct}, in peer names.
     *
     * @param routed the nodes to whose endpoints this node's endpoint sends without a tunnel
     * @param pending the nodes with a direct path, which the packets of the endpoints do not take
     */
    public record Direct(List<String> routed, List<String> pending) {
        Map<String, Object> fields() {
            return Map.of("routed", routed, "pending", pending);
        }
    }

    public static Direct direct(Map<String, Object> response) {
        return new Direct(list(response, "routed", JsonField::string), list(response, "pending", JsonField::string));
    }

    /**
     * One connection attempt of the step {@code outside}.
     *
     * @param failure blank if the address was reached
     */
    public record Attempt(String name, String failure) {}

    public static Endpoint endpoint(Map<String, Object> response) {
        JsonField root = JsonField.root(response);
        // Releases without IPv6 omit address6.
        return new Endpoint(
                address(root.get("address")),
                root.get("address6").optional(VerifyResponses::address).orElse(""),
                root.get("exposed").booleanValue(),
                root.get("directRouting").optional(JsonField::booleanValue).orElse(false),
                root.get("secondary").optional(JsonField::booleanValue).orElse(false),
                root.get("multicast")
                        .optional(it -> new Multicast(
                                it.get("allowed").booleanValue(),
                                it.get("snooping").booleanValue())));
    }

    private static String address(JsonField field) {
        return field.string().replaceAll("[^0-9a-f:.]", "");
    }

    static Map<String, Object> ofPaths(List<PathProber.Result> results) {
        return Map.of(
                "paths",
                results.stream()
                        .map(result -> Map.of(
                                "micros",
                                Json.numeral(result.micros()),
                                "mtu",
                                Json.numeral(result.mtu()),
                                "limit",
                                Json.numeral(result.limit())))
                        .toList());
    }

    public static List<ReachabilityMatrix.Path> paths(Map<String, Object> response) {
        return list(
                response,
                "paths",
                path -> new ReachabilityMatrix.Path(
                        path.get("micros").intValue(),
                        path.get("mtu").intValue(),
                        path.get("limit").intValue()));
    }

    static Map<String, Object> ofSenders(List<String> senders) {
        return Map.of("heard", senders);
    }

    /** The addresses from which packets arrived. */
    public static List<String> senders(Map<String, Object> response) {
        return list(response, "heard", JsonField::string);
    }

    static Map<String, Object> ofMegabits(long perSecond) {
        return Map.of("mbits", Json.numeral(perSecond));
    }

    public static int megabits(Map<String, Object> response) {
        return JsonField.root(response).get("mbits").intValue();
    }

    static Map<String, Object> ofAttempts(List<Attempt> attempts) {
        return Map.of(
                "ways",
                attempts.stream()
                        .map(each -> Map.of("name", each.name(), "failure", each.failure()))
                        .toList());
    }

    public static List<Attempt> attempts(Map<String, Object> response) {
        return list(
                response,
                "ways",
                each -> new Attempt(
                        LogMessageFormatter.singleLine(each.get("name").string()),
                        LogMessageFormatter.singleLine(each.get("failure").string())));
    }

    private static <T> List<T> list(Map<String, Object> response, String key, Function<JsonField, T> reader) {
        return response.isEmpty()
                ? List.of()
                : JsonField.root(response).get(key).list(reader);
    }
}
