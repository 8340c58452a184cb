package io.fastdp.policy.model;

import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The uid of a pod. Every agent keeps those of all pods, so the API server's UUIDs are stored as numbers, in less than half
 * the space of their text. Immutable.
 *
 * @param other the text of a uid that is no UUID, such as that of a static pod
 */
public record PodUid(long high, long low, @Nullable String other) {
    private static final Pattern CANONICAL = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    public static PodUid of(String text) {
        if (!CANONICAL.matcher(text).matches()) {
            return new PodUid(0, 0, text);
        }
        UUID uuid = UUID.fromString(text);
        return new PodUid(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits(), null);
    }

    /** The text from which this uid was made. */
    @Override
    public String toString() {
        return other != null ? other : new UUID(high, low).toString();
    }
}
