package io.fastdp.base.text;

import java.util.Collection;
import java.util.stream.Collectors;

/** Shortens a list for a message: "a, b, c and 4 more". */
public final class Abridged {
    private Abridged() {}

    public static String join(Collection<?> items, int limit) {
        return join(items, limit, ", ");
    }

    public static String join(Collection<?> items, int limit, String separator) {
        return items.stream().limit(limit).map(Object::toString).collect(Collectors.joining(separator))
                + (items.size() > limit ? " and " + (items.size() - limit) + " more" : "");
    }
}
