package io.fastdp.netlink.testing;

import io.fastdp.netlink.NetlinkException;
import io.fastdp.netlink.NetlinkKernel;
import io.fastdp.netlink.NetlinkTransport;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Wraps a {@link NetlinkTransport} and keeps a copy of every datagram that it sends or receives. Tests use the copies
 * to make golden files from a real kernel, and to count datagrams. The threading rules of the wrapped transport apply,
 * but any thread may read the copies.
 */
public final class RecordingTransport extends ForwardingTransport {
    private final List<ByteBuffer> sent = new CopyOnWriteArrayList<>();
    private final List<ByteBuffer> received = new CopyOnWriteArrayList<>();

    public RecordingTransport(NetlinkTransport underneath) {
        super(underneath);
    }

    /** A kernel whose sockets record. */
    public static NetlinkKernel around(NetlinkKernel kernel, Consumer<RecordingTransport> opened) {
        return protocol -> {
            RecordingTransport transport = new RecordingTransport(kernel.open(protocol));
            opened.accept(transport);
            return transport;
        };
    }

    /** The datagrams sent so far, read-only. */
    public List<ByteBuffer> sent() {
        return List.copyOf(sent);
    }

    /** The datagrams received so far, read-only. */
    public List<ByteBuffer> received() {
        return List.copyOf(received);
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return FakeTransport.copy(bytes).asReadOnlyBuffer().order(ByteOrder.nativeOrder());
    }

    @Override
    public void send(ByteBuffer datagram) throws NetlinkException {
        sent.add(copy(datagram));
        delegate.send(datagram);
    }

    @Override
    public Optional<ByteBuffer> receive(Duration timeout) throws NetlinkException {
        Optional<ByteBuffer> datagram = delegate.receive(timeout);
        datagram.ifPresent(bytes -> received.add(copy(bytes)));
        return datagram;
    }

    @Override
    public int receiveMany(Duration timeout, Consumer<ByteBuffer> sink) throws NetlinkException {
        return delegate.receiveMany(timeout, bytes -> {
            received.add(copy(bytes));
            sink.accept(bytes);
        });
    }
}
