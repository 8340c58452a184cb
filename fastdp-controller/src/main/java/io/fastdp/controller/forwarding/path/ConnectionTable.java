package io.fastdp.controller.forwarding.path;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.time.Duration;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The forwarding state's table of connections to neighbouring peers. It maps the number that identifies a connection to
 * its {@link NeighbourConnection}, in insertion order, and is also indexed by UID, by peer and by address. Immutable.
 *
 * <p>Every heartbeat changes the state of one connection, so replacing an entry is cheap: it copies one block of entries
 * and reuses the index. The index is rebuilt only when a connection is added, removed or changes its address.
 */
final class ConnectionTable extends AbstractMap<Long, NeighbourConnection> {
    static final ConnectionTable NONE = of(List.of());

    private static final long NEVER = Long.MAX_VALUE;

    private static final int BLOCK_SIZE = 16;

    private final Block[] blocks;
    private final int size;
    private final Index index;

    /** Positions in {@link #values}. */
    private record Index(
            Map<Long, Integer> byHandle,
            Map<Long, Integer> byUid,
            ListMultimap<PeerName, Integer> byPeer,
            ListMultimap<InetAddress, Integer> byAddress) {}

    /** Consecutive connections, which successive tables share while none of them changes. */
    private static final class Block {
        private final NeighbourConnection[] connections;

        /** When each needs the next tick, in nanoseconds. */
        private final long[] wakes;

        private final long firstWake;

        Block(NeighbourConnection[] connections, long[] wakes) {
            this.connections = connections;
            this.wakes = wakes;
            this.firstWake = Longs.min(wakes);
        }

        static Block of(List<NeighbourConnection> connections) {
            return new Block(
                    connections.toArray(NeighbourConnection[]::new),
                    connections.stream().mapToLong(Block::wake).toArray());
        }

        private static long wake(NeighbourConnection connection) {
            return connection.nextWake().map(Duration::toNanos).orElse(NEVER);
        }

        Block with(int at, NeighbourConnection next) {
            NeighbourConnection[] changed = connections.clone();
            changed[at] = next;
            long[] due = wakes.clone();
            due[at] = wake(next);
            return new Block(changed, due);
        }
    }

    private ConnectionTable(Block[] blocks, int size, Index index) {
        this.blocks = blocks;
        this.size = size;
        this.index = index;
    }

    private static ConnectionTable of(List<NeighbourConnection> connections) {
        Index index = new Index(
                new HashMap<>(),
                new HashMap<>(),
                ArrayListMultimap.create(connections.size(), 1),
                ArrayListMultimap.create(connections.size(), 1));
        for (int i = 0; i < connections.size(); i++) {
            NeighbourConnection each = connections.get(i);
            index.byHandle.put(each.connection(), i);
            index.byUid.putIfAbsent(each.connectionUid(), i);
            index.byPeer.put(each.link().peer(), i);
            index.byAddress.put(each.link().remote(), i);
            if (!each.handshake().home().equals(each.link().remote())) {
                index.byAddress.put(each.handshake().home(), i);
            }
        }
        Block[] blocks =
                Lists.partition(connections, BLOCK_SIZE).stream().map(Block::of).toArray(Block[]::new);
        return new ConnectionTable(blocks, connections.size(), index);
    }

    private NeighbourConnection at(int position) {
        return blocks[position / BLOCK_SIZE].connections[position % BLOCK_SIZE];
    }

    /** Adds a connection, or replaces the one with its handle. */
    ConnectionTable with(NeighbourConnection next) {
        Integer position = index.byHandle.get(next.connection());
        if (position == null) {
            return of(Stream.concat(values().stream(), Stream.of(next)).toList());
        }
        Block[] changed = blocks.clone();
        changed[position / BLOCK_SIZE] = blocks[position / BLOCK_SIZE].with(position % BLOCK_SIZE, next);
        ConnectionTable table = new ConnectionTable(changed, size, index);
        return next.link().equals(at(position).link()) ? table : of(table.values());
    }

    ConnectionTable without(long handle) {
        return of(values().stream().filter(each -> each.connection() != handle).toList());
    }

    List<NeighbourConnection> to(PeerName peer) {
        return at(index.byPeer.get(peer));
    }

    Optional<NeighbourConnection> withUid(long connectionUid) {
        return Optional.ofNullable(index.byUid.get(connectionUid)).map(this::at);
    }

    /** Those whose other end has this address, or had it when they began. */
    List<NeighbourConnection> at(InetAddress address) {
        return at(index.byAddress.get(address));
    }

    private List<NeighbourConnection> at(List<Integer> positions) {
        return positions.size() == 1
                ? List.of(at(positions.get(0)))
                : positions.stream().map(this::at).toList();
    }

    /** When the first one needs a tick. */
    Optional<Duration> nextWake() {
        long first = NEVER;
        for (Block block : blocks) {
            first = Math.min(first, block.firstWake);
        }
        return first == NEVER ? Optional.empty() : Optional.of(Duration.ofNanos(first));
    }

    /** Those that need a tick. */
    List<NeighbourConnection> due(Duration now) {
        long nanos = now.toNanos();
        List<NeighbourConnection> due = new ArrayList<>();
        for (Block block : blocks) {
            for (int i = 0; block.firstWake <= nanos && i < block.wakes.length; i++) {
                if (block.wakes[i] <= nanos) {
                    due.add(block.connections[i]);
                }
            }
        }
        return due;
    }

    /** Those that may differ from {@code before}: all, if one has come, gone or moved. */
    @SuppressWarnings("ReferenceEquality") // an unchanged connection is the same object
    List<NeighbourConnection> changedSince(ConnectionTable before) {
        if (index != before.index) {
            return values();
        }
        List<NeighbourConnection> changed = new ArrayList<>();
        for (int number = 0; number < blocks.length && this != before; number++) {
            Block is = blocks[number];
            Block was = before.blocks[number];
            for (int i = 0; is != was && i < is.connections.length; i++) {
                if (is.connections[i] != was.connections[i]) {
                    changed.add(is.connections[i]);
                }
            }
        }
        return changed;
    }

    @Override
    public @Nullable NeighbourConnection get(@Nullable Object handle) {
        Integer position = index.byHandle.get(handle);
        return position == null ? null : at(position);
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public List<NeighbourConnection> values() {
        return new AbstractList<>() {
            @Override
            public NeighbourConnection get(int position) {
                return at(Objects.checkIndex(position, size));
            }

            @Override
            public int size() {
                return size;
            }
        };
    }

    @Override
    public Set<Entry<Long, NeighbourConnection>> entrySet() {
        return Maps.uniqueIndex(values(), NeighbourConnection::connection).entrySet();
    }
}
