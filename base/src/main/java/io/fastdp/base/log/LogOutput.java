package io.fastdp.base.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * The destination of the agent's log: writes the lines at or above the configured level to a stream. Thread-safe
 * without a lock: each line is a single write, which is atomic for terminals, files and (up to 4096 bytes) pipes.
 */
public final class LogOutput {
    private static final LogOutput STANDARD_ERROR =
            new LogOutput(new FileOutputStream(FileDescriptor.err), InstantSource.system(), TimeZone.getDefault());

    private final OutputStream out;
    private final InstantSource clock;
    private final LogPrefixFormatter prefix;
    private volatile LogLevel level = LogLevel.INFO;
    private volatile boolean isJournal;
    private volatile @Nullable Listener listener;

    /** Receives all lines of the agent, even those below the printed level. Called by any thread; must not block. */
    public interface Listener {
        /**
         * Receives a line without its prefix. It has no control characters except line feeds before the lines of a
         * stack trace.
         */
        void onLine(Instant time, LogLevel level, String text);
    }

    public LogOutput(OutputStream out, InstantSource clock, TimeZone zone) {
        this.out = out;
        this.clock = clock;
        this.prefix = new LogPrefixFormatter(zone);
    }

    /** The process's log. */
    public static LogOutput standardError() {
        return STANDARD_ERROR;
    }

    /** Sets the lowest level printed; called once at start. */
    public void level(LogLevel lowest) {
        level = lowest;
    }

    /** Gives each line a priority and no time, which the journal records itself; called once at start. */
    public void formatForJournal() {
        isJournal = true;
    }

    /** Prints the last line before the process exits because of an error, at level {@code FATA}. */
    public void fatal(String message) {
        print(LogLevel.FATAL, LogMessageFormatter.singleLine(message));
    }

    boolean prints(LogLevel candidate) {
        return candidate.compareTo(level) >= 0;
    }

    /** Replaces the listener. */
    public void setListener(Optional<Listener> next) {
        listener = next.orElse(null);
    }

    boolean hasListener() {
        return listener != null;
    }

    /** The time as log lines show it, in the local time zone. */
    public static String time(Instant time) {
        StringBuilder text = new StringBuilder(LogPrefixFormatter.LENGTH);
        STANDARD_ERROR.prefix.append(text, LogLevel.INFO, time);
        return text.substring("INFO: ".length()).strip();
    }

    /** A complete line as printed, without its line feed. */
    public static String line(Instant time, LogLevel level, String text) {
        StringBuilder line = new StringBuilder(LogPrefixFormatter.LENGTH + text.length());
        STANDARD_ERROR.prefix.append(line, level, time);
        return line.append(text).toString();
    }

    /**
     * Passes a line to the listener, and prints it if its level is high enough. The text has no control characters
     * except line feeds before the lines of a stack trace.
     */
    void print(LogLevel lineLevel, CharSequence text) {
        Instant now = clock.instant();
        Listener current = listener;
        if (current != null) {
            current.onLine(now, lineLevel, text.toString());
        }
        if (!prints(lineLevel) && lineLevel != LogLevel.FATAL) {
            return;
        }
        StringBuilder line = new StringBuilder(LogPrefixFormatter.LENGTH + text.length() + 1);
        if (isJournal) {
            // Each line of a stack trace is an entry of its own.
            String priority = LogPrefixFormatter.priority(lineLevel);
            line.append(priority).append(LogPrefixFormatter.tag(lineLevel)).append(": ");
            line.append(text.toString().replace("\n", "\n" + priority));
        } else {
            prefix.append(line, lineLevel, now);
            line.append(text);
        }
        line.append('\n');
        try {
            out.write(line.toString().getBytes(java.nio.charset.StandardCharsets.UTF_8));
        } catch (IOException e) {
            // standard error is closed, so the failure cannot be logged
            return;
        }
    }
}
