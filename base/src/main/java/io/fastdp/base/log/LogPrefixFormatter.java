package io.fastdp.base.log;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoField;
import java.util.TimeZone;
import java.util.concurrent.TimeUnit;

/**
 * Formats the level and timestamp at the start of a log line, such as {@code INFO: 2024/05/06 07:08:08.643858}.
 * Thread-safe: the text of the current second is cached in an immutable value.
 */
final class LogPrefixFormatter {
    /** The length of a prefix in characters. */
    static final int LENGTH = "INFO: 2024/05/06 07:08:08.643858 ".length();

    private static final int MICRO_DIGITS = 6;
    private static final int TAG_LENGTH = 4;

    private final TimeZone zone;
    private volatile Second last = new Second(Long.MIN_VALUE, "");

    /** Uses {@code TimeZone}, because the first {@code ZoneId} of a process takes a tenth of the agent's start. */
    LogPrefixFormatter(TimeZone zone) {
        this.zone = zone;
    }

    private record Second(long epochSecond, String text) {}

    void append(StringBuilder line, LogLevel level, Instant now) {
        line.append(tag(level)).append(": ").append(second(now)).append('.');
        digits(line, now.get(ChronoField.MICRO_OF_SECOND), MICRO_DIGITS);
        line.append(' ');
    }

    /** The syslog priority, in the form that journald removes from the start of a line: sd-daemon(3). */
    static String priority(LogLevel level) {
        return switch (level) {
            case DEBUG -> "<7>";
            case INFO -> "<6>";
            case WARNING -> "<4>";
            case ERROR -> "<3>";
            case FATAL, PANIC -> "<2>";
        };
    }

    static String tag(LogLevel level) {
        return level.name().substring(0, TAG_LENGTH);
    }

    private String second(Instant now) {
        Second known = last;
        if (known.epochSecond() == now.getEpochSecond()) {
            return known.text();
        }
        int offset = (int) TimeUnit.MILLISECONDS.toSeconds(zone.getOffset(now.toEpochMilli()));
        LocalDateTime local = LocalDateTime.ofEpochSecond(now.getEpochSecond(), 0, ZoneOffset.ofTotalSeconds(offset));
        StringBuilder text = new StringBuilder();
        digits(text, local.getYear(), 4);
        digits(text.append('/'), local.getMonthValue(), 2);
        digits(text.append('/'), local.getDayOfMonth(), 2);
        digits(text.append(' '), local.getHour(), 2);
        digits(text.append(':'), local.getMinute(), 2);
        digits(text.append(':'), local.getSecond(), 2);
        Second computed = new Second(now.getEpochSecond(), text.toString());
        last = computed;
        return computed.text();
    }

    private static void digits(StringBuilder text, int value, int width) {
        String number = Integer.toString(value);
        for (int i = number.length(); i < width; i++) {
            text.append('0');
        }
        text.append(number);
    }
}
