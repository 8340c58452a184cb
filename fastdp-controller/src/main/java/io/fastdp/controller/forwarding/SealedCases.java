package io.fastdp.controller.forwarding;

import com.google.common.collect.ImmutableMap;
import java.util.List;
import java.util.Map;

/** Builds dispatch tables for sealed types, in place of the exhaustive pattern switch that Java 17 lacks. */
public final class SealedCases {
    private SealedCases() {}

    /**
     * Returns the handlers by the class that they handle.
     *
     * @throws IllegalArgumentException unless each case of the type has exactly one handler
     */
    public static <H> ImmutableMap<Class<?>, H> of(Class<?> type, List<Map.Entry<Class<?>, H>> handlers) {
        ImmutableMap<Class<?>, H> table = ImmutableMap.copyOf(handlers);
        requireCovered(type, table);
        return table;
    }

    private static void requireCovered(Class<?> type, Map<Class<?>, ?> table) {
        if (type.isSealed()) {
            for (Class<?> each : type.getPermittedSubclasses()) {
                requireCovered(each, table);
            }
        } else if (!table.containsKey(type)) {
            throw new IllegalArgumentException(type.getSimpleName() + " has no handler");
        }
    }
}
