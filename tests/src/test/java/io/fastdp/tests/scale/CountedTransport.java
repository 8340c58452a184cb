package io.fastdp.tests.scale;

import io.fastdp.mesh.connection.ByteStream;
import io.fastdp.mesh.connection.MeshScheduler;
import io.fastdp.mesh.connection.MeshTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/** A mesh transport that reports the bytes written, one message at a time. */
record CountedTransport(MeshTransport below, Consumer<byte[]> written) implements MeshTransport {
    @Override
    public MeshScheduler scheduler() {
        return below.scheduler();
    }

    @Override
    public InetSocketAddress listen(InetSocketAddress address, Acceptor acceptor) throws IOException {
        return below.listen(address, new Acceptor() {
            @Override
            public void onAccepted(ByteStream stream) {
                acceptor.onAccepted(new Counted(stream, written));
            }

            @Override
            public void onListenFailed(String text) {
                acceptor.onListenFailed(text);
            }
        });
    }

    @Override
    public void dial(InetSocketAddress local, InetSocketAddress remote, DialListener listener) {
        below.dial(local, remote, new DialListener() {
            @Override
            public void onConnected(ByteStream stream) {
                listener.onConnected(new Counted(stream, written));
            }

            @Override
            public void onDialFailed(String text) {
                listener.onDialFailed(text);
            }
        });
    }

    @Override
    public void close() {
        below.close();
    }

    private record Counted(ByteStream below, Consumer<byte[]> written) implements ByteStream {
        @Override
        public InetSocketAddress local() {
            return below.local();
        }

        @Override
        public InetSocketAddress remote() {
            return below.remote();
        }

        @Override
        public void start(Listener listener) {
            below.start(listener);
        }

        @Override
        public void write(byte[] bytes) {
            written.accept(bytes);
            below.write(bytes);
        }

        @Override
        public long queuedBytes() {
            return below.queuedBytes();
        }

        @Override
        public void reset() {
            below.reset();
        }
    }
}
