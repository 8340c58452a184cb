package io.fastdp.controller.forwarding.path;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import io.fastdp.mesh.peer.PeerName;
import java.net.InetAddress;
import java.time.Duration;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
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
 * and reuses the index. Adding an entry rebuilds only a small index of the recent ones. The whole index is rebuilt when
 * that is full, or when a connection is removed or changes its address.
 */
public final class ConnectionTable extends AbstractMap<Long, NeighbourConnection> {
    static final ConnectionTable NONE = of(List.of());

    private static final long NEVER = Long.MAX_VALUE;

    private static final int BLOCK_SIZE = 16;

    private static final int MAX_RECENT = 32;

    private final Block[] blocks;
    private final int size;
    private final Index older;

    /** Continues where {@link #older} ends. */
    private final Index recent;

    /** Positions in {@link #values}, up to {@code end}. */
    private record Index(
            int end,
            Map<Long, Integer> byHandle,
            Map<Long, Integer> byUid,
            Map<PeerName, List<Integer>> byPeer,
            Map<InetAddress, List<Integer>> byAddress) {
        static Index of(List<NeighbourConnection> connections, int start) {
            Index index =
                    new Index(connections.size(), new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>());
            for (int i = start; i < connections.size(); i++) {
                NeighbourConnection each = connections.get(i);
                index.byHandle.put(each.connection(), i);
                index.byUid.putIfAbsent(each.connectionUid(), i);
                add(index.byPeer, each.link().peer(), i);
                add(index.byAddress, each.link().remote(), i);
                if (!each.handshake().home().equals(each.link().remote())) {
                    add(index.byAddress, each.handshake().home(), i);
                }
            }
            return index;
        }

        private static <K> void add(Map<K, List<Integer>> positions, K key, int position) {
            positions.computeIfAbsent(key, any -> new ArrayList<>(1)).add(position);
        }
    }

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

    private ConnectionTable(Block[] blocks, Index older, Index recent) {
        this.blocks = blocks;
        this.size = recent.end;
        this.older = older;
        this.recent = recent;
    }

    private static ConnectionTable of(List<NeighbourConnection> connections) {
        Block[] blocks =
                Lists.partition(connections, BLOCK_SIZE).stream().map(Block::of).toArray(Block[]::new);
        return new ConnectionTable(blocks, Index.of(connections, 0), Index.of(connections, connections.size()));
    }

    private @Nullable Integer position(@Nullable Object handle) {
        Integer position = older.byHandle.get(handle);
        return position != null ? position : recent.byHandle.get(handle);
    }

    private NeighbourConnection at(int position) {
        return blocks[position / BLOCK_SIZE].connections[position % BLOCK_SIZE];
    }

    /** Adds a connection, or replaces the one with its handle. */
    ConnectionTable with(NeighbourConnection next) {
        Integer position = position(next.connection());
        if (position == null) {
            return append(next);
        }
        Block[] changed = blocks.clone();
        changed[position / BLOCK_SIZE] = blocks[position / BLOCK_SIZE].with(position % BLOCK_SIZE, next);
        ConnectionTable table = new ConnectionTable(changed, older, recent);
        return Objects.equals(next.link(), at(position).link()) ? table : of(table.values());
    }

    private ConnectionTable append(NeighbourConnection added) {
        List<NeighbourConnection> all = new ArrayList<>(size + 1);
        for (Block block : blocks) {
            all.addAll(Arrays.asList(block.connections));
        }
        all.add(added);
        if (all.size() - older.end > MAX_RECENT) {
            return of(all);
        }
        int last = size / BLOCK_SIZE;
        Block[] more = Arrays.copyOf(blocks, last + 1);
        more[last] = Block.of(all.subList(last * BLOCK_SIZE, all.size()));
        return new ConnectionTable(more, older, Index.of(all, older.end));
    }

    ConnectionTable without(long handle) {
        return of(values().stream().filter(each -> each.connection() != handle).toList());
    }

    List<NeighbourConnection> to(PeerName peer) {
        return at(older.byPeer.getOrDefault(peer, List.of()), recent.byPeer.getOrDefault(peer, List.of()));
    }

    Optional<NeighbourConnection> withUid(long connectionUid) {
        return Optional.ofNullable(older.byUid.getOrDefault(connectionUid, recent.byUid.get(connectionUid)))
                .map(this::at);
    }

    /** Those whose other end has this address, or had it when they began. */
    List<NeighbourConnection> at(InetAddress address) {
        return at(older.byAddress.getOrDefault(address, List.of()), recent.byAddress.getOrDefault(address, List.of()));
    }

    private List<NeighbourConnection> at(List<Integer> first, List<Integer> then) {
        return switch (first.size() + then.size()) {
            case 0 -> List.of();
            case 1 -> List.of(at((first.isEmpty() ? then : first).get(0)));
            default ->
                Stream.concat(first.stream(), then.stream()).map(this::at).toList();
        };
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

    /** Those that may differ from {@code before}: all, if one has gone or moved. */
    List<NeighbourConnection> changedSince(ConnectionTable before) {
        return updatedSince(before).orElseGet(this::values);
    }

    /** Those that were added or replaced since {@code before}; empty if one has gone or moved. */
    @SuppressWarnings("ReferenceEquality") // an unchanged connection is the same object
    Optional<List<NeighbourConnection>> updatedSince(ConnectionTable before) {
        if (size < before.size) {
            return Optional.empty();
        }
        List<NeighbourConnection> changed = new ArrayList<>();
        for (int number = 0; number < before.blocks.length && this != before; number++) {
            if (blocks[number] == before.blocks[number]) {
                continue;
            }
            NeighbourConnection[] is = blocks[number].connections;
            NeighbourConnection[] was = before.blocks[number].connections;
            for (int i = 0; i < was.length; i++) {
                if (is[i] == was[i]) {
                    continue;
                }
                if (is[i].connection() != was[i].connection() || !Objects.equals(is[i].link(), was[i].link())) {
                    return Optional.empty();
                }
                changed.add(is[i]);
            }
        }
        for (int position = before.size; position < size; position++) {
            changed.add(at(position));
        }
        return Optional.of(changed);
    }

    @Override
    public @Nullable NeighbourConnection get(@Nullable Object handle) {
        Integer position = position(handle);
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
