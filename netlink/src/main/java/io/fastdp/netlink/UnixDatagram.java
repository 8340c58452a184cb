package io.fastdp.netlink;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Sends datagrams to Unix sockets, for which the JDK has only streams. Stateless. */
public final class UnixDatagram {
    private static final short AF_UNIX = 1;

    private UnixDatagram() {}

    /**
     * Sends one datagram. Blocks while the receiver's queue is full.
     *
     * @param socket a path, or {@code @} and a name in the abstract namespace
     */
    public static void send(String socket, byte[] message) throws NetlinkException {
        byte[] name = socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
        ByteBuffer address = LibC.allocate(Short.BYTES + name.length)
                .putShort(AF_UNIX)
                .put(name)
                .flip();
        ByteBuffer data = LibC.allocate(message.length).put(message).flip();
        int fd = LibC.checked("open a Unix socket", LibC.socket(AF_UNIX, LibC.SOCK_DGRAM | LibC.SOCK_CLOEXEC, 0));
        try {
            LibC.checked("send to " + socket, LibC.sendto(fd, data, 0, address));
        } finally {
            LibC.close(fd);
        }
    }
}
