package io.fastdp.diagnostics.rpc;

import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;

/** Handles one kind of {@link PeerRpc} request from another agent, such as a trace or a container lookup. */
@FunctionalInterface
public interface RpcHandler<Q, R> {
    /**
     * Handles a request on a worker thread, which is interrupted when the request times out.
     *
     * @param requester the claimed sender; any member of the mesh can forge any name but this node's
     * @throws IOException to refuse the request; the message is shown to the requester's operator
     */
    R handle(PeerName requester, Q request) throws IOException, InterruptedException;
}
