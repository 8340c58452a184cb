package io.fastdp.feature.client;

import io.fastdp.feature.cli.Arguments;
import io.fastdp.feature.cli.CommandOption;
import io.fastdp.feature.cli.Option;
import io.fastdp.feature.cli.UsageException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How long a command-line request waits for the agent's HTTP response. If the response is slow, a notice can tell the
 * user why. A static method parses the option {@code --timeout}. Immutable.
 *
 * @param limit the time after which the command gives up; empty to wait forever
 * @param noticeDelay how long the command waits before it runs {@code notice}, which runs only once
 * @param notice prints why the command is waiting
 */
public record ResponseTimeout(Optional<Duration> limit, Duration noticeDelay, Runnable notice) {
    /** Longer than the agent spends on any request that does not depend on other nodes. */
    public static final Duration DEFAULT = Duration.ofSeconds(65);

    private static final Duration NOTICE_DELAY = Duration.ofSeconds(1);
    private static final Pattern DURATION =
            Pattern.compile("(?:(\\d{1,3})d)?(?:(\\d{1,4})h)?(?:(\\d{1,6})m)?(?:(\\d{1,9})(?:s|$))?(?:(\\d{1,9})ms)?");

    /** Returns the default timeout, for requests that the agent serves immediately. */
    public static ResponseTimeout standard() {
        return of(DEFAULT);
    }

    /** Returns a timeout without a notice. */
    public static ResponseTimeout of(Duration limit) {
        return new ResponseTimeout(Optional.of(limit), limit, () -> {});
    }

    /** Returns a timeout for requests that depend on other nodes, with a notice after one second. */
    public static ResponseTimeout withNotice(Optional<Duration> limit, Runnable notice) {
        return new ResponseTimeout(limit, NOTICE_DELAY, notice);
    }

    /**
     * Parses {@code --timeout}: {@code 90}, {@code 90s}, {@code 1m30s}, {@code 2h}, {@code 7d}, {@code 500ms}.
     *
     * @throws UsageException for any other text, and for zero
     */
    public static Optional<Duration> limit(Optional<String> text) throws UsageException {
        return parseDuration(Option.TIMEOUT, text);
    }

    /** Parses a duration like {@link #limit(Optional)}, for another option. */
    public static Optional<Duration> parseDuration(CommandOption option, Optional<String> text) throws UsageException {
        return text.isEmpty() ? Optional.empty() : Optional.of(parseDuration(option, text.get()));
    }

    public static Duration parseDuration(CommandOption option, String text) throws UsageException {
        Matcher read = DURATION.matcher(text);
        Duration time = read.matches()
                ? Duration.ofDays(number(read, 1))
                        .plusHours(number(read, 2))
                        .plusMinutes(number(read, 3))
                        .plusSeconds(number(read, 4))
                        .plusMillis(number(read, 5))
                : Duration.ZERO;
        if (time.isZero()) {
            throw new UsageException("fastdp: " + option + " is \"" + text + "\": not a time such as 30s or 1m30s");
        }
        return time;
    }

    /**
     * Parses an option that can only extend a timeout.
     *
     * @param minimum also the default
     * @param reason completes the message that refuses a shorter time
     */
    public static Duration atLeast(Duration minimum, CommandOption option, Arguments options, String reason)
            throws UsageException {
        Duration timeout = parseDuration(option, options.option(option)).orElse(minimum);
        if (timeout.compareTo(minimum) < 0) {
            throw new UsageException("fastdp: " + option + " must be at least " + minimum.toSeconds() + "s, " + reason);
        }
        return timeout;
    }

    private static long number(Matcher read, int group) {
        String digits = read.group(group);
        return digits == null ? 0 : Long.parseLong(digits);
    }
}
