package io.fastdp.agent.cli.launch;

import io.fastdp.base.file.IoReason;
import io.fastdp.base.text.TextDecoder;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A file whose first line is the mesh password. It keeps the password out of command lines and container environments.
 *
 * @param path as the operator gave it
 */
record PasswordFile(Path path) {
    /** Such a file is also valid UTF-8, and would silently give another password. */
    private static final Pattern UNMARKED_UTF_16 = Pattern.compile("[\\x01-\\x7f]\\x00|\\x00[^\\x00]");

    /** Regular expressions for likely mistakes, with their descriptions. The first match counts. */
    private static final List<Map.Entry<String, String>> MISTAKES = List.of(
            Map.entry("^\\s*(#|;\\s|//\\s)", "looks like a comment"),
            Map.entry("^[\\s\\p{Z}]|[\\s\\p{Z}]$", "begins or ends with whitespace"),
            Map.entry("^[\"'\u2018-\u201e].*[\"'\u2018-\u201e]$", "is in quotes"),
            Map.entry("\\s#", "seems to end in a comment"),
            Map.entry("(?i)^(export +)?\\w*password(_file)? *[=:]", "begins with the name of a setting"),
            Map.entry(
                    "^(\\$\\(.*\\)|\\$\\{.*}|\\$[A-Z_]+|`.*`|\\{\\{.*}})$",
                    "looks like a variable or command that was not expanded"),
            Map.entry("^-----BEGIN |^\\$ANSIBLE_VAULT;", "looks like the header of a key file"),
            Map.entry("[\\p{Cc}\\p{Cf}]", "contains an invisible character"));

    /**
     * Returns the file to read, if any. Flags take precedence over variables, and {@code WEAVE_PASSWORD} over {@code
     * WEAVE_PASSWORD_FILE}.
     */
    static Optional<PasswordFile> of(FlagValues values) {
        boolean counts = values.isGiven(LaunchFlag.PASSWORD_FILE)
                || (!values.isGiven(LaunchFlag.PASSWORD)
                        && values.text(LaunchFlag.PASSWORD).isEmpty());
        return counts
                ? values.nonBlank(LaunchFlag.PASSWORD_FILE).map(Path::of).map(PasswordFile::new)
                : Optional.empty();
    }

    /** Returns the file for a second password, which need not exist. */
    static Optional<PasswordFile> next(FlagValues values, Optional<PasswordFile> first) {
        return values.nonBlank(LaunchFlag.NEXT_PASSWORD_FILE)
                .or(() -> first.map(file -> file.path() + ".next"))
                .map(text -> new PasswordFile(Path.of(text)));
    }

    /** Whether the file is known not to exist, as opposed to being out of reach. */
    boolean isAbsent() {
        return Files.notExists(path);
    }

    /**
     * Reads the password.
     *
     * @throws FlagException if there is none, because the agent would otherwise send cleartext
     */
    String read() throws FlagException {
        if (!Files.exists(path)) {
            throw FlagException.fatal("There is no password file " + path);
        }
        try {
            String text = TextDecoder.decodeStrictly(Files.readAllBytes(path));
            if (UNMARKED_UTF_16.matcher(text).lookingAt()) {
                throw FlagException.fatal(
                        "The password file " + path + " is UTF-16 text without a byte order mark: save it as UTF-8");
            }
            String line = text.lines().findFirst().orElse("");
            if (line.isEmpty()) {
                throw FlagException.fatal("The first line of the password file " + path
                        + " is empty: write the password there, the same on all nodes");
            }
            return line;
        } catch (IOException e) {
            throw FlagException.fatal("The password file " + path + " cannot be read: " + IoReason.of(e));
        }
    }

    /** Describes a part of the password that is probably unintended, such as surrounding quotes. It still counts. */
    static Optional<String> likelyMistake(String password) {
        return MISTAKES.stream()
                .filter(mistake ->
                        Pattern.compile(mistake.getKey()).matcher(password).find())
                .map(Map.Entry::getValue)
                .findFirst();
    }

    /** Returns whether every user of this host can read the file. */
    boolean isWorldReadable() {
        try {
            return Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ);
        } catch (IOException e) {
            return false; // The file was deleted after it was read.
        }
    }
}
