package io.fastdp.policy.feature;

import com.google.common.base.Splitter;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonWriter;
import io.fastdp.feature.http.ApiRequest;
import io.fastdp.feature.http.HttpPath;
import io.fastdp.kubernetes.objects.ObjectList;
import io.fastdp.policy.model.ClusterPolicy;
import io.fastdp.policy.model.ClusterPolicyReader;
import io.fastdp.policy.model.NetworkPolicy;
import io.fastdp.policy.model.Policy;
import io.fastdp.policy.model.PolicyReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.DeflaterInputStream;
import java.util.zip.InflaterInputStream;

/** Encodes the policies of a request to {@code /policy/check}, and decodes them. Stateless. */
final class PolicyUpload {
    private static final String PLAIN = "policies";

    /** For many policies: one JSON object in each line, compressed with zlib, in URL-safe Base64. */
    private static final String PACKED = "packed-policies";

    /** URL encoding makes JSON up to three times as long, and the request must have room for recorded rows too. */
    private static final int MAX_PLAIN_BYTES = HttpPath.MAX_QUERY_SIZE / 8;

    /** These limit the agent's memory for a request, which any local user may send. It parses one line at a time. */
    private static final int MAX_UNPACKED_BYTES = 8 << 20;

    private static final int MAX_LINE_BYTES = HttpPath.MAX_QUERY_SIZE / 2;

    private PolicyUpload() {}

    /** Returns the request's parameters, or empty if the policies are too large. */
    static Optional<Map<String, List<String>>> encode(List<Map<String, Object>> policies) throws IOException {
        List<String> lines = policies.stream().map(JsonWriter::compact).toList();
        byte[] all = String.join("\n", lines).getBytes(StandardCharsets.UTF_8);
        if (all.length <= MAX_PLAIN_BYTES) {
            return Optional.of(Map.of(PLAIN, List.of(JsonWriter.compact(Map.of("items", policies)))));
        }
        if (all.length > MAX_UNPACKED_BYTES || lines.stream().anyMatch(line -> line.length() > MAX_LINE_BYTES)) {
            return Optional.empty();
        }
        try (InputStream packed = new DeflaterInputStream(new ByteArrayInputStream(all))) {
            return Optional.of(Map.of(PACKED, List.of(Base64.getUrlEncoder().encodeToString(packed.readAllBytes()))));
        }
    }

    /** @throws IllegalArgumentException with a message for the client */
    static List<Policy> decode(ApiRequest request) {
        Optional<String> packed = request.first(PACKED);
        List<Policy> items;
        try {
            items = packed.isPresent() ? unpack(packed.get()) : parse(request.required(PLAIN));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "parameter \"" + (packed.isPresent() ? PACKED : PLAIN) + "\" is not valid JSON: " + e.getMessage(),
                    e);
        }
        for (Policy each : items) {
            if (each.name().name().isEmpty()
                    || (each instanceof NetworkPolicy && each.name().isClusterScoped())) {
                throw new IllegalArgumentException("a policy in \"policies\" lacks a name or a namespace");
            }
        }
        if (items.isEmpty()) {
            throw new IllegalArgumentException("parameter \"policies\" has no \"items\"");
        }
        return items;
    }

    /** Parses a list as printed by {@code kubectl get networkpolicies -o json}. */
    private static List<Policy> parse(String json) throws IOException {
        ObjectList list = JsonField.parse(json).asLenient(ObjectList.class);
        return list.itemsAs(JsonField.class).stream().map(PolicyUpload::policy).toList();
    }

    private static List<Policy> unpack(String packed) throws IOException {
        byte[] all;
        try (InputStream in = new InflaterInputStream(
                new ByteArrayInputStream(Base64.getUrlDecoder().decode(packed)))) {
            all = in.readNBytes(MAX_UNPACKED_BYTES + 1);
        }
        List<Policy> policies = new ArrayList<>();
        for (String line : Splitter.on('\n').split(new String(all, StandardCharsets.UTF_8))) {
            if (all.length > MAX_UNPACKED_BYTES || line.length() > MAX_LINE_BYTES) {
                throw new IllegalArgumentException("parameter \"" + PACKED + "\" is too large");
            }
            policies.add(policy(JsonField.parse(line)));
        }
        return policies;
    }

    private static Policy policy(JsonField item) {
        return item.get("kind").value().equals(ClusterPolicy.KIND)
                ? ClusterPolicyReader.read(item.members())
                : PolicyReader.read(item.members());
    }
}
