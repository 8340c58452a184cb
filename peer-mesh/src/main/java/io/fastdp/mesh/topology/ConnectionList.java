package io.fastdp.mesh.topology;

import io.fastdp.mesh.peer.PeerName;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one peer, packed into arrays. Immutable.
 *
 * <p>A full mesh of 500 peers has 250 000 connections. Each takes 13 bytes here, instead of more than 100 as a {@link
 * ConnectionSummary} with its name and address. {@link #get} creates those objects, so code that visits the whole
 * topology reads single fields instead.
 */
final class ConnectionList extends AbstractList<ConnectionSummary> implements RandomAccess {
    private static final int OUTBOUND = 1;
    private static final int ESTABLISHED = 2;
    private static final int HAS_PORT = 4;

    private static final int PORT_BITS = 16;
    private static final int MAX_PORT = (1 << PORT_BITS) - 1;
    private static final int NO_PORT = -1;

    /** The remote peer's name in the upper 48 bits, and the port of its address in the lower 16. */
    private final long[] namesAndPorts;

    /** The text before the port, or the whole address if it has no port. Interned, as all peers name the same hosts. */
    private final String[] hosts;

    private final byte[] flags;

    /** Counted at the first use, and 0 before. Threads that race store the same number. */
    private int established;

    private ConnectionList(int size) {
        namesAndPorts = new long[size];
        hosts = new String[size];
        flags = new byte[size];
    }

    static ConnectionList of(List<ConnectionSummary> connections) {
        if (connections instanceof ConnectionList packed) {
            return packed;
        }
        ConnectionList packed = new ConnectionList(connections.size());
        packed.pack(0, connections);
        return packed;
    }

    /** A copy without the connections to the {@code dropped} peers, and with {@code added} at its end. */
    ConnectionList replacing(Predicate<PeerName> dropped, List<ConnectionSummary> added) {
        int[] kept = new int[size()];
        int count = 0;
        for (int i = 0; i < size(); i++) {
            if (!dropped.test(remote(i))) {
                kept[count++] = i;
            }
        }
        ConnectionList copy = new ConnectionList(count + added.size());
        for (int i = 0; i < count; i++) {
            copy.namesAndPorts[i] = namesAndPorts[kept[i]];
            copy.hosts[i] = hosts[kept[i]];
            copy.flags[i] = flags[kept[i]];
        }
        copy.pack(count, added);
        return copy;
    }

    /** The index of the first connection to a peer, or -1. */
    int find(PeerName peer) {
        long wanted = peer.value();
        for (int i = 0; i < namesAndPorts.length; i++) {
            if (namesAndPorts[i] >>> PORT_BITS == wanted) {
                return i;
            }
        }
        return -1;
    }

    /** Passes on the indexes of the connections to remove from {@code before}, and of those to append, to get this list. */
    void forEachChangeSince(ConnectionList before, IntConsumer removed, IntConsumer added) {
        int kept = 0;
        for (int i = 0; i < before.size(); i++) {
            if (kept < size()
                    && namesAndPorts[kept] == before.namesAndPorts[i]
                    && flags[kept] == before.flags[i]
                    && hosts[kept].equals(before.hosts[i])) {
                kept++;
            } else {
                removed.accept(i);
            }
        }
        for (int i = kept; i < size(); i++) {
            added.accept(i);
        }
    }

    private void pack(int start, List<ConnectionSummary> connections) {
        int index = start;
        for (ConnectionSummary connection : connections) {
            String address = connection.address();
            int digits = address.lastIndexOf(':') + 1;
            int port = port(address, digits);
            namesAndPorts[index] = connection.remote().value() << PORT_BITS | Math.max(port, 0);
            hosts[index] = (port == NO_PORT ? address : address.substring(0, digits)).intern();
            flags[index] = (byte) ((connection.outbound() ? OUTBOUND : 0)
                    | (connection.established() ? ESTABLISHED : 0)
                    | (port == NO_PORT ? 0 : HAS_PORT));
            index++;
        }
    }

    /** The port at the end of an address, if printing that number gives the same text. A peer may send any text. */
    private static int port(String address, int start) {
        if (start == address.length() || address.charAt(start) == '0') {
            return NO_PORT;
        }
        int port = 0;
        for (int i = start; i < address.length(); i++) {
            int digit = address.charAt(i) - '0';
            port = port * 10 + digit;
            if (digit < 0 || digit > 9 || port > MAX_PORT) {
                return NO_PORT;
            }
        }
        return port;
    }

    @Override
    public ConnectionSummary get(int index) {
        String address = has(index, HAS_PORT)
                ? hosts[index].concat(Integer.toString((int) namesAndPorts[index] & MAX_PORT))
                : hosts[index];
        return new ConnectionSummary(remote(index), address, has(index, OUTBOUND), isEstablished(index));
    }

    int establishedCount() {
        int count = established;
        if (count == 0) {
            for (byte each : flags) {
                count += (each & ESTABLISHED) == 0 ? 0 : 1;
            }
            established = count;
        }
        return count;
    }

    PeerName remote(int index) {
        return PeerName.of(remoteValue(index));
    }

    /** The {@linkplain PeerName#value value} of {@link #remote}, which needs no allocation. */
    long remoteValue(int index) {
        return namesAndPorts[index] >>> PORT_BITS;
    }

    boolean isEstablished(int index) {
        return has(index, ESTABLISHED);
    }

    private boolean has(int index, int flag) {
        return (flags[index] & flag) != 0;
    }

    @Override
    public int size() {
        return flags.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConnectionList that
                ? Arrays.equals(namesAndPorts, that.namesAndPorts)
                        && Arrays.equals(flags, that.flags)
                        && Arrays.equals(hosts, that.hosts)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
