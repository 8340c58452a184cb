package io.fastdp.fixed.reserved;

import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;
import io.fastdp.base.file.DeferredWriter;
import io.fastdp.base.file.JsonListFile;
import io.fastdp.base.file.StateFile;
import io.fastdp.base.json.Json;
import io.fastdp.base.json.JsonField;
import io.fastdp.base.json.JsonRecord;
import io.fastdp.base.log.TableOverflow;
import io.fastdp.ipam.address.Cidr;
import io.fastdp.ipam.address.Ipv4;
import io.fastdp.mesh.gossip.ComparedGossiper;
import io.fastdp.mesh.gossip.GossipData;
import io.fastdp.mesh.peer.PeerName;
import java.io.IOException;
import java.net.Inet4Address;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reservations of the whole network, as a last-writer-wins map that every node stores. A release is kept as an entry without a name, so a node
 * that was away for any time cannot revive a reservation. Thread-safe; never blocks.
 */
public final class ReservationTable implements ComparedGossiper {
    public static final String CHANNEL = "fastdp-reservations";
    static final int MAX_ADDRESSES = 8192;
    private static final int FORMAT = 1;

    /** Any accepted version can still be exceeded. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofDays(365_000);

    private static final Comparator<Entry> PRECEDENCE =
            Comparator.comparingLong(Entry::version).thenComparing(Entry::name);
    private static final Logger LOG = LoggerFactory.getLogger(ReservationTable.class);

    private final Map<Long, Entry> entries = new TreeMap<>();

    /** The addresses of the entries that are in effect. */
    private final SortedSetMultimap<String, Long> byName = TreeMultimap.create();

    private final List<Consumer<Inet4Address>> listeners = new ArrayList<>();
    private final InstantSource clock;
    private final TableOverflow overflow;
    private final Cidr range;

    /** The result of {@link #all}; null after a change. */
    private @Nullable List<ReservedAddress> current;

    private Map<Long, Optional<Entry>> unsaved = new HashMap<>();
    private boolean hasWarned;

    /** The version is a time in milliseconds since 1970. */
    private record Entry(String address, String name, long version) implements JsonRecord {
        long key() {
            return Ipv4.toLong(Cidr.parseAddress(address));
        }
    }

    private record Message(int format, List<Entry> reservations) implements JsonRecord {}

    private record Batch(List<Entry> all) implements GossipData {
        @Override
        public List<byte[]> encode() {
            return List.of(Json.write(new Message(FORMAT, all)));
        }

        @Override
        public GossipData merge(GossipData later) {
            return new Batch(List.copyOf(Stream.concat(all.stream(), ((Batch) later).all().stream())
                    .collect(Collectors.toMap(Entry::address, each -> each, BinaryOperator.maxBy(PRECEDENCE)))
                    .values()));
        }
    }

    /** Entries outside the fixed range are kept and passed on, but have no effect. */
    public ReservationTable(Cidr range, InstantSource clock) {
        this.range = range;
        this.clock = clock;
        this.overflow = new TableOverflow("reservations", MAX_ADDRESSES + " addresses", clock);
    }

    public TableOverflow overflow() {
        return overflow;
    }

    /** Passes each stored address to a listener now, and later each one that has changed. It must not block. */
    public synchronized void follow(Consumer<Inet4Address> listener) {
        listeners.add(listener);
        entries.keySet().forEach(key -> listener.accept(Ipv4.ofLong(key)));
    }

    /** The reservations, sorted by address. */
    public synchronized List<ReservedAddress> all() {
        if (current == null) {
            current = entries.keySet().stream()
                    .flatMap(key -> at(Ipv4.ofLong(key)).stream())
                    .toList();
        }
        return current;
    }

    public synchronized Optional<ReservedAddress> at(Inet4Address address) {
        return Optional.ofNullable(entries.get(Ipv4.toLong(address)))
                .filter(entry -> !entry.name().isEmpty() && range.contains(address))
                .map(entry -> new ReservedAddress(address, entry.name()));
    }

    /** The addresses that are reserved for a name, in ascending order. */
    synchronized List<Inet4Address> addressesOf(String name) {
        return byName.get(name).stream().map(Ipv4::ofLong).toList();
    }

