package io.fastdp.tests.bench.scale;

import io.fastdp.agent.nodes.NodeSummary;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/** Answers the request of {@code fastdp nodes} for a simulated peer, in the format of docs/develop/protocol.md. */
final class SimulatedSummary {
    static final String CHANNEL = "fastdp-questions";

    private static final int HEADER = 10;
    private static final int TYPE = 1;
    private static final byte RESPONSE = 2;

    private SimulatedSummary() {}

    /** Returns empty for a request of another kind. */
    static Optional<byte[]> respond(byte[] request, int pods) {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        response.write(request, 0, HEADER);
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(request, HEADER, request.length));
                OutputStream out = new DeflaterOutputStream(response)) {
            if (!JsonField.parse(in.readAllBytes()).get("kind").string().equals(NodeSummary.KIND.name())) {
                return Optional.empty();
            }
            out.write(Json.write(new NodeSummary("0.8.0", pods, List.of(), Map.of(), Map.of())));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] octets = response.toByteArray();
        octets[TYPE] = RESPONSE;
        return Optional.of(octets);
    }
}
