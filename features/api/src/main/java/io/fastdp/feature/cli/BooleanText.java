package io.fastdp.feature.cli;

import java.util.Locale;
import java.util.Optional;

/** Parses the value of a boolean flag or variable. The Helm chart's template {@code fastdp.boolean} has the same words. */
public final class BooleanText {
    private BooleanText() {}

    /** Ignores case and surrounding whitespace. Returns empty if the text is not a boolean. */
    public static Optional<Boolean> parse(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "1", "t", "true", "y", "yes", "on" -> Optional.of(true);
            case "0", "f", "false", "n", "no", "off" -> Optional.of(false);
            default -> Optional.empty();
        };
    }
}
