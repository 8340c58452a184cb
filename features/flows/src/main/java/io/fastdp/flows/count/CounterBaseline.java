package io.fastdp.flows.count;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.netlink.IpAddresses;
import io.fastdp.netlink.nft.CountedElement;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.AttemptedConnection;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The previous counter values of one zone's sets, from which deltas are computed. Not thread-safe.
 *
 * <p>The kernel counts each new connection in the set <i>tried</i> before the packet filters, and in the set
 * <i>passed</i> after them. A connection that was counted only in the first set was blocked. All times are in
 * milliseconds of the monotonic clock.
 */
final class CounterBaseline {
    /** The resolution of the kernel's timeouts in milliseconds, at its coarsest. */
    private static final long TICK = 10;

    private static final long TIMEOUT = CountingRules.TIMEOUT.toMillis();

    private final Map<FieldValue, Previous> previous = new HashMap<>();

    /**
     * What has been reported for one key.
     *
     * @param tried the counter in the set of tried connections
     * @param passed how many connections have been reported as allowed
     * @param lastPacket the latest possible time of the last packet that was counted
     * @param readAt all packets before this time have been reported
     */
    private record Previous(long tried, long passed, long lastPacket, long readAt) {}

    /** A set element, and the interval within which it was read from the kernel. */
    record Reading(CountedElement element, Interval at) {
        /**
         * When the last packet arrived. Each packet restarts the element's timeout, so the remaining time gives its
         * age.
         */
        Interval lastPacket() {
            long age = TIMEOUT - element.expiresIn().toMillis();
            return new Interval(at.start() - age - TICK, at.end() - Math.max(0, age - TICK));
        }
    }

    /**
     * Looks up one key in the set of passed connections. That set is not dumped, because a dump can skip an element
     * while the set changes, and the connection would then appear to be blocked.
     */
    interface PassedLookup {
        Optional<Reading> find(FieldValue key) throws IOException;
    }

    /**
     * Reports the connections that an element has counted since the previous dump, and updates its baseline.
     *
     * @param tried an element of the set of tried connections
     * @param lastDump when the previous dump of that set began
     * @param sink receives at most one observation of allowed connections, and one of blocked connections
     */
    void advance(Reading tried, long lastDump, PassedLookup lookup, Consumer<Observation> sink) throws IOException {
        FieldValue key = tried.element().key();
        long packets = tried.element().packets();
        Interval last = tried.lastPacket();
        Previous before = previous.get(key);
        if (before == null
                || packets < before.tried()
                || (packets == before.tried() && last.start() > before.lastPacket() + TIMEOUT / 2)) {
            before = new Previous(0, 0, last.end(), lastDump); // The element is new, or it expired and was added again.
        }
        long readAt = tried.at().start();
        long attempts = packets - before.tried();
        if (attempts <= 0) {
            previous.put(key, new Previous(packets, before.passed(), before.lastPacket(), readAt));
            return;
        }
        Optional<Reading> passed = lookup.find(key);
        long total = passed.map(it -> it.element().packets()).orElse(0L);
        long passedBefore = total < before.passed() ? 0 : before.passed();
        // The lookup happens after the dump, so it may include newer connections. The next dump will report those.
        long allowed = Math.min(attempts, total - passedBefore);
        previous.put(key, new Previous(packets, passedBefore + allowed, last.end(), readAt));
        Interval all = attempts == 1 ? last : new Interval(Math.min(before.readAt(), last.start()), last.end());
        if (allowed > 0) {
            Interval lastPassed = passed.orElseThrow().lastPacket();
            sink.accept(new Observation(
                    connection(key), false, allowed, all, lastPassed.end() < last.start() ? lastPassed : last));
        }
        if (allowed < attempts) {
            sink.accept(new Observation(connection(key), true, attempts - allowed, all, last));
        }
    }

    /** Forgets the elements that have timed out and were missing from the dump that began at this time. */
    void expire(long dump) {
        previous.values().removeIf(each -> each.readAt() < dump && each.lastPacket() + TIMEOUT < dump);
    }

    /** Returns the source addresses that occur in at least this many keys. */
    Stream<InetAddress> sourcesWith(int keys) {
        return previous.size() < keys
                ? Stream.empty()
                : previous.keySet().stream()
                        .map(key -> connection(key).source())
                        .collect(ImmutableMultiset.toImmutableMultiset())
                        .entrySet()
                        .stream()
                        .filter(each -> each.getCount() >= keys)
                        .map(Multiset.Entry::getElement);
    }

    /** Decodes a key: two addresses, the protocol and the port. The last two are each padded to four octets. */
    private static AttemptedConnection connection(FieldValue key) {
        byte[] octets = key.octets();
        int length = (octets.length - 2 * Integer.BYTES) / 2;
        return new AttemptedConnection(
                IpAddresses.of(Arrays.copyOf(octets, length)),
                IpAddresses.of(Arrays.copyOfRange(octets, length, 2 * length)),
                Byte.toUnsignedInt(octets[2 * length]),
                ByteBuffer.wrap(octets).getChar(2 * length + Integer.BYTES));
    }

    void clear() {
        previous.clear();
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(previous.size());
        for (Map.Entry<FieldValue, Previous> each : previous.entrySet()) {
            out.writeByte(each.getKey().length());
            out.write(each.getKey().octets());
            Previous value = each.getValue();
            for (long number : new long[] {value.tried(), value.passed(), value.lastPacket(), value.readAt()}) {
                out.writeLong(number);
            }
        }
    }

    void read(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            byte[] key = new byte[in.readUnsignedByte()];
            in.readFully(key);
            previous.put(FieldValue.of(key), new Previous(in.readLong(), in.readLong(), in.readLong(), in.readLong()));
        }
    }
}
