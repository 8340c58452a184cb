package io.fastdp.diagnostics.report;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The verdict of the network policies on one connection, as {@code /policy/explain} returns it. Immutable.
 *
 * @param service present if the destination is in a Service range
 * @param dnsBlocked says that policies keep the source from the cluster's DNS server, if they do
 */
public record PolicyExplanation(
        String verdict,
        End destination,
        Side egress,
        Side ingress,
        Optional<Boolean> service,
        Optional<String> dnsBlocked)
        implements JsonRecord {
    /** The remedy for {@link #dnsBlocked}. */
    public static final String ALLOW_DNS = "allow UDP and TCP port 53 to the DNS pods in kube-system";

    /**
     * The verdict at one end of the connection.
     *
     * @param reason for people
     * @param isolatedBy the names of the policies that select the pod
     */
    public record Side(String verdict, String reason, List<String> isolatedBy) implements JsonRecord {
        public boolean allowed() {
            return verdict.equals("allowed");
        }
    }

    /** The pod and the node of an address, as far as it has them. */
    public record End(Optional<String> pod, Optional<String> node) implements JsonRecord {}

    /** A pod at one end of the connection. */
    public record Pod(@JsonProperty("pod") String name, String node, InetAddress address) implements JsonRecord {}

    /** Returns false if the agent has no verdict, because it does not enforce the policies or know the pod. */
    public boolean known() {
        return !verdict.equals("unknown");
    }

    public static PolicyExplanation parse(String json) throws IOException {
        return read(json, root -> root.as(PolicyExplanation.class));
    }

    /** Parses only the destination; empty if it is not a pod. */
    public static Optional<Pod> parseDestination(String json) throws IOException {
        return read(json, root -> {
            JsonField end = root.get("destination");
            return end.get("pod").optional(any -> end.as(Pod.class));
        });
    }

    private static <T> T read(String json, Function<JsonField, T> reader) throws IOException {
        try {
            return reader.apply(JsonField.parse(json));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }
}
