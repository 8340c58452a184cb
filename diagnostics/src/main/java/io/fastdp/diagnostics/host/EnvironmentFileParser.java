package io.fastdp.diagnostics.host;

import io.fastdp.diagnostics.host.EnvironmentFile.Entry;
import io.fastdp.diagnostics.host.EnvironmentFile.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the grammar of {@code EnvironmentFile=} in systemd.exec(5).
 *
 * <p>A value consists of quoted parts followed by an unquoted rest, in which quotes are ordinary characters. Single quotes keep
 * everything. In double quotes, a backslash escapes only {@code "\`$}; in the unquoted rest, it escapes any character. Outside single
 * quotes, a backslash before a newline joins the lines.
 *
 * <p>The parser is more lenient than systemd in one case: a quoted part may also follow a joined line.
 */
final class EnvironmentFileParser {
    private static final Pattern COMMENT = Pattern.compile("[ \t]*([#;][^\n]*)?\n");
    private static final Pattern NAME = Pattern.compile("[ \t]*([A-Za-z_][A-Za-z0-9_]*)[ \t]*=");

    /** Its unquoted value may contain what looks like a comment. */
    static final String PASSWORD = "WEAVE_PASSWORD";

    private final String text;
    private int position;

    private EnvironmentFileParser(String text) {
        this.text = text;
    }

    static List<Entry> parse(String text) {
        EnvironmentFileParser parser =
                new EnvironmentFileParser(text.isEmpty() || text.endsWith("\n") ? text : text + "\n");
        List<Entry> entries = new ArrayList<>();
        int line = 1;
        while (!parser.atEnd()) {
            Entry entry = parser.entry(line);
            entries.add(entry);
            line += (int) entry.source().lines().count();
        }
        return entries;
    }

    private Entry entry(int line) {
        int start = position;
        Matcher name = NAME.matcher(text).region(start, text.length());
        if (!name.lookingAt()) {
            position = text.indexOf('\n', start) + 1;
            String source = text.substring(start, position);
            return new Entry(COMMENT.matcher(source).matches() ? Kind.COMMENT : Kind.INVALID, line, source, "", "");
        }
        position = name.end();
        StringBuilder value = new StringBuilder();
        Kind kind = value(name.group(1), value);
        return new Entry(kind, line, text.substring(start, position), name.group(1), value.toString());
    }

    private Kind value(String name, StringBuilder value) {
        boolean quoted = false;
        while (skipBlanks() && (peek() == '"' || peek() == '\'')) {
            quoted = true;
            if (!quotedPart(value)) {
                return Kind.UNCLOSED_ASSIGNMENT;
            }
        }
        int start = position;
        unquotedRest(value);
        String rest = text.substring(start, position);
        boolean comment = name.equals(PASSWORD)
                ? quoted && rest.startsWith("#")
                : SystemdArgument.split(rest).stream()
                        .anyMatch(word -> word.source().startsWith("#"));
        return comment ? Kind.ASSIGNMENT_WITH_COMMENT : Kind.ASSIGNMENT;
    }

    /** Skips blanks and joined lines. Returns false at the end of the file. */
    private boolean skipBlanks() {
        while (!atEnd() && (isBlank(peek()) || text.startsWith("\\\n", position))) {
            position += isBlank(peek()) ? 1 : 2;
        }
        return !atEnd();
    }

    /** Returns false if the file ends before the closing quote. */
    private boolean quotedPart(StringBuilder value) {
        char quote = next();
        while (!atEnd()) {
            char c = next();
            if (c == quote) {
                return true;
            }
            if (c == '\\' && quote == '"') {
                char escaped = next();
                if (escaped != '\n') {
                    value.append("\"\\`$".indexOf(escaped) < 0 ? "\\" : "").append(escaped);
                }
            } else {
                value.append(c);
            }
        }
        return false;
    }

    /** Reads up to and including the newline. Trailing blanks are dropped unless they are escaped. */
    private void unquotedRest(StringBuilder value) {
        int end = value.length();
        while (!atEnd()) {
            char c = next();
            if (c == '\n') {
                break;
            }
            char literal = c == '\\' ? next() : c;
            if (literal != '\n') {
                value.append(literal);
            }
            if (!isBlank(c)) {
                end = value.length();
            }
        }
        value.setLength(end);
    }

    private static boolean isBlank(char c) {
        return c == ' ' || c == '\t';
    }

    private boolean atEnd() {
        return position >= text.length();
    }

    private char peek() {
        return text.charAt(position);
    }

    /** The text ends with a newline, so a character follows every backslash. */
    private char next() {
        return text.charAt(position++);
    }
}
