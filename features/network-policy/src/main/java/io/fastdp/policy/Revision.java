package io.fastdp.policy;

import com.google.common.collect.ForwardingMap;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Counts the changes of some maps. They cannot be changed in a way that is not counted. Confined to one thread. */
final class Revision {
    private long number;

    long number() {
        return number;
    }

    /** Returns a map that supports {@code put} and {@code remove}. The caller must not keep {@code storage}. */
    <K, V> Map<K, V> track(Map<K, V> storage) {
        Map<K, V> readOnly = Collections.unmodifiableMap(storage);
        return new ForwardingMap<>() {
            @Override
            protected Map<K, V> delegate() {
                return readOnly;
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
