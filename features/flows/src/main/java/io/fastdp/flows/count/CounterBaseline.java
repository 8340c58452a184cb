package io.fastdp.flows.count;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import io.fastdp.netlink.nft.CountedElement;
import io.fastdp.netlink.nft.FieldValue;
import io.fastdp.policy.AttemptedConnection;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The values of one pair of sets that have been passed on, from which the next differences follow. Not thread-safe. */
final class CounterBaseline {
    /** The kernel's timeouts count in ticks of up to 10 ms. */
    private static final long TICK = 10;

    private static final long TIMEOUT = CountingRules.TIMEOUT.toMillis();

    private final Map<FieldValue, Seen> seen = new HashMap<>();

    /** @param readAt no packet from before this time is still to be passed on */
    private record Seen(long tried, long passed, long lastPacket, long readAt) {}

    /** An element with the period in which the kernel has read it. */
    record Reading(CountedElement element, Interval at) {
        Interval lastPacket() {
            long age = TIMEOUT - element.expiresIn().toMillis();
            return new Interval(at.start() - age - TICK, at.end() - Math.max(0, age - TICK));
        }
    }

    /** Looks a key up in the set of passed connections. A dump could skip it, and it would then look blocked. */
    interface PassedLookup {
        Optional<Reading> find(FieldValue key) throws IOException;
    }

    /** Passes on what is new in an element of the set of tried connections, whose previous dump began at {@code lastDump}. */
    void advance(Reading tried, long lastDump, PassedLookup lookup, Consumer<Observation> sink) throws IOException {
        FieldValue key = tried.element().key();
        long packets = tried.element().packets();
        Interval last = tried.lastPacket();
        Seen before = seen.get(key);
        if (before == null
                || packets < before.tried()
                || (packets == before.tried() && last.start() > before.lastPacket() + TIMEOUT / 2)) {
            before = new Seen(0, 0, last.end(), lastDump); // The element is new, or was removed and has returned.
        }
        long attempts = packets - before.tried();
        if (attempts <= 0) {
            seen.put(
                    key,
                    new Seen(
                            packets,
                            before.passed(),
                            before.lastPacket(),
                            tried.at().start()));
            return;
        }
        Optional<Reading> passed = lookup.find(key);
        long total = passed.map(it -> it.element().packets()).orElse(0L);
        long known = total < before.passed() ? 0 : before.passed();
        // The lookup comes later than the dump, so it may include connections that belong to the next one.
        long allowed = Math.min(attempts, total - known);
        seen.put(key, new Seen(packets, known + allowed, last.end(), tried.at().start()));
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

    /** Forgets the elements that the dump at this time lacked, and that have expired. */
    void expire(long dump) {
        seen.values().removeIf(each -> each.readAt() < dump && each.lastPacket() + TIMEOUT < dump);
    }

    /** The sources that have at least this many keys. */
    Stream<InetAddress> sourcesWith(int keys) {
        return seen.size() < keys
                ? Stream.empty()
                : seen.keySet().stream()
                        .map(key -> connection(key).source())
                        .collect(ImmutableMultiset.toImmutableMultiset())
                        .entrySet()
                        .stream()
                        .filter(each -> each.getCount() >= keys)
                        .map(Multiset.Entry::getElement);
    }

    /** The protocol and the port are each padded to four octets. */
    private static AttemptedConnection connection(FieldValue key) {
        byte[] octets = key.octets();
        int length = (octets.length - 2 * Integer.BYTES) / 2;
        try {
            return new AttemptedConnection(
                    InetAddress.getByAddress(Arrays.copyOf(octets, length)),
                    InetAddress.getByAddress(Arrays.copyOfRange(octets, length, 2 * length)),
                    Byte.toUnsignedInt(octets[2 * length]),
                    ByteBuffer.wrap(octets).getChar(2 * length + Integer.BYTES));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(key + " is not the key of a connection", e);
        }
    }

    void clear() {
        seen.clear();
    }

    void write(DataOutput out) throws IOException {
        out.writeInt(seen.size());
        for (Map.Entry<FieldValue, Seen> each : seen.entrySet()) {
            out.writeByte(each.getKey().length());
            out.write(each.getKey().octets());
            Seen value = each.getValue();
            for (long number : new long[] {value.tried(), value.passed(), value.lastPacket(), value.readAt()}) {
                out.writeLong(number);
            }
        }
    }

    void read(DataInput in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            byte[] key = new byte[in.readUnsignedByte()];
            in.readFully(key);
            seen.put(FieldValue.of(key), new Seen(in.readLong(), in.readLong(), in.readLong(), in.readLong()));
        }
    }
}
