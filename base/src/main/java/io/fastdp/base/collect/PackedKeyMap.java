package io.fastdp.base.collect;

import com.google.common.collect.Iterators;
import java.net.InetAddress;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A hash map that stores its keys as numbers. An entry takes about 17 bytes beside its value, or 30 for IPv6, instead
 * of up to 150 in a {@link java.util.HashMap}. Values must not be null, and the views are read-only. Not thread-safe.
 */
public final class PackedKeyMap<K, V> extends AbstractMap<K, V> {
    private final Class<K> keyType;
    private final Function<K, PackedKey> pack;
    private final Function<PackedKey, K> unpack;

    /** The keys that fit into 64 bits, such as IPv4 and MAC addresses. */
    private final LinearProbingTable<PackedKey, V> narrow =
            new LinearProbingTable<>(slots -> new PackedKeySlots<>(1, slots));

    private final LinearProbingTable<PackedKey, V> wide =
            new LinearProbingTable<>(slots -> new PackedKeySlots<>(2, slots));

    private PackedKeyMap(Class<K> keyType, Function<K, PackedKey> pack, Function<PackedKey, K> unpack) {
        this.keyType = keyType;
        this.pack = pack;
        this.unpack = unpack;
    }

    public static <V> Map<InetAddress, V> ofAddresses() {
        return new PackedKeyMap<>(InetAddress.class, PackedKey::of, PackedKey::toAddress);
    }

    /** A map whose keys each stand for one number. */
    public static <K, V> Map<K, V> ofNumbers(Class<K> keyType, ToLongFunction<K> pack, LongFunction<K> unpack) {
        return new PackedKeyMap<>(
                keyType, key -> new PackedKey(0, pack.applyAsLong(key)), key -> unpack.apply(key.low()));
    }

    private LinearProbingTable<PackedKey, V> tableOf(PackedKey key) {
        return key.high() == 0 ? narrow : wide;
    }

    @Override
    public @Nullable V get(Object key) {
        if (!keyType.isInstance(key)) {
            return null;
        }
        PackedKey packed = pack.apply(keyType.cast(key));
        return tableOf(packed).get(packed);
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public @Nullable V put(K key, V value) {
        PackedKey packed = pack.apply(key);
        return tableOf(packed).put(packed, Objects.requireNonNull(value));
    }

    @Override
    public @Nullable V remove(Object key) {
        if (!keyType.isInstance(key)) {
            return null;
        }
        PackedKey packed = pack.apply(keyType.cast(key));
        return tableOf(packed).remove(packed);
    }

    @Override
    public int size() {
        return narrow.size() + wide.size();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<K, V>> iterator() {
                return Iterators.concat(entriesOf(narrow), entriesOf(wide));
            }

            @Override
            public int size() {
                return PackedKeyMap.this.size();
            }
        };
    }

    private Iterator<Entry<K, V>> entriesOf(LinearProbingTable<PackedKey, V> table) {
        return table.entries()
                .map(each -> Map.entry(unpack.apply(each.getKey()), each.getValue()))
                .iterator();
    }
}
