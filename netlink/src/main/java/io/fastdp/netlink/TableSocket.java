package io.fastdp.netlink;

import static io.fastdp.netlink.MessageFlags.NLM_F_CREATE;
import static io.fastdp.netlink.MessageFlags.NLM_F_EXCL;
import static io.fastdp.netlink.MessageFlags.NLM_F_REPLACE;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sends the get, dump and change requests that the kernel's tables (links, routes, security associations) have in
 * common, and decodes the replies. Thread-safe, as {@link NetlinkSocket} is.
 */
public final class TableSocket implements Closeable {
    private final NetlinkSocket socket;

    private TableSocket(NetlinkSocket socket) {
        this.socket = socket;
    }

    /** Opens a socket of a protocol whose messages are tables. */
    public static TableSocket open(NetlinkKernel kernel, NetlinkProtocol protocol) throws NetlinkException {
        return new TableSocket(NetlinkSocket.open(kernel, protocol));
    }

    /** A query and the decoder for its answers of {@code replyType}; the decoder returns empty for those to ignore. */
    public record Query<T>(String operation, int type, int replyType, Function<ByteBuffer, Optional<T>> decoder) {
        private NetlinkMessage request(AttributeWriter body) {
            return NetlinkMessage.request(type, 0, body);
        }

        private void decode(NetlinkMessage message, Consumer<T> objects) {
            if (message.type() == replyType) {
                decoder.apply(message.payload()).ifPresent(objects);
            }
        }

        private List<T> ask(NetlinkCalls.Call<List<NetlinkMessage>> exchange, Errno... absent) throws NetlinkException {
            List<NetlinkMessage> replies =
                    NetlinkCalls.ifPresent(exchange, absent).orElse(List.of());
            return NetlinkCalls.decoding(operation, () -> {
                List<T> decoded = new ArrayList<>(replies.size());
                Consumer<T> add = decoded::add;
                replies.forEach(reply -> decode(reply, add));
                return decoded;
            });
        }
    }

    /** All objects of a kind; none if the kernel answers with one of the given errors. */
    public <T> List<T> dump(Query<T> query, AttributeWriter body, Errno... absent) throws NetlinkException {
        return query.ask(() -> socket.dump(query.operation(), query.request(body)), absent);
    }

    /**
     * Like {@link #dump}, for very large tables: no object is kept, and a flawed dump fails instead of being retried.
     *
     * @param objects gets each as it arrives, and must not use this socket
     */
    public <T> void forEach(Query<T> query, AttributeWriter body, Consumer<T> objects) throws NetlinkException {
        socket.stream(query.operation(), query.request(body), message -> query.decode(message, objects));
    }

    /** One object; empty if the kernel answers with none, or with one of the given errors. */
    public <T> Optional<T> get(Query<T> query, AttributeWriter body, Errno... absent) throws NetlinkException {
        return query.ask(() -> socket.query(query.operation(), query.request(body)), absent).stream()
                .findFirst();
    }

    /** Makes a change. */
    public void execute(String operation, int type, int flags, AttributeWriter body) throws NetlinkException {
        socket.request(operation, NetlinkMessage.request(type, flags, body));
    }

    /** Creates an object; EEXIST if it exists. */
    public void create(String operation, int type, AttributeWriter body) throws NetlinkException {
        execute(operation, type, NLM_F_CREATE | NLM_F_EXCL, body);
    }

    /** Creates an object; returns false if it exists. */
    public boolean add(String operation, int type, AttributeWriter body) throws NetlinkException {
        return NetlinkCalls.attempt(() -> create(operation, type, body), Errno.EEXIST);
    }

    /** Creates an object, or replaces the existing one. */
    public void replace(String operation, int type, AttributeWriter body) throws NetlinkException {
        execute(operation, type, NLM_F_CREATE | NLM_F_REPLACE, body);
    }

    /** Deletes an object; returns false if the kernel answers with the error that says that there is none. */
    public boolean delete(String operation, int type, AttributeWriter body, Errno absent) throws NetlinkException {
        return NetlinkCalls.attempt(() -> execute(operation, type, 0, body), absent);
    }

    /** Like {@link #replace} for many objects. Tries all, and throws the first failure with the others suppressed. */
    public void replaceAll(String operation, int type, Stream<AttributeWriter> bodies) throws NetlinkException {
        batch(operation, type, NLM_F_CREATE | NLM_F_REPLACE, bodies).orThrow();
    }

    /** Like {@link #delete} for many objects. Tries all, and throws the first failure with the others suppressed. */
    public void deleteAll(String operation, int type, Stream<AttributeWriter> bodies, Errno... absent)
            throws NetlinkException {
        batch(operation, type, 0, bodies).orThrow(absent);
    }

    private BatchResult batch(String operation, int type, int flags, Stream<AttributeWriter> bodies)
            throws NetlinkException {
        return socket.batch(
                operation,
                bodies.map(body -> NetlinkMessage.request(type, flags, body)).toList());
    }

    @Override
    public void close() {
        socket.close();
    }
}
