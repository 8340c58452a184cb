package io.fastdp.base.socket;

import io.fastdp.base.retry.ReceiveLoop;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.Consumer;

/**
 * Opens and serves the Unix domain sockets on which the CNI and Docker plugin executables call the agent. Stateless.
 */
public final class LocalSocket {
    /** When a node starts, the calls for all its containers arrive at once. */
    private static final int BACKLOG = 512;

    private LocalSocket() {}

    /**
     * Opens a listening socket that only root can use. A socket file left by a previous agent is replaced.
     *
     * @param flag the command-line flag that enables the socket, for error messages
     * @throws IOException the message names the flag, the path and the reason
     */
    public static ServerSocketChannel open(Path path, String flag) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            Path directory = path.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            Files.deleteIfExists(path);
            server.bind(UnixDomainSocketAddress.of(path), BACKLOG);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw new IOException(flag + ": cannot listen on " + path + ": " + e.getMessage(), e);
        }
    }

    /** Provides connections. */
    public interface Source {
        /** Waits for the next connection. */
        SocketChannel next() throws IOException;
    }

    /** Accepts connections until the source is closed. A failure, such as running out of descriptors, is retried. */
    public static void accept(Source source, Consumer<SocketChannel> handler) {
        ReceiveLoop.run(
                "Accepting a call from a container runtime",
                ClosedChannelException.class,
                () -> handler.accept(source.next()));
    }
}
