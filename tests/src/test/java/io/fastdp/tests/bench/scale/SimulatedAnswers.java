package io.fastdp.tests.bench.scale;

import io.fastdp.agent.nodes.NodeSummary;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.controller.config.ProgramVersion;
import io.fastdp.diagnostics.doctor.DoctorRpcHandler;
import io.fastdp.mesh.wire.Octets;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Answers the requests of {@code nodes} and {@code doctor} for a simulated peer, as docs/develop/protocol.md says. */
final class SimulatedAnswers {
    static final String CHANNEL = "fastdp-questions";

    private static final int HEADER = 10;
    private static final int TYPE = 1;
    private static final byte ACK = 1;
    private static final byte RESPONSE = 2;

    /** A real doctor watches its node's counters for this long. */
    private static final Duration SCAN = Duration.ofMillis(1500);

    /** A message to the requester, and how long after the request it is sent. */
    record Reply(Duration delay, Octets payload) {}

    private SimulatedAnswers() {}

    /** Returns no reply to a request of another kind. */
    static List<Reply> to(byte[] request, int pods) {
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(request, HEADER, request.length))) {
            String kind = JsonField.parse(in.readAllBytes()).get("kind").string();
            String version = ProgramVersion.text();
            Reply ack = new Reply(Duration.ZERO, message(request, ACK, Map.of()));
            if (kind.equals(NodeSummary.KIND.name())) {
                var summary = new NodeSummary(version, pods, List.of(), Map.of(), Map.of());
                return List.of(ack, new Reply(Duration.ZERO, message(request, RESPONSE, summary)));
            }
            if (kind.equals(DoctorRpcHandler.KIND.name())) {
                var healthy = new DoctorRpcHandler.Response(
                        List.of(), version, List.of(), Optional.of(false), Optional.of(false));
                return List.of(ack, new Reply(SCAN, message(request, RESPONSE, healthy)));
            }
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Octets message(byte[] request, byte type, Object content) throws IOException {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        message.write(request, 0, HEADER);
        try (OutputStream out = new DeflaterOutputStream(message)) {
            out.write(Json.write(content));
        }
        byte[] octets = message.toByteArray();
        octets[TYPE] = type;
        return Octets.of(octets);
    }
}
