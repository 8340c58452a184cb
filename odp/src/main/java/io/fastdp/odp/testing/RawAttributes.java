package io.fastdp.odp.testing;

import io.fastdp.netlink.AttributeReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The netlink attributes at one level of nesting, as the fake Open vSwitch kernel reads them: a map from attribute type
 * to undecoded payload. Callers must not modify the map or its arrays.
 */
record RawAttributes(Map<Integer, byte[]> byType) {
    static RawAttributes read(AttributeReader reader) {
        Map<Integer, byte[]> byType = new LinkedHashMap<>();
        while (reader.next()) {
            if (byType.put(reader.type(), reader.bytes()) != null) {
                throw Refusal.invalid("duplicate attribute type " + reader.type());
            }
        }
        return new RawAttributes(byType);
    }

    static RawAttributes read(byte[] nest) {
        return read(AttributeReader.of(ByteBuffer.wrap(nest)));
    }

    /** As {@link #read}, keeping the last of several pads. */
    static RawAttributes readPadded(byte[] nest, int padType) {
        Map<Integer, byte[]> byType = new LinkedHashMap<>();
        AttributeReader reader = AttributeReader.of(ByteBuffer.wrap(nest));
        while (reader.next()) {
            if (reader.type() != padType && byType.put(reader.type(), reader.bytes()) != null) {
                throw Refusal.invalid("duplicate attribute type " + reader.type());
            }
        }
        return new RawAttributes(byType);
    }

    boolean has(int type) {
        return byType.containsKey(type);
    }

    boolean hasNonZero(int type) {
        return find(type).filter(bytes -> !isZero(bytes)).isPresent();
    }

    Optional<byte[]> find(int type) {
        return Optional.ofNullable(byType.get(type));
    }

    byte[] required(int type, String name) {
        return find(type).orElseThrow(() -> Refusal.invalid(name + " is missing"));
    }

    Optional<Integer> u32(int type) {
        return find(type).filter(bytes -> bytes.length == 4).map(RawAttributes::u32);
    }

    Optional<String> string(int type) {
        return find(type).map(bytes -> {
            int end = 0;
            while (end < bytes.length && bytes[end] != 0) {
                end++;
            }
            return new String(bytes, 0, end, StandardCharsets.UTF_8);
        });
    }

    static int u32(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt();
    }

    static boolean isZero(byte[] bytes) {
        return Arrays.equals(bytes, new byte[bytes.length]);
    }

    static byte[] and(byte[] value, byte[] mask) {
        byte[] both = value.clone();
        for (int i = 0; i < both.length; i++) {
            both[i] &= i < mask.length ? mask[i] : 0;
        }
        return both;
    }
}
