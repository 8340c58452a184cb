package io.fastdp.tests.lab.faultplan.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;

/** Both ends of a TCP connection between two containers. Neither end blocks. */
public record TcpConnection(SocketChannel client, SocketChannel server) implements Closeable {
    private static final int CONNECT_MILLIS = 3000;

    public static TcpConnection open(Container from, Container to, Family family) throws IOException {
        SocketChannel client = from.lab().inside(from.name(), SocketChannel::open);
        try (ServerSocketChannel listener = to.lab().inside(to.name(), ServerSocketChannel::open)) {
            listener.bind(new InetSocketAddress(family.address(to.address()), 0));
            listener.socket().setSoTimeout(CONNECT_MILLIS);
            configure(client).socket().connect(listener.getLocalAddress(), CONNECT_MILLIS);
            SocketChannel server = configure(listener.socket().accept().getChannel());
            client.configureBlocking(false);
            server.configureBlocking(false);
            return new TcpConnection(client, server);
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** A socket that lingers after its close would keep the namespace of a dead container alive. */
    private static SocketChannel configure(SocketChannel end) throws IOException {
        return end.setOption(StandardSocketOptions.SO_LINGER, 0);
    }

    @Override
    public void close() throws IOException {
        client.close();
        server.close();
    }
}
