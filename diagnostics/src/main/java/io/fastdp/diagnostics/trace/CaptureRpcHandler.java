package io.fastdp.diagnostics.trace;

import io.fastdp.base.json.JsonRecord;
import io.fastdp.controller.bridge.HostResourceNames;
import io.fastdp.diagnostics.lookup.ContainerDirectory;
import io.fastdp.diagnostics.lookup.ContainerRuntime;
import io.fastdp.diagnostics.rpc.RpcChunks;
import io.fastdp.diagnostics.rpc.RpcHandler;
import io.fastdp.diagnostics.rpc.RpcKind;
import io.fastdp.diagnostics.trace.Capture.Limits;
import io.fastdp.mesh.peer.PeerName;
import io.fastdp.netlink.NetlinkKernel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Handles another node's request to capture the packets of a local pod. The response holds the first bytes of a limited
 * number of packets. Stateless; blocks for the duration of the capture.
 *
 * @param program the application name to write into the file
 * @param docker gives containers their names
 */
public record CaptureRpcHandler(NetlinkKernel kernel, HostResourceNames parts, String program, ContainerRuntime docker)
        implements RpcHandler<CaptureRpcHandler.Request, CaptureRpcHandler.Response> {
    public static final RpcKind<Request, Response> KIND =
            RpcKind.of("capture", RpcKind.Access.WITH_PASSWORD, Request.class, Response.class);

    private static final int MAX_PACKETS = 2000;
    private static final int SNAP = 160;
    private static final int MAX_MILLIS = 40_000;

    /** What to capture, within the limits of a remote capture. A request without {@code packets} gets the most. */
    public record Request(String pod, Optional<String> other, int protocol, int port, long milliseconds, long packets)
            implements JsonRecord {
        public Request {
            milliseconds = Math.min(milliseconds, MAX_MILLIS);
            packets = packets == 0 ? MAX_PACKETS : Math.min(packets, MAX_PACKETS);
        }

        public static Request of(List<String> ends, int protocol, int port, Limits limits) {
            Optional<String> other = ends.stream().skip(1).findFirst();
            return new Request(ends.get(0), other, protocol, port, limits.time().toMillis(), limits.packets());
        }
    }

    /** The capture file in Base64, the number of its packets, and why the capture ended. */
    public record Response(String file, long packets, String end) implements JsonRecord {
        public byte[] decodedFile() throws IOException {
            try {
                return Base64.getDecoder().decode(file);
            } catch (IllegalArgumentException e) {
                throw new IOException("the other node's response contains no capture file", e);
            }
        }
    }

    /**
     * Responds when the time limit or a size limit is reached.
     *
     * @throws IOException if this node has no such pod
     */
    @Override
    public Response handle(PeerName requester, Request request) throws IOException {
        Optional<String> other = request.other().filter(text -> !text.isEmpty());
        Limits limits = new Limits(Duration.ofMillis(request.milliseconds()), request.packets(), RpcChunks.MAX_BYTES);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Capture capture = Capture.open(
                kernel,
                Tracer.Agent.NONE,
                ContainerDirectory.local(docker),
                parts,
                Stream.concat(Stream.of(request.pod()), other.stream()).toList(),
                request.protocol(),
                request.port(),
                SNAP)) {
            Capture.Summary summary = capture.run(out, program, limits, Thread.currentThread()::isInterrupted);
            return new Response(
                    Base64.getEncoder().encodeToString(out.toByteArray()), summary.packets(), summary.end());
        }
    }
}