    /** Nodes that could not reach each other may have chosen several. All of them work. */
    public List<Inet4Address> gateways() {
        return addressesOf(ReservedAddress.GATEWAY);
    }

    /** Gives an address to a name, or releases it if the name is blank. Returns the message to broadcast. */
    synchronized GossipData set(Inet4Address address, String name) throws IOException {
        Entry known = entries.get(Ipv4.toLong(address));
        long version = Math.max(clock.millis(), known == null ? 0 : known.version() + 1);
        return merge(List.of(new Entry(address.getHostAddress(), name, version)))
                .orElseThrow(() -> new IOException(
                        MAX_ADDRESSES + " different addresses have been reserved: use one that was released"));
    }

    /** Returns the action that saves the table in a file. Only one thread may run it, and it blocks on the disk. */
    public DeferredWriter.Write writerOf(StateFile file) {
        var list = new JsonListFile<Long, Entry>(file, 1, any -> 0, Json::write);
        return () -> list.save(List.of("{\"format\":" + FORMAT + ",\"reservations\":[", "]}"), takeUnsaved());
    }

    private synchronized Map<Long, Optional<Entry>> takeUnsaved() {
        Map<Long, Optional<Entry>> taken = unsaved;
        unsaved = new HashMap<>();
        return taken;
    }

    /** Merges a message or a file, and returns what is new. Nothing changes if it is malformed. */
    public Optional<GossipData> merge(byte[] encoded) throws IOException {
        try {
            Message message = JsonField.parse(encoded).asLenient(Message.class);
            if (message.format() != FORMAT || !message.reservations().stream().allMatch(this::isValid)) {
                throw new IOException("its format is unknown");
            }
            return merge(message.reservations());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private synchronized Optional<GossipData> merge(List<Entry> received) {
        List<Entry> news = new ArrayList<>();
        for (Entry each : received) {
            Entry known = entries.get(each.key());
            if (known == null && entries.size() >= MAX_ADDRESSES) {
                overflow.record(each.address() + " is not reserved on this node");
            } else if (known == null || PRECEDENCE.compare(each, known) > 0) {
                put(each);
                news.add(each);
            }
        }
        return news.isEmpty() ? Optional.empty() : Optional.of(new Batch(news));
    }

    private void put(Entry entry) {
        long key = entry.key();
        Inet4Address address = Ipv4.ofLong(key);
        at(address).ifPresent(old -> byName.remove(old.name(), key));
        entries.put(key, entry);
        at(address).ifPresent(next -> byName.put(next.name(), key));
        unsaved.put(key, Optional.of(entry));
        current = null;
        listeners.forEach(each -> each.accept(address));
    }

    private boolean isValid(Entry entry) {
        return entry.key() > 0
                && entry.version() <= clock.millis() + MAX_CLOCK_SKEW.toMillis()
                && (entry.name().isEmpty() || ReservedAddress.isValidName(entry.name()));
    }

    @Override
    public void onUnicast(PeerName source, byte[] payload) {
        // This channel has no unicasts.
    }

    @Override
    public Optional<GossipData> onBroadcast(PeerName source, byte[] payload) {
        return onGossip(payload);
    }

    /** The neighbour may only have relayed a malformed message, so its connection stays. */
    @Override
    public synchronized Optional<GossipData> onGossip(byte[] payload) {
        try {
            return merge(payload);
        } catch (IOException e) {
            if (!hasWarned) {
                LOG.warn("Ignored a message on channel {}: {}", CHANNEL, e.getMessage());
            }
            hasWarned = true;
            return Optional.empty();
        }
    }

    @Override
    public synchronized Optional<GossipData> complete() {
        return entries.isEmpty() ? Optional.empty() : Optional.of(new Batch(List.copyOf(entries.values())));
    }

    @Override
    public synchronized Map<PeerName, Long> digests() {
        long digest = 0;
        for (Map.Entry<Long, Entry> each : entries.entrySet()) {
            digest = LongStream.of(
                            each.getKey(),
                            each.getValue().version(),
                            each.getValue().name().hashCode())
                    .reduce(digest, ComparedGossiper::digest);
        }
        return entries.isEmpty() ? Map.of() : Map.of(SHARED, digest);
    }

    @Override
    public Optional<GossipData> parts(Set<PeerName> owners) {
        return owners.contains(SHARED) ? complete() : Optional.empty();
    }
}
