package io.fastdp.diagnostics.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.fastdp.base.text.TextDecoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A systemd environment file, such as {@code /etc/fastdp/fastdp.env}. Single variables can be changed, and all other lines stay as they
 * are. Immutable.
 *
 * <p>A byte order mark is dropped and Windows line endings become newlines, because systemd would misread the first line and continued
 * lines. Text is held with one character per byte, so that comments in other encodings than UTF-8 survive a rewrite.
 */
public final class EnvironmentFile {
    /** The environment file of the agent's service, relative to the host's root. */
    public static final String OF_SERVICE = "etc/fastdp/fastdp.env";

    private final List<Entry> entries;

    private EnvironmentFile(List<Entry> entries) {
        this.entries = List.copyOf(entries);
    }

    /** What an entry is to systemd. */
    enum Kind {
        /** A comment or a blank line. */
        COMMENT,
        ASSIGNMENT,
        /** An assignment that seems to end in a comment. For systemd, that comment is a part of the value. */
        ASSIGNMENT_WITH_COMMENT,
        /** An assignment whose quote is never closed, so that it extends to the end of the file. */
        UNCLOSED_ASSIGNMENT,
        /** A line that systemd ignores because it is not NAME=VALUE. */
        INVALID
    }

    /**
     * One logical line.
     *
     * @param line the number of its first physical line, or 0 if it was added
     * @param source its physical lines, each with its newline
     * @param name empty unless it is an assignment
     */
    record Entry(Kind kind, int line, String source, String name, String value) {}

    /** Parses a file's content. Never fails: see {@link #firstError}. */
    public static EnvironmentFile parse(byte[] content) {
        String text = new String(TextDecoder.withoutMark(content), ISO_8859_1).replaceAll("\r\n?", "\n");
        return new EnvironmentFile(EnvironmentFileParser.parse(text));
    }

    /** Reads a file. Returns empty if it does not exist. */
    public static Optional<EnvironmentFile> read(Path file) throws IOException {
        try {
            return Optional.of(parse(Files.readAllBytes(file)));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /** Returns the variables that the service gets. The last assignment to a name wins. */
    public Map<String, String> variables() {
        Map<String, String> variables = new LinkedHashMap<>();
        for (Entry entry : entries) {
            if (!entry.name().isEmpty()) {
                variables.put(entry.name(), fromBytes(entry.value()));
            }
        }
        return variables;
    }

    /** Returns the value of a variable, or the empty string if it is not set. */
    public String get(String name) {
        return variables().getOrDefault(name, "");
    }

    /**
     * Describes the first syntax error that systemd would accept silently, with another result than the author intended.
     *
     * @param fileName how the message refers to this file
     */
    public Optional<String> firstError(String fileName) {
        return utf16(fileName)
                .or(() -> entries.stream()
                        .flatMap(entry -> EnvironmentFileMistake.ofSyntax(fileName, entry).stream())
                        .findFirst())
                .map(EnvironmentFileMistake::text);
    }

    /**
     * Returns all likely mistakes, including those in well-formed assignments.
     *
     * @param received the variables that systemd has made of this file
     */
    public List<EnvironmentFileMistake> mistakes(String fileName, Map<String, String> received) {
        Map<String, Entry> effective = new HashMap<>();
        entries.stream().filter(entry -> !entry.name().isEmpty()).forEach(entry -> effective.put(entry.name(), entry));
        List<EnvironmentFileMistake> mistakes = new ArrayList<>();
        for (Entry entry : entries) {
            EnvironmentFileMistake.ofSyntax(fileName, entry)
                    .or(() -> entry.name().isEmpty()
                            ? Optional.empty()
                            : EnvironmentFileMistake.ofMeaning(fileName, entry))
                    .or(() -> entry.equals(effective.get(entry.name()))
                            ? EnvironmentFileMistake.ofReceived(fileName, entry, received)
                            : Optional.empty())
                    .ifPresent(mistakes::add);
        }
        return utf16(fileName).map(List::of).orElse(mistakes);
    }

    /** systemd cannot read a file with zero bytes, so UTF-16 is a mistake and must not be decoded. */
    private Optional<EnvironmentFileMistake> utf16(String fileName) {
        String text = new String(content(), ISO_8859_1);
        return text.indexOf(0) < 0 ? Optional.empty() : Optional.of(EnvironmentFileMistake.ofUtf16(fileName, text));
    }

    /** Sets a variable in place of its last assignment, and removes earlier ones. A new variable goes to the end. */
    public EnvironmentFile with(String name, String value) {
        return assign(name, value, '"' + value.replaceAll("[\\\\\"`$]", "\\\\$0") + '"');
    }

    /** Like {@link #with}, for a value that contains no blank, quote or backslash. */
    public EnvironmentFile withUnquoted(String name, String value) {
        return assign(name, value, value);
    }

    private EnvironmentFile assign(String name, String value, String written) {
        List<Entry> changed = new ArrayList<>(entries);
        int last = entries.stream().map(Entry::name).toList().lastIndexOf(name);
        Entry assignment = new Entry(Kind.ASSIGNMENT, 0, toBytes(name + "=" + written + "\n"), name, toBytes(value));
        if (last < 0) {
            changed.add(assignment);
        } else {
            changed.set(last, assignment);
            changed.subList(0, last).removeIf(entry -> entry.name().equals(name));
        }
        return new EnvironmentFile(changed);
    }

    /** Removes all assignments to a variable. */
    public EnvironmentFile without(String name) {
        return new EnvironmentFile(
                entries.stream().filter(entry -> !entry.name().equals(name)).toList());
    }

    /** Returns the content to write. */
    public byte[] content() {
        StringBuilder text = new StringBuilder();
        boolean continued = false;
        for (Entry entry : entries) {
            // A trailing backslash would swallow the next assignment. Before systemd 254, even that of a comment does.
            if (continued && !entry.name().isEmpty()) {
                text.append('\n');
            }
            text.append(entry.source());
            continued = entry.source().endsWith("\\\n");
        }
        return text.toString().getBytes(ISO_8859_1);
    }

    private static String toBytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    static String fromBytes(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }
}
