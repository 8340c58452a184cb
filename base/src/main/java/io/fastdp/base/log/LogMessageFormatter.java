package io.fastdp.base.log;

import java.util.List;
import org.slf4j.event.KeyValuePair;
import org.slf4j.helpers.MessageFormatter;

/** Formats the message of a log line, with its exception and structured fields, and escapes control characters. */
public final class LogMessageFormatter {
    /** The column at which structured fields begin, as in Weave Net. */
    static final int MESSAGE_WIDTH = 44;

    private static final int MAX_CAUSES = 8;
    private static final int MAX_FRAMES = 16; // deeper frames are only library event loops

    private LogMessageFormatter() {}

    static StringBuilder text(String pattern, Object[] arguments) {
        String message = MessageFormatter.basicArrayFormat(pattern, arguments);
        return new StringBuilder(singleLine(message == null ? "null" : message));
    }

    static void fields(StringBuilder text, List<KeyValuePair> pairs) {
        if (pairs.isEmpty()) {
            return;
        }
        while (text.length() < MESSAGE_WIDTH) {
            text.append(' ');
        }
        for (KeyValuePair pair : pairs) {
            text.append(' ').append(pair.key).append('=').append(singleLine(String.valueOf(pair.value)));
        }
    }

    /** Appends the exception and its causes on the same line, and optionally the stack trace below it. */
    static void failure(StringBuilder text, Throwable failure, boolean stack) {
        Throwable cause = failure;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++) {
            text.append(": ").append(singleLine(cause.toString()));
            cause = cause.getCause();
        }
        if (stack) {
            StackTraceElement[] frames = failure.getStackTrace();
            for (int i = 0; i < Math.min(frames.length, MAX_FRAMES); i++) {
                text.append("\n\tat ").append(frames[i]);
            }
        }
    }

    /** Escapes control characters and invisible ones, so that a peer's nickname cannot forge a log line. */
    public static String singleLine(String text) {
        int clean = 0;
        while (clean < text.length() && !isControl(text.charAt(clean))) {
            clean++;
        }
        if (clean == text.length()) {
            return text;
        }
        StringBuilder escaped = new StringBuilder(text.length() + 8);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n') {
                escaped.append("\\n");
            } else if (isControl(c)) {
                escaped.append(String.format(c > 0xff ? "\\u%04x" : "\\x%02x", (int) c));
            } else {
                escaped.append(c);
            }
        }
        return escaped.toString();
    }

    private static boolean isControl(int c) {
        boolean shown = (c >= ' ' && c <= '~') || c == '\t';
        return !shown
                && (Character.isISOControl(c) || Character.isSpaceChar(c) || Character.getType(c) == Character.FORMAT);
    }
}
