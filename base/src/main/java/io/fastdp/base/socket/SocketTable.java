package io.fastdp.base.socket;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** The kernel's tables of TCP and UDP sockets in {@code /proc/net}. Each protocol has one for IPv4 and one for IPv6. */
public enum SocketTable {
    TCP("tcp"),
    UDP("udp");

    /** The directory with the tables of the calling thread's network namespace. */
    public static final Path CURRENT = Path.of("/proc/thread-self/net");

    private final String file;

    SocketTable(String file) {
        this.file = file;
    }

    /**
     * Applies a selection to the IPv4 table and to the IPv6 table, and returns both results. A busy host has very many
     * sockets, so a table is read only as far as the selection consumes it.
     * A table that the kernel lacks is empty.
     */
    public <T> List<T> read(Path directory, Function<Stream<Entry>, Stream<T>> selection) throws IOException {
        List<T> selected = new ArrayList<>(readFile(directory.resolve(file), selection));
        selected.addAll(readFile(directory.resolve(file + "6"), selection));
        return selected;
    }

    private static <T> List<T> readFile(Path path, Function<Stream<Entry>, Stream<T>> selection) throws IOException {
        try (Stream<String> lines = Files.lines(path, ISO_8859_1)) {
            // Only the header has no colon.
            return selection
                    .apply(lines.filter(line -> line.contains(":")).map(Entry::new))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot read " + path + ": " + e.getMessage(), e);
        }
    }

    /** One socket's line, whose columns are parsed on demand. Immutable. */
    public static final class Entry {
        private static final Splitter COLUMNS =
                Splitter.on(CharMatcher.anyOf(" :")).omitEmptyStrings();

        private static final int LOCAL_ADDRESS = 1;
        private static final int LOCAL_PORT = 2;
        private static final int REMOTE_ADDRESS = 3;
        private static final int REMOTE_PORT = 4;
        private static final int STATE = 5;
        private static final int RECEIVE_QUEUE = 7;
        private static final int UID = 11;
        private static final int INODE = 13;
        private static final int UDP_DROPS = 16;

        // The states of include/net/tcp_states.h, which UDP uses too.
        private static final String ESTABLISHED = "01";
        private static final String LISTEN = "0A";

        private final String line;

        private Entry(String line) {
            this.line = line;
        }

        public int localPort() {
            return HexFormat.fromHexDigits(column(LOCAL_PORT));
        }

        /** The local end. An IPv4-mapped address is returned as an IPv4 address. */
        public InetSocketAddress local() {
            return new InetSocketAddress(address(LOCAL_ADDRESS), localPort());
        }

        /** The remote end. An IPv4-mapped address is returned as an IPv4 address. */
        public InetSocketAddress remote() {
            return new InetSocketAddress(address(REMOTE_ADDRESS), HexFormat.fromHexDigits(column(REMOTE_PORT)));
        }

        public boolean isConnected() {
            return column(STATE).equals(ESTABLISHED);
        }

        /** Whether a TCP socket accepts connections. The kernel lists such sockets before all others. */
        public boolean isListening() {
            return column(STATE).equals(LISTEN);
        }

        /** The connections that wait to be accepted, or the bytes that wait to be read. */
        public long queued() {
            return HexFormat.fromHexDigitsToLong(column(RECEIVE_QUEUE));
        }

        /** The owner's user id. It is meaningful only while the socket {@link #isOpen}. */
        public long uid() {
            return Long.parseLong(column(UID));
        }

        /** Whether a process still has the socket. A closed one has no inode, and is listed as root's. */
        public boolean isOpen() {
            return !column(INODE).equals("0");
        }

        /** The datagrams that the kernel has dropped for a UDP socket. */
        public long udpDrops() {
            return Long.parseLong(column(UDP_DROPS));
        }

        private String column(int index) {
            return COLUMNS.splitToStream(line).skip(index).findFirst().orElseThrow();
        }

        /** The kernel prints an address as 32-bit integers in the host's byte order. */
        private InetAddress address(int index) {
            String hex = column(index);
            ByteBuffer octets = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
            Splitter.fixedLength(8).split(hex).forEach(word -> octets.putInt(HexFormat.fromHexDigits(word)));
            try {
                return InetAddress.getByAddress(octets.array());
            } catch (UnknownHostException e) {
                throw new IllegalArgumentException("not an address of a socket table: " + hex, e);
            }
        }
    }
}
