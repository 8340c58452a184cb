package io.fastdp.diagnostics.host;

import io.fastdp.diagnostics.host.EnvironmentFile.Entry;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A part of an environment file that systemd reads otherwise than its author intended. The texts never quote a value or
 * a malformed line, either of which may be a password.
 *
 * @param setsPassword whether the part seems to set the mesh password
 */
public record EnvironmentFileMistake(String what, String fix, boolean setsPassword) {
    private static final Pattern PASSWORD_SETTING =
            Pattern.compile("(?i)(weave.?|-)password|passw(or)?d(.?file)?\\s*[=:]");
    private static final Pattern MISSPELT_PASSWORD =
            Pattern.compile("(?!WEAVE_PASSWORD(_FILE)?$)(?i)((weave|fastdp)_?)?passw(or)?d(_?file)?");
    private static final Pattern SECOND_ASSIGNMENT =
            Pattern.compile("(\n[ \t]*[A-Z]|[\\s;\"'](WEAVE|FASTDP)_)[A-Z0-9_]*[ \t]*=");
    private static final Pattern EXPANSION = Pattern.compile("\\$[({A-Za-z_]|`|^~/");
    private static final Pattern TYPOGRAPHY = Pattern.compile("(^|\\s)[\u2018-\u201e]|[\u00a0\u200b\ufeff]");

    /** Returns the mistake and its fix as one line. */
    public String text() {
        return what + ": " + fix;
    }

    static EnvironmentFileMistake ofUtf16(String fileName, String content) {
        return new EnvironmentFileMistake(
                fileName + " is UTF-16 text",
                "save it as UTF-8",
                PASSWORD_SETTING.matcher(content.replace("\0", "")).find());
    }

    /** Finds a mistake in the syntax of an entry. */
    static Optional<EnvironmentFileMistake> ofSyntax(String fileName, Entry entry) {
        return switch (entry.kind()) {
            case COMMENT, ASSIGNMENT -> Optional.empty();
            case ASSIGNMENT_WITH_COMMENT ->
                at(
                        fileName,
                        entry,
                        "systemd would read the comment as a part of " + entry.name(),
                        "move it to its own line");
            case UNCLOSED_ASSIGNMENT -> at(fileName, entry, "a quote is not closed", "add the closing quote");
            case INVALID -> {
                String fix = entry.source().stripLeading().startsWith("export")
                        ? "remove the word 'export'"
                        : "retype or remove it";
                yield at(fileName, entry, "systemd ignores this line because it is not NAME=VALUE", fix);
            }
        };
    }

    /** Finds a mistake in a well-formed assignment. */
    static Optional<EnvironmentFileMistake> ofMeaning(String fileName, Entry entry) {
        String name = entry.name();
        String written = entry.source().substring(entry.source().indexOf('=') + 1);
        if (MISSPELT_PASSWORD.matcher(name).matches()) {
            return at(
                    fileName, entry, "the agent does not read " + name, "write WEAVE_PASSWORD or WEAVE_PASSWORD_FILE");
        }
        if (SECOND_ASSIGNMENT.matcher(written).find()) {
            return at(
                    fileName,
                    entry,
                    "systemd reads the next assignment as a part of " + name,
                    "give each its own line, with closed quotes and no backslash at its end");
        }
        if (name.equals(EnvironmentFileParser.PASSWORD)) {
            return written.strip().matches("[^\"'\\\\]*\\\\[A-Za-z0-9].*")
                    ? at(
                            fileName,
                            entry,
                            "systemd drops a backslash from the password",
                            "to keep it, put the value in single quotes on all nodes")
                    : Optional.empty();
        }
        if (EXPANSION.matcher(entry.value()).find()) {
            return at(
                    fileName,
                    entry,
                    "systemd does not expand variables, commands or ~ in " + name,
                    "write the value itself");
        }
        return TYPOGRAPHY.matcher(EnvironmentFile.fromBytes(entry.value())).find()
                ? at(
                        fileName,
                        entry,
                        name + " contains a typographic quote or an invisible character",
                        "retype the line with plain quotes and spaces")
                : Optional.empty();
    }

    /**
     * Compares an assignment with what systemd made of it, which depends on systemd's version. A drop-in may override a
     * value, so another value counts as a mistake only if the assignment spans several lines.
     */
    static Optional<EnvironmentFileMistake> ofReceived(String fileName, Entry entry, Map<String, String> received) {
        String value = received.get(entry.name());
        boolean isLost = value == null
                || (entry.source().lines().count() > 1 && !value.equals(EnvironmentFile.fromBytes(entry.value())));
        return isLost && !entry.value().isEmpty()
                ? at(
                        fileName,
                        entry,
                        "systemd does not pass " + entry.name() + " to the agent as written",
                        "save the file as UTF-8 without a byte order mark, and end no line with a backslash")
                : Optional.empty();
    }

    private static Optional<EnvironmentFileMistake> at(String fileName, Entry entry, String what, String fix) {
        // A comment is malformed if it follows an invisible character, but it still sets nothing.
        String settings = entry.source().replaceAll("(?md)^[^!-~\n]*(#|;|//).*", "");
        return Optional.of(new EnvironmentFileMistake(
                fileName + ", line " + entry.line() + ": " + what,
                fix,
                PASSWORD_SETTING.matcher(settings).find()));
    }
}
