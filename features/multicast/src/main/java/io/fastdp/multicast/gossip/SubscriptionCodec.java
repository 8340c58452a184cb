package io.fastdp.multicast.gossip;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.io.ByteArrayDataOutput;
import com.google.common.io.ByteStreams;
import io.fastdp.mesh.peer.PeerUid;
import io.fastdp.mesh.wire.ProtocolException;
import io.fastdp.multicast.group.FloodReason;
import io.fastdp.multicast.group.Group;
import io.fastdp.multicast.group.Subscription;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes and decodes the payloads of the gossip channel {@code fastdp-multicast}, whose format is in docs/develop/protocol.md.
 * The decoders ignore any bytes after the last field, which leaves room for extensions.
 */
final class SubscriptionCodec {
    /** The largest number of subscribers that the format can state for a group. */
    static final int MAX_SUBSCRIBERS = 0xffff;

    private static final int VERSION = 1;

    /** The code of a reason is its position in this list, counted from 1. New reasons go at the end. */
    private static final List<FloodReason> REASONS = List.of(
            FloodReason.LEARNING,
            FloodReason.QUERIER,
            FloodReason.ROUTER,
            FloodReason.JOINED_BRIDGE,
            FloodReason.TOO_MANY_GROUPS,
            FloodReason.TOO_MANY_CHANGES,
            FloodReason.CANNOT_SNOOP);

    /** The code of any other reason. */
    private static final int OTHER_REASON = 0xff;

    private SubscriptionCodec() {}

    static byte[] encode(Delta delta) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(VERSION);
        out.writeLong(delta.uid().value());
        out.writeLong(delta.from());
        out.writeLong(delta.to());
        write(out, delta.flood(), delta.groups());
        return out.toByteArray();
    }

    static byte[] encode(Sync sync) {
        ByteArrayDataOutput out = ByteStreams.newDataOutput();
        out.write(VERSION);
        out.writeLong(sync.sender().value());
        out.writeLong(sync.receiver().value());
        out.writeLong(sync.sequence());
        out.writeLong(sync.acknowledged());
        out.writeLong(sync.probe());
        out.writeLong(sync.echo());
        out.writeBoolean(sync.subscription().isPresent());
        sync.subscription().ifPresent(whole -> write(out, whole.flood(), whole.groups()));
        return out.toByteArray();
    }

    private static void write(ByteArrayDataOutput out, Optional<FloodReason> flood, Map<Group, Integer> groups) {
        out.write(flood.map(reason -> REASONS.contains(reason) ? REASONS.indexOf(reason) + 1 : OTHER_REASON)
                .orElse(0));
        out.writeShort(groups.size());
        groups.forEach((group, subscribers) -> {
            byte[] address = group.address().getAddress();
            out.write(address.length);
            out.write(address);
            out.writeShort(Math.min(subscribers, MAX_SUBSCRIBERS));
        });
    }

    static Delta decodeDelta(byte[] payload) throws ProtocolException {
        try {
            ByteBuffer in = open(payload);
            PeerUid uid = PeerUid.of(in.getLong());
            long from = number(in, 1);
            long to = number(in, from);
            Optional<FloodReason> flood = flood(in);
            return new Delta(uid, from, to, flood, ImmutableSortedMap.copyOfSorted(groups(in, Delta.MAX_GROUPS)));
        } catch (BufferUnderflowException e) {
            throw new ProtocolException("a delta of " + payload.length + " bytes is truncated", e);
        }
    }

    static Sync decodeSync(byte[] payload) throws ProtocolException {
        try {
            ByteBuffer in = open(payload);
            return new Sync(
                    PeerUid.of(in.getLong()),
                    PeerUid.of(in.getLong()),
                    number(in, 1),
                    number(in, 0),
                    number(in, 0),
                    number(in, 0),
                    (in.get() & 1) == 0 ? Optional.empty() : Optional.of(subscription(in)));
        } catch (BufferUnderflowException e) {
            throw new ProtocolException("a sync message of " + payload.length + " bytes is truncated", e);
        }
    }

    private static ByteBuffer open(byte[] payload) throws ProtocolException {
        ByteBuffer in = ByteBuffer.wrap(payload);
        int version = Byte.toUnsignedInt(in.get());
        if (version != VERSION) {
            throw new ProtocolException("the format has version " + version + ", expected " + VERSION);
        }
        return in;
    }

    private static long number(ByteBuffer in, long lowest) throws ProtocolException {
        long number = in.getLong();
        if (number < lowest) {
            throw new ProtocolException(
                    "the number " + Long.toUnsignedString(number) + " is not between " + lowest + " and 2^63-1");
        }
        return number;
    }

    private static Subscription subscription(ByteBuffer in) throws ProtocolException {
        Optional<FloodReason> flood = flood(in);
        SortedMap<Group, Integer> groups = groups(in, Subscription.MAX_GROUPS);
        groups.values().removeIf(subscribers -> subscribers == 0);
        return new Subscription(ImmutableSortedMap.copyOfSorted(groups), flood);
    }

    /** A reason of a later release also asks for all groups. */
    private static Optional<FloodReason> flood(ByteBuffer in) {
        int code = Byte.toUnsignedInt(in.get());
        if (code == 0) {
            return Optional.empty();
        }
        return Optional.of(code <= REASONS.size() ? REASONS.get(code - 1) : FloodReason.NOT_ANNOUNCED);
    }

    /** Skips the groups that this release always floods. */
    private static SortedMap<Group, Integer> groups(ByteBuffer in, int limit) throws ProtocolException {
        int count = Short.toUnsignedInt(in.getShort());
        if (count > limit) {
            throw new ProtocolException(count + " groups exceed the limit of " + limit);
        }
        SortedMap<Group, Integer> groups = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            InetAddress address = address(in);
            int subscribers = Short.toUnsignedInt(in.getShort());
            Group.of(address).ifPresent(group -> groups.put(group, subscribers));
        }
        return groups;
    }

    private static InetAddress address(ByteBuffer in) throws ProtocolException {
        byte[] octets = new byte[Byte.toUnsignedInt(in.get())];
        in.get(octets);
        try {
            return InetAddress.getByAddress(octets);
        } catch (UnknownHostException e) {
            throw new ProtocolException("a group address has " + octets.length + " bytes, expected 4 or 16", e);
        }
    }
}
