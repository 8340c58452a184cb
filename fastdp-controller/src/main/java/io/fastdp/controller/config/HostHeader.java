package io.fastdp.controller.config;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Normalises the host names in HTTP requests and in {@code --http-allowed-hosts}, so that the two can be compared. */
public final class HostHeader {
    private static final Pattern HOST =
            Pattern.compile("(?:https?://)?(?:\\[([0-9a-f:.]+)]|([a-z0-9_.-]*[a-z0-9_-])\\.?)(?::[0-9]*)?/?");

    private HostHeader() {}

    /** The name or IP address in lower case, without scheme, brackets, final dot and port; empty if the text is no host. */
    public static Optional<String> name(String text) {
        Matcher host = HOST.matcher(text.toLowerCase(Locale.ROOT));
        return host.matches() ? Optional.of(host.group(host.start(1) >= 0 ? 1 : 2)) : Optional.empty();
    }
}
