package io.fastdp.agent.cli.diagnostics;

import io.fastdp.diagnostics.bundle.BundleRpcHandler;
import io.fastdp.diagnostics.bundle.BundleRpcHandler.Request;
import io.fastdp.diagnostics.bundle.BundleRpcHandler.Response;
import io.fastdp.diagnostics.rpc.RpcChunks;
import io.fastdp.diagnostics.rpc.RpcClient;
import io.fastdp.diagnostics.rpc.RpcReply;
import io.fastdp.feature.cli.Console;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Has other nodes create their support bundles, and downloads them in chunks through the local agent. Confined to one
 * thread.
 */
record RemoteBundleDownloader(RpcClient others, boolean anonymous, Duration timeout, Console console) {
    /**
     * One late response loses the bundle, and the nodes whose bundles are wanted are often overloaded. It must also exceed
     * the 42 seconds for which a node with 0.7.0 holds a request.
     */
    private static final Duration RESPONSE_TIMEOUT = BundleRpcHandler.MAX_WAIT.plusSeconds(30);

    /** Keeps the download below the agent's rate limit for responses. */
    private static final long CHUNK_INTERVAL_MILLIS = 700;

    /**
     * Downloads the bundle of each node into a file.
     *
     * @param nodes peer names or nicknames; empty for all other nodes
     * @param files maps a node's name to the name of its {@link OutputFile}
     * @return the exit status, which is a failure unless all bundles were downloaded
     */
    int fetch(List<String> nodes, Function<String, String> files) throws IOException {
        console.note("collecting "
                + (nodes.isEmpty() ? "the bundles of the other nodes" : "the bundle of " + nodes.get(0))
                + ", which takes up to "
                + BundleRpcHandler.effective(timeout).toSeconds() + " s");
        int status = Console.OK;
        Request create = Request.create(anonymous, timeout);
        for (RpcReply<Response> first : others.request(BundleRpcHandler.KIND, create, nodes, RESPONSE_TIMEOUT)) {
            RpcReply<Response> reply = awaitCreation(first);
            if (reply.refusal().isPresent()) {
                status = console.failed(
                        reply.node() + ": " + reply.refusal().get() + "\non " + reply.node() + ": fastdp bundle");
                continue;
            }
            OutputFile file = new OutputFile(files.apply(reply.node()), console);
            status = Math.max(status, file.writeWhole(out -> copy(reply, out)));
        }
        return status;
    }

    /** Asks again until the bundle is complete, or the node has reported a failure or its timeout. */
    private RpcReply<Response> awaitCreation(RpcReply<Response> first) throws IOException {
        RpcReply<Response> reply = first;
        while (reply.refusal().isEmpty() && reply.answer().size().isEmpty()) {
            console.note(first.node() + " is still creating its bundle");
            pause();
            reply = others.requestOne(
                    BundleRpcHandler.KIND, Request.await(first.answer()), first.peer(), RESPONSE_TIMEOUT);
        }
        return reply;
    }

    private void copy(RpcReply<Response> created, OutputStream out) throws IOException {
        RpcChunks.Source source = from -> {
            Request request = Request.chunk(created.answer(), from);
            Response response = others.requestOne(BundleRpcHandler.KIND, request, created.peer(), RESPONSE_TIMEOUT)
                    .answerOrThrow();
            pause();
            return response.chunk().orElse("");
        };
        RpcChunks.download(
                created.answer().size().orElseThrow(),
                source,
                out,
                "the bundle of " + created.node() + " is truncated");
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(CHUNK_INTERVAL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
