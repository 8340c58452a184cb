package io.fastdp.diagnostics.trace;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.diagnostics.report.StatusSource;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.util.Optional;

/**
 * Tells a node that runs {@code fastdp trace} how this node relays the frames for the node named in the field {@code
 * peer}. The response is empty if there is no route. Thread-safe.
 *
 * @param agent the status pages of this node's agent
 */
public record NextHopRpcHandler(StatusSource agent)
        implements RpcHandler<NextHopRpcHandler.Request, NextHopRpcHandler.Response> {
    public static final RpcKind<Request, Response> KIND =
            RpcKind.of("next-hop", RpcKind.Access.MEMBERS, Request.class, Response.class);

    public record Request(String peer) implements JsonRecord {}

    public record Response(@JsonUnwrapped Optional<MeshHop> hop) implements JsonRecord {}

    @Override
    public Response handle(PeerName requester, Request request) throws IOException {
        return new Response(MeshHop.of(agent.report().router(), request.peer()));
    }
}
