package io.fastdp.policy;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts the changes of some maps. They cannot be changed in a way that is not counted. Confined to one thread. */
final class Revision {
    private long number;

    long number() {
        return number;
    }

    /** Returns a map that supports {@code put} and {@code remove}. The caller must not keep {@code storage}. */
    <K, V> Map<K, V> track(Map<K, V> storage) {
        return new AbstractMap<>() {
            @Override
            public Set<Entry<K, V>> entrySet() {
                return Collections.unmodifiableMap(storage).entrySet();
            }

            @Override
            public Set<K> keySet() {
                return Collections.unmodifiableSet(storage.keySet());
            }

            @Override
            public Collection<V> values() {
                return Collections.unmodifiableCollection(storage.values());
            }

            @Override
            public int size() {
                return storage.size();
            }

            @Override
            public boolean containsKey(Object key) {
                return storage.containsKey(key);
            }

            @Override
            public @Nullable V get(Object key) {
                return storage.get(key);
            }

            @Override
            public @Nullable V put(K key, V value) {
                V before = storage.put(key, value);
                number += value.equals(before) ? 0 : 1;
                return before;
            }

            @Override
            public @Nullable V remove(Object key) {
                V before = storage.remove(key);
                number += before == null ? 0 : 1;
                return before;
            }
        };
    }
}
