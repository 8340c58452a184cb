package io.fastdp.multicast.verify;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.report.Section;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.rpc.RpcKind.Empty;
import io.fastdp.diagnostics.verify.VerifyRpc;
import java.util.List;

/** The multicast steps of {@code fastdp verify}, with their requests and responses. */
final class MulticastRpc {
    /** The member that a node adds to the description of its test endpoint. */
    static final Section<Multicast> SETTINGS = new Section<>("multicast", Multicast.class);

    static final RpcKind<Round, Empty> JOIN = RpcKind.ofStep(VerifyRpc.KIND, "group-join", Round.class, Empty.class);

    static final RpcKind<Round, Sent> SEND = RpcKind.ofStep(VerifyRpc.KIND, "group-send", Round.class, Sent.class);

    static final RpcKind<Round, Counts> COUNT =
            RpcKind.ofStep(VerifyRpc.KIND, "group-count", Round.class, Counts.class);

    private MulticastRpc() {}

    /** A request for one of the {@link MulticastSteps}. The peer names are separated by spaces. */
    record Round(String run, String group, int round, String peers) implements JsonRecord {}

    /**
     * How a node treats multicast.
     *
     * @param isAllowed false with {@code --allow-mcast=false}
     * @param isSnooping whether it runs with {@code --multicast-snooping}
     */
    record Multicast(
            @JsonProperty("allowed") boolean isAllowed,
            @JsonProperty("snooping") boolean isSnooping) implements JsonRecord {}

    /**
     * The result of the step {@code group-send}.
     *
     * @param error why the kernel refused a datagram; blank if it sent all
     * @param withheld the peer names of the neighbours that the node's filter spared throughout
     * @param kernelError why the node's kernel does not apply that filter; blank if it does
     */
    record Sent(String error, @JsonProperty(required = true) List<String> withheld, String kernelError)
            implements JsonRecord {}

    /**
     * The datagrams of one sender in the result of the step {@code group-count}.
     *
     * @param distinct how many of them have arrived
     * @param copies the same, including duplicates
     */
    record Received(int distinct, int copies) implements JsonRecord {}

    record Counts(@JsonProperty(required = true) List<Received> received) implements JsonRecord {}
}
