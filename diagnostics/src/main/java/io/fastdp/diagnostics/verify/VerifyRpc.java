package io.fastdp.diagnostics.verify;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.report.Sections;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.rpc.RpcKind.Empty;
import java.util.List;
import java.util.Set;

/** The steps of {@code fastdp verify}, with their requests and responses. Each request has the id of its run. */
public final class VerifyRpc {
    public static final String KIND = "verify";

    /** Creates the node's test endpoint. */
    public static final RpcKind<Targets, Endpoint> BEGIN = RpcKind.ofStep(KIND, "begin", Targets.class, Endpoint.class);

    /** Waits for direct routing. */
    public static final RpcKind<PeerTargets, Direct> DIRECT =
            RpcKind.ofStep(KIND, "direct", PeerTargets.class, Direct.class);

    /** Keeps all further packets in the tunnel. */
    public static final RpcKind<Targets, Empty> TUNNEL = RpcKind.ofStep(KIND, "tunnel", Targets.class, Empty.class);

    public static final RpcKind<Targets, Paths> PATHS = RpcKind.ofStep(KIND, "paths", Targets.class, Paths.class);
    public static final RpcKind<Targets, Heard> HEARD = RpcKind.ofStep(KIND, "heard", Targets.class, Heard.class);
    public static final RpcKind<Targets, Load> LOAD = RpcKind.ofStep(KIND, "load", Targets.class, Load.class);
    public static final RpcKind<Targets, Outside> OUTSIDE =
            RpcKind.ofStep(KIND, "outside", Targets.class, Outside.class);
    static final RpcKind<Targets, Empty> LOSS_SEND = RpcKind.ofStep(KIND, "loss-send", Targets.class, Empty.class);
    static final RpcKind<Targets, Arrivals> LOSS_COUNT =
            RpcKind.ofStep(KIND, "loss-count", Targets.class, Arrivals.class);
    public static final RpcKind<End, Empty> END = RpcKind.ofStep(KIND, "end", End.class, Empty.class);

    private VerifyRpc() {}

    /** A request with the addresses of other endpoints, separated by spaces; blank if the step needs none. */
    public record Targets(String run, String to) implements JsonRecord {}

    /** Like {@link Targets}, with the peer names of those endpoints' nodes. */
    public record PeerTargets(String run, String to, String peers) implements JsonRecord {}

    /** The request to remove the test endpoint. */
    public record End(String run) implements JsonRecord {}

    /**
     * The endpoint that the step {@code begin} created.
     *
     * @param ipv6 blank if it has no IPv6 address
     * @param exposed whether the node's bridge has an address
     * @param directRouting whether the node has direct routing turned on
     * @param secondary whether the node is part of a secondary network, which leads to no other network
     * @param features what the features' tests need to know of the node
     */
    public record Endpoint(
            @JsonProperty("address") String ipv4,

            @JsonProperty("address6") String ipv6,

            boolean exposed,
            boolean directRouting,
            boolean secondary,
            @JsonUnwrapped Sections features)
            implements JsonRecord {
        public Endpoint {
            ipv4 = ipv4.replaceAll("[^0-9a-f:.]", "");
            ipv6 = ipv6.replaceAll("[^0-9a-f:.]", "");
        }
    }

    /**
     * The result of the step {@code direct}, in peer names.
     *
     * @param routed the nodes to whose endpoints this node's endpoint sends without a tunnel
     * @param pending the nodes with a direct path, which the packets of the endpoints do not take
     */
    public record Direct(
            @JsonProperty(required = true) List<String> routed,
            @JsonProperty(required = true) List<String> pending) implements JsonRecord {}

    /**
     * One connection attempt of the step {@code outside}.
     *
     * @param failure blank if the address was reached
     */
    public record Attempt(String name, String failure) implements JsonRecord {}

    /** The attempts to connect to external targets. */
    public record Outside(@JsonProperty(required = true) List<Attempt> ways) implements JsonRecord {}

    /** The results of probing the targets, in their order. */
    public record Paths(@JsonProperty(required = true) List<ReachabilityMatrix.Path> paths) implements JsonRecord {}

    /** The addresses from which probes arrived. */
    public record Heard(@JsonProperty(required = true) Set<String> heard) implements JsonRecord {}

    /** How many numbered probes have arrived from each target, in their order. */
    record Arrivals(@JsonProperty(required = true) List<Integer> arrived) implements JsonRecord {}

    /** The throughput to the target, in megabits per second. */
    public record Load(long mbits) implements JsonRecord {}
}
