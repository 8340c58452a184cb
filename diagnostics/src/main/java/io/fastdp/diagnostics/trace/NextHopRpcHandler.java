package io.fastdp.diagnostics.trace;

import io.fastdp.base.json.Json;
import io.fastdp.diagnostics.report.ReportReader;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.util.Map;

/**
 * Tells a node that runs {@code fastdp trace} how this node relays the frames for the node named in the field {@code
 * peer}. The response is empty if there is no route. Thread-safe.
 *
 * @param agent the status pages of this node's agent
 */
public record NextHopRpcHandler(ReportReader.Pages agent) implements RpcHandler {
    /** The request type. */
    public static final String KIND = "next-hop";

    static final String PEER = "peer";

    @Override
    public Map<String, Object> handle(PeerName requester, Map<String, Object> arguments) throws IOException {
        return MeshHop.of(ReportReader.parse(agent.get(ReportReader.PATH)).router(), Json.text(arguments, PEER))
                .map(MeshHop::fields)
                .orElse(Map.of());
    }
}
