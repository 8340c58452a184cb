package io.fastdp.tests.e2e.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.kubernetes.testing.JsonTrees;
import io.fastdp.netlink.NetworkNamespace;
import io.fastdp.tests.lab.CommandResult;
import io.fastdp.tests.lab.Lab;
import io.fastdp.tests.lab.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A connection that is traced, and then opened with real sockets to check the trace independently.
 *
 * @param node of the source
 * @param source namespace of the end that opens it
 * @param destination address that it dials
 * @param listener namespace where the destination is; absent if there is none
 * @param protocol {@code tcp}, {@code udp} or {@code icmp}
 * @param port that is dialled
 * @param target port at the destination
 * @param isOpen whether a program listens there
 */
record TraceScenario(
        Node node,
        String source,
        String destination,
        Optional<String> listener,
        String protocol,
        int port,
        int target,
        boolean isOpen) {
    private static final int PATIENCE_MILLIS = 700;

    /** What was traced, as its JSON. */
    Map<String, Object> trace() {
        String[] words = protocol.equals("icmp")
                ? new String[] {"trace", source, destination, "--json"}
                : new String[] {"trace", source, destination, protocol, port + "", "--json"};
        CommandResult outcome = node.fastdp(words);
        try {
            assertThat(outcome.output()).as(outcome.toString()).startsWith("{");
            Map<String, Object> fields = Json.read(outcome.output().getBytes(StandardCharsets.UTF_8));
            fields.put("status", outcome.status());
            return fields;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether a packet arrives and, but for UDP, is answered. */
    boolean arrives() throws IOException {
        return switch (protocol) {
            case "icmp" ->
                Lab.run(source, "ping", "-n", "-c1", "-W1", destination).succeeded();
            case "tcp" -> connects();
            default -> isReceived();
        };
    }

    private static NetworkNamespace open(String namespace) throws IOException {
        return NetworkNamespace.ofPath(Path.of("/run/netns", namespace));
    }

    private boolean connects() throws IOException {
        ServerSocket server = null;
        try (NetworkNamespace from = open(source)) {
            if (isOpen && listener.isPresent()) {
                try (NetworkNamespace to = open(listener.get())) {
                    server = to.call(() -> new ServerSocket(target));
                }
            }
            return from.call(() -> {
                try (Socket socket = new Socket()) {
                    socket.connect(new InetSocketAddress(destination, port), PATIENCE_MILLIS);
                    return true;
                } catch (SocketTimeoutException e) {
                    return false;
                } catch (ConnectException e) {
                    return String.valueOf(e.getMessage()).contains("refused");
                } catch (IOException e) {
                    return false; // no route
                }
            });
        } finally {
            if (server != null) {
                server.close();
            }
        }
    }

    private boolean isReceived() throws IOException {
        if (listener.isEmpty()) {
            return false;
        }
        try (NetworkNamespace from = open(source);
                NetworkNamespace to = open(listener.get());
                DatagramSocket receiver = to.call(() -> new DatagramSocket(target));
                DatagramSocket sender = from.call(() -> new DatagramSocket())) {
            receiver.setSoTimeout(PATIENCE_MILLIS);
            try {
                sender.send(new DatagramPacket(new byte[1], 1, InetAddress.getByName(destination), port));
                receiver.receive(new DatagramPacket(new byte[1], 1));
                return true;
            } catch (IOException e) {
                return false;
            }
        }
    }

    /** What does not fit between what was foretold, what the trace saw and what sockets see; empty if all does. */
    Optional<String> disagreement() throws IOException {
        Map<String, Object> traced = trace();
        boolean arrives = arrives();
        if (traced.containsKey("notSeen")) {
            System.out.println("not seen: " + traced.get("notSeen"));
        }
        boolean fits = Boolean.TRUE.equals(traced.get("agrees"))
                && JsonTrees.objects(traced, "steps").stream().allMatch(this::isCounted)
                && isReached(traced) == arrives
                && traced.get("status").equals(arrives && !traced.get("outcome").equals("refused by end") ? 0 : 1);
        return fits
                ? Optional.empty()
                : Optional.of(this + (arrives ? " arrives" : " does not arrive") + "\n"
                        + new String(Json.write(traced), StandardCharsets.UTF_8));
    }

    /** No program listens during a trace, so a refusal shows that the probe has arrived. */
    private boolean isReached(Map<String, Object> traced) {
        return List.of("answered", "refused by end").contains(traced.get("outcome"))
                || (protocol.equals("udp") && traced.get("outcome").equals("arrived"));
    }

    /** Whether the kernel has counted the packet where it was seen, and where a rule or policy was to end it. */
    private boolean isCounted(Map<String, Object> step) {
        boolean refuses = step.get("verdict").equals("stops")
                && List.of("iptables", "firewall", "policies").contains(step.get("name"));
        return refuses
                ? JsonField.root(step)
                                .get("dropped")
                                .optional(JsonField::longValue)
                                .orElse(0L)
                        > 0
                : !Boolean.TRUE.equals(step.get("there"))
                        || JsonField.root(step)
                                                .get("passed")
                                                .optional(JsonField::longValue)
                                                .orElse(0L)
                                        + JsonField.root(step)
                                                .get("dropped")
                                                .optional(JsonField::longValue)
                                                .orElse(0L)
                                > 0;
    }

    @Override
    public String toString() {
        return List.of(source, destination, protocol, port, isOpen ? "open" : "closed")
                .toString();
    }
}
