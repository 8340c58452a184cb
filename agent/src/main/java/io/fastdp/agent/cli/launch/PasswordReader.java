package io.fastdp.agent.cli.launch;

import io.fastdp.controller.config.PasswordSource;
import io.fastdp.controller.config.Secret;
import io.fastdp.feature.flag.FlagException;
import io.fastdp.feature.flag.LaunchFlag;
import java.io.IOException;
import java.nio.file.Files;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the agent's passwords. Either of two files may be absent, but not both.
 *
 * @param fixed the first password, if it came from a flag, a variable or a pipe
 */
record PasswordReader(Optional<Secret> fixed, List<PasswordFile> files) implements PasswordSource.Reader {
    /**
     * Returns empty if the agent has no password.
     *
     * @param first the file from which the password in the values was read
     */
    static Optional<PasswordSource> open(FlagValues values, Optional<PasswordFile> first) throws FlagException {
        String password = values.text(LaunchFlag.PASSWORD);
        Optional<PasswordFile> watched = first.filter(file -> file.isAbsent() || Files.isRegularFile(file.path()));
        PasswordReader reader = new PasswordReader(
                watched.isPresent() ? Optional.empty() : Optional.of(Secret.of(password)),
                Stream.concat(watched.stream(), PasswordFile.next(values, watched).stream())
                        .toList());
        try {
            return password.isEmpty() ? Optional.empty() : Optional.of(new PasswordSource(reader));
        } catch (IOException e) {
            throw FlagException.fatal(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public List<Secret> read() throws IOException {
        Set<Secret> passwords = new LinkedHashSet<>(fixed.stream().toList());
        try {
            for (PasswordFile file : files) {
                if (!file.isAbsent()) {
                    passwords.add(Secret.of(file.read()));
                }
            }
        } catch (FlagException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (passwords.isEmpty()) {
            throw new IOException("There is no password file " + files.get(0).path());
        }
        return List.copyOf(passwords);
    }
}
