package io.fastdp.diagnostics.host;

import io.fastdp.base.process.HostProgram;
import java.io.IOException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads from the systemd journal why the agent's service failed. */
public final class ServiceJournal {
    /** The journal may still hold lines of earlier releases, which begin with the time. */
    private static final Pattern FATAL = Pattern.compile("FATA: (?:[0-9/]{10} [0-9:.]+ )?(.*)");

    private ServiceJournal() {}

    /** Returns the agent's last fatal error of the past ten minutes. Older errors do not explain its present state. */
    public static Optional<String> lastFatalError() throws IOException {
        Optional<HostProgram> journal = HostProgram.find("journalctl");
        if (journal.isEmpty()) {
            return Optional.empty();
        }
        return lastFatalError(journal.get()
                .run("", "-u", "fastdp", "--since", "-10min", "-n", "200", "-o", "cat", "--no-pager")
                .output());
    }

    /** Returns the message of the last fatal line in the output of {@code journalctl -o cat}. */
    public static Optional<String> lastFatalError(String journal) {
        return journal.lines()
                .map(FATAL::matcher)
                .filter(Matcher::matches)
                .map(line -> line.group(1))
                .reduce((before, line) -> line);
    }
}
